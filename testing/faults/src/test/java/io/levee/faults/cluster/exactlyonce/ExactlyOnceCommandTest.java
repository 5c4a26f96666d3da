package io.levee.faults.cluster.exactlyonce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.Main;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExactlyOnceCommandTest {

  @ParameterizedTest
  @CsvSource({
    "--topology=ring, --topology",
    "--kills=-1, --kills needs a number from 0",
    "--consumer=local, outside-xa",
    "--checkout=missing, Build it",
    "--consumer=xa --checkout=missing, Build it",
    "--consumer=xa --only=flood, dropped-commit",
    "--consumer=xa --database=h2 --database-events=1, postgresql or mariadb",
    "--consumer=outside-xa --database-events=1, needs --consumer xa",
    "--rounds=1, Unknown option"
  })
  void rejectsABadOption(String option, String message) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(output, true, UTF_8);

    assertThat(Main.run(List.of(("exactly-once " + option).split(" ")), out, out)).isEqualTo(3);
    assertThat(output.toString(UTF_8)).contains(message);
  }
}
