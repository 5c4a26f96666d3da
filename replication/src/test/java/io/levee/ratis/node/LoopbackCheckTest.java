package io.levee.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.ratis.node.Joining.LoopbackCheck;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.ReplicaOptions;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The warning of a node whose name resolves to loopback. */
final class LoopbackCheckTest {

  private static final Map<String, String> HOSTS =
      Map.of("own", "127.0.1.1", "local", "::1", "remote", "192.0.2.2", "0.0.0.0", "0.0.0.0");

  @Test
  void aNodeOnLoopbackNamesThePeersThatCannotReachIt() {
    assertThat(problem(node("a=own:1,b=remote:1,c=local:2,d=unknown:1")).orElseThrow())
        .contains("listens on own", "127.0.1.1", "[b=remote:1, d=unknown:1]", "/etc/hosts");
    assertThat(problem(node("a=remote:1,b=remote:2").withBindAddress("local"))).isPresent();
  }

  @Test
  void aNodeThatItsPeersCanReachSaysNothing() {
    assertThat(problem(node("a=own:1,b=local:2"))).isEmpty();
    assertThat(problem(node("a=own:1,b=remote:1").withBindAddress("0.0.0.0"))).isEmpty();
    assertThat(problem(node("a=remote:1,b=unknown:1"))).isEmpty();
    assertThat(problem(node("a=remote:1").withBindAddress("local"))).isEmpty();
  }

  private static ReplicaOptions node(String peers) {
    return ReplicaOptions.of("a", ClusterOptions.of(peers));
  }

  private static Optional<String> problem(ReplicaOptions options) {
    return LoopbackCheck.problem(
        options,
        host -> {
          if (!HOSTS.containsKey(host)) {
            throw new UnknownHostException(host);
          }
          return InetAddress.getByName(HOSTS.get(host));
        });
  }
}
