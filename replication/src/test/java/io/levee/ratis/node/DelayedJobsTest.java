package io.levee.ratis.node;

import static io.levee.testkit.contract.Commits.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.StoreOptions;
import io.levee.ratis.Queues;
import io.levee.ratis.TestReplicas;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.QueueDelivery;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.testkit.ManualClock;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Delayed jobs and stored retries on a cluster. */
@Tag("slow")
final class DelayedJobsTest {

  private static final Destination WORK = Destination.queue("work");
  private static final Message JOB = Message.of(Bytes.EMPTY, Queues.block(1));

  private final ManualClock clock = new ManualClock(Instant.now());
  @AutoClose private TestReplicas cluster;

  @BeforeEach
  void start(@TempDir Path root) {
    cluster =
        new TestReplicas(root, "a", "b", "c")
            .withStoreOptions(id -> StoreOptions.DEFAULT.withClock(clock))
            .startAll();
  }

  private static void delay(MessageStore store, long millis) {
    commit(store, tx -> tx.enqueueAfter(WORK, JOB, millis));
  }

  private static Optional<Bytes> take(MessageStore store) {
    WorkQueue queue = store.workQueue(WORK, WorkQueueOptions.DEFAULT);
    Optional<QueueDelivery> delivery = queue.receive(0);
    Optional<Bytes> body = delivery.map(QueueDelivery::readBody);
    delivery.ifPresent(queue::acknowledge);
    return body;
  }

  private static void failOnce(MessageStore store, long delayMillis) {
    WorkQueue queue = store.workQueue(WORK, WorkQueueOptions.DEFAULT);
    assertThat(queue.retry(queue.receive(0).orElseThrow(), "busy", delayMillis)).isTrue();
  }

  @Test
  void aJobAndABackoffEndOnTimeUnderTheNextLeader() {
    cluster.awaitHealthy();
    TestReplicas.Leader first = cluster.awaitLeader();
    Queues.send(first.store(), "work", "retried");
    failOnce(first.store(), 1_000);
    delay(first.store(), 2_000);
    cluster.assertEqualStores();

    cluster.stop(first.id());
    MessageStore store = cluster.awaitLeader().store();

    delay(store, 9_000);
    clock.advance(Duration.ofMillis(999));
    assertThat(take(store)).isEmpty();
    clock.advance(Duration.ofMillis(1));
    assertThat(take(store)).contains(Bytes.utf8("retried"));
    clock.advance(Duration.ofMillis(999));
    assertThat(take(store)).isEmpty();
    clock.advance(Duration.ofMillis(1));
    assertThat(take(store)).contains(Queues.block(1));
    assertThat(take(store)).isEmpty();
    assertThat(store.find(WORK).orElseThrow().delayedCount()).isEqualTo(1);
    cluster.start(first.id());
    cluster.assertEqualStores();
  }
}
