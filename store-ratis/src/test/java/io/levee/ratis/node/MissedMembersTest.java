package io.levee.ratis.node;

import static io.levee.ratis.Queues.bodies;
import static io.levee.ratis.Queues.send;
import static io.levee.ratis.TestCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.ratis.TestCluster;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.Peer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class MissedMembersTest {
  @Test
  void aNodeVotesForAMemberThatWasAddedWhileItWasDown(@TempDir Path root) {
    try (TestCluster cluster = new TestCluster(root, "a", "b", "c").startAll()) {
      ClusterOptions oldPeerList = cluster.options();
      cluster.transferTo("b");
      cluster.awaitCaughtUp();
      cluster.stop("c");
      Peer added = cluster.addPeer("d");
      cluster.start("d");
      try (ClusterAdmin admin = cluster.admin()) {
        admin.add(added, LIMIT);
        admin.remove("a", LIMIT);
      }
      cluster.stop("a");
      send(cluster.awaitLeader().store(), "orders", "confirmed by b and d");
      cluster.awaitCaughtUp();
      cluster.stop("b");
      cluster.restart("d");

      cluster.start("c", oldPeerList);

      assertThat(bodies(cluster.awaitLeader().store(), "orders"))
          .containsExactly("confirmed by b and d");
      cluster.awaitCaughtUp();
      assertThat(cluster.node("c").status().members())
          .extracting(Peer::id)
          .containsExactly("b", "c", "d");
    }
  }
}
