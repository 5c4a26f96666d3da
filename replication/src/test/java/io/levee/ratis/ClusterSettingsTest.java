package io.levee.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaOptions;
import io.levee.store.cluster.TlsOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterSettingsTest {

  private static final ClusterOptions CLUSTER = ClusterOptions.of("a=mq1:61700,b=mq2:61700");
  private static final ReplicaOptions NODE = ReplicaOptions.of("b", CLUSTER);

  @Test
  void aPeerListAllowsSpacesAndIgnoresTheCaseOfHosts() {
    assertThat(Peer.parseList(" a = MQ1.example.com:1,\n  B_2=[::1]:65535, "))
        .containsExactly(new Peer("a", "mq1.example.com", 1), new Peer("B_2", "::1", 65_535))
        .allMatch(peer -> Peer.parse(peer.toString()).equals(peer));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ' , '                | The peer list is empty
          mq1:61700            | Write id=host:port
          a=mq1                | Write id=host:port
          a=::1:61700          | Write id=host:port
          a=tcp://mq1:61700    | Write id=host:port
          a=mq1:1;b=mq2:1      | Write id=host:port
          a=mq1:123456         | Write id=host:port
          =mq1:1               | Invalid node id
          ../a=mq1:1           | Invalid node id
          a=mq 1:1             | Invalid host
          a=mq_1:1             | Invalid host
          a=mq..example:1      | Invalid host
          a=[a:z]:1            | Invalid host
          a=mq1:0              | Invalid port 0
          a=mq1:65536          | Invalid port 65536
          a=mq1:1,a=mq2:1      | Duplicate node id in the peer list: a=mq1:1 and a=mq2:1
          a=mq1:1,b=MQ1:1      | Duplicate address in the peer list: a=mq1:1 and b=mq1:1
          """)
  void aBadPeerListIsRefused(String list, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ClusterOptions.of(list))
        .withMessageContaining(message);
  }

  @Test
  void controlCharactersDoNotReachTheMessage() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Peer.parse("a\u001b[2J=mq1:1"))
        .withMessageContaining("'a\\u001b[2J'");
  }

  @Test
  void theNodeMustBeListed() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ReplicaOptions.of("c", CLUSTER))
        .withMessageContainingAll("'c'", "[a=mq1:61700, b=mq2:61700]");
  }

  @Test
  void eachSettingKeepsTheOthers() {
    ReplicaOptions changed =
        NODE.withLogRetentionBytes(1 << 20)
            .withElectionTimeout(Duration.ofMillis(100))
            .withBindAddress(" 0.0.0.0 ");
    assertThat(changed.self()).isEqualTo(new Peer("b", "mq2", 61700));
    assertThat(changed.logRetentionBytes()).isEqualTo(1 << 20);
    assertThat(changed.electionTimeout()).hasMillis(100);
    assertThat(changed.bindAddress()).isEqualTo("0.0.0.0");
    assertThat(NODE.bindAddress()).isEqualTo("mq2");
  }

  @Test
  void settingsOutOfRangeAreRefused() {
    for (long millis : new long[] {-1, 99, 60_001}) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> NODE.withElectionTimeout(Duration.ofMillis(millis)))
          .withMessageContainingAll(millis + " ms", "100 to 60000");
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> NODE.withLogRetentionBytes((1 << 20) - 1))
        .withMessageContaining("at least 1 MiB");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> NODE.withBindAddress("0.0.0.0:61700"))
        .withMessageContaining("Invalid host");
  }

  @Test
  void passwordsAreNotPrinted() {
    TlsOptions tls = new TlsOptions(Path.of("a.p12"), "secret1", Path.of("trust.p12"), "secret2");
    ClusterOptions secured = CLUSTER.withTls(tls).withPlaintextAllowed(true);
    assertThat(secured.tls()).contains(tls);
    assertThat(tls + " " + ReplicaOptions.of("a", secured))
        .contains("a.p12")
        .doesNotContain("secret");
  }
}
