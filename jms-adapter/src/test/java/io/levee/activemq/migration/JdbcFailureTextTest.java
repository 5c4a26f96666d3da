package io.levee.activemq.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

final class JdbcFailureTextTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          No driver for jdbc:postgresql://db:5432/amq?password=a b | No driver for jdbc:postgresql://db:5432/amq
          jdbc:mysql://amq:secret@db/amq                           | jdbc:mysql:...
          jdbc:oracle:thin:amq/secret@db:1521/amq                  | jdbc:oracle:...
          jdbc:sqlserver://db;user=amq;password={se;cret}          | jdbc:sqlserver://db
          jdbc:db2://db:50000/amq:password=secret;                 | jdbc:db2://db:50000/amq
          Invalid URL postgresql://amq:se cret@db/amq              | Invalid URL ...
          Unknown host amq:secret@db                               | Unknown host ...
          Cannot parse amq/secret@db:1521                          | Cannot parse ...
          Key topic://prices exists                                | Key topic://prices exists
          Bad option PWD=secret                                    | Bad option ...
          password authentication failed                           | password authentication failed
          """)
  void passwordsAreRemoved(String text, String shown) {
    assertThat(JdbcText.withoutSecrets(text)).isEqualTo(shown);
  }

  @Test
  @Tag("slow")
  void aServerThatNeverAnswersIsGivenUp() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      PGSimpleDataSource source = new PGSimpleDataSource();
      source.setURL(
          "jdbc:postgresql://127.0.0.1:" + silent.getLocalPort() + "/amq?sslmode=disable");

      assertThatThrownBy(new JdbcDatabase(source, Duration.ofSeconds(1))::connect)
          .hasMessageContaining("no answer within 1 s");
    }
  }
}
