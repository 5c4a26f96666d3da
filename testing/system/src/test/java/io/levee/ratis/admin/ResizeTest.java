package io.levee.ratis.admin;

import static io.levee.ratis.TestReplicas.LIMIT;
import static io.levee.ratis.admin.Orders.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.ratis.TestReplicas;
import io.levee.store.StoreException.Code;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.ClusterStatus;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.Verification;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of the number of members. */
@Tag("slow")
final class ResizeTest {

  @Test
  void oneNodeGrowsToThreeAndShrinksToAnotherOneUnderWrites(@TempDir Path root) {
    try (TestReplicas cluster = new TestReplicas(root, "a").startAll();
        ClusterAdmin viaFounder = cluster.admin()) {
      BackgroundSender sender = new BackgroundSender(cluster);
      try (sender) {
        for (String id : List.of("b", "c")) {
          sender.awaitProgress();
          Peer peer = cluster.addPeer(id);
          cluster.start(id);
          viaFounder.add(peer, LIMIT);
        }
        Verification grown = viaFounder.verify(LIMIT);
        assertThat(grown.nodes()).hasSize(3);
        assertThat(grown.equal()).as("%s", grown).isTrue();

        try (ClusterAdmin admin = cluster.admin()) {
          admin.transfer("a", LIMIT);
          for (String id : List.of("a", "b")) {
            admin.remove(id, LIMIT);
            cluster.stop(id);
            sender.awaitProgress();
          }
          assertFails(
              Code.CLUSTER_CONFIGURATION, () -> admin.remove("c", LIMIT), "last member", "detach");
          assertThat(admin.status().nodes())
              .filteredOn(ClusterStatus.Node::member)
              .map(ClusterStatus.Node::peer)
              .containsExactly(cluster.peer("c"));
        }
      }

      assertThat(Orders.headers(cluster))
          .doesNotHaveDuplicates()
          .containsSubsequence(sender.confirmed());
    }
  }
}
