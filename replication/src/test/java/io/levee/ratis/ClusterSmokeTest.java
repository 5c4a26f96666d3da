package io.levee.ratis;

import static io.levee.ratis.Queues.bodies;
import static io.levee.ratis.Queues.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.ratis.TestReplicas.Leader;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three real nodes. On a busy machine, any step may meet an unplanned election. */
@Timeout(300)
@Tag("smoke")
final class ClusterSmokeTest {

  private static final String QUEUE = "orders";

  @Test
  void aCommitSurvivesTheStopOfItsLeader(@TempDir Path root) {
    try (TestReplicas cluster = new TestReplicas(root, "a", "b", "c")) {
      cluster.startAll().awaitHealthy();
      assertThat(sendAndBrowse(cluster, "before")).containsExactly("before");
      Leader first = cluster.awaitLeader();

      cluster.stop(first.id());

      assertThat(first.leadership().isValid()).isFalse();
      assertThat(sendAndBrowse(cluster, "after")).containsExactly("before", "after");
      assertThat(cluster.awaitLeader().leadership().term())
          .isGreaterThan(first.leadership().term());
    }
  }

  /** A deposed leader's commit may have taken effect, so this looks before it sends again. */
  private static List<String> sendAndBrowse(TestReplicas cluster, String body) {
    while (true) {
      Leader leader = cluster.awaitLeader();
      try {
        MessageStore store = leader.store();
        store.declare(Destination.queue(QUEUE));
        if (!bodies(store, QUEUE).contains(body)) {
          send(store, QUEUE, body);
        }
        return bodies(store, QUEUE);
      } catch (StoreException e) {
        if (e.code() != StoreException.Code.TAKEN_OVER || leader.leadership().isValid()) {
          throw e;
        }
      }
    }
  }
}
