package io.levee.ratis.node;

import static io.levee.ratis.TestReplicas.LIMIT;
import static io.levee.ratis.log.ReplicationFormat.CURRENT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.engine.Engine;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.QueueSchedule;
import io.levee.leveldb.key.RedeliveryRecord;
import io.levee.ratis.Queues;
import io.levee.ratis.TestReplicas;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueDelivery;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.Settlement;
import io.levee.testkit.ManualClock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Delayed jobs and stored retries on a cluster, where they need replication format 3. */
@Tag("slow")
final class DelayedJobsTest {

  private static final Destination WORK = Destination.queue("work");
  private static final Message JOB = Message.of(Bytes.EMPTY, Queues.block(1));

  private final ManualClock clock = new ManualClock(Instant.now());
  private TestReplicas cluster;

  @BeforeEach
  void start(@TempDir Path root) {
    cluster =
        new TestReplicas(root, "a", "b", "c")
            .withStoreOptions(id -> StoreOptions.DEFAULT.withClock(clock))
            .startAll();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static void delay(MessageStore store, long millis) {
    StoreTransaction transaction = store.begin();
    transaction.enqueueAfter(WORK, JOB, millis);
    transaction.commit();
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
    cluster
        .peers()
        .forEach(peer -> new NodeInternals(cluster.node(peer.id())).awaitCurrentFormat());
    TestReplicas.Leader first = cluster.awaitLeader();
    assertThat(first.store().replicationFormat()).hasValue(CURRENT);
    Queues.send(first.store(), "work", "retried");
    failOnce(first.store(), 1_000);
    delay(first.store(), 2_000);
    cluster.assertEqualStores();

    cluster.stop(first.id());
    MessageStore store = cluster.awaitLeader().store();

    assertThat(store.replicationFormat()).as("with one member down").hasValue(CURRENT);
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

  @Test
  void noNewRecordIsWrittenUntilTheLastMemberIsUpgraded() throws IOException {
    restartWithoutC(2);
    TestReplicas.Leader leader = cluster.awaitLeader();
    MessageStore store = leader.store();
    Engine engine = new NodeInternals(cluster.node(leader.id())).engine();
    assertThat(store.replicationFormat()).hasValue(2);
    Queues.send(store, "work", "retried", "released", "consumed");

    assertThatThrownBy(() -> delay(store, 1_000))
        .isInstanceOfSatisfying(
            StoreException.class,
            e -> assertThat(e.code()).isEqualTo(StoreException.Code.CLUSTER_NOT_UPGRADED));
    failOnce(store, 1_000);
    WorkQueue queue = store.workQueue(WORK, WorkQueueOptions.DEFAULT);
    assertThat(queue.release(queue.receive(0).orElseThrow(), 1_000)).isTrue();
    List<List<String>> whileRunning = new CopyOnWriteArrayList<>();
    try (QueueConsumer consumer =
        QueueConsumer.start(
            store,
            WORK,
            1,
            (job, transaction) -> {
              whileRunning.add(newRecords(engine));
              return Settlement.ACKNOWLEDGE;
            })) {
      consumer.drain();
    }
    assertThat(whileRunning)
        .as("one run, because the others wait in memory")
        .containsExactly(List.of());
    assertThat(newRecords(engine)).isEmpty();

    cluster.start("c");
    await().atMost(LIMIT).until(() -> store.replicationFormat().orElseThrow() >= 3);
    clock.advance(Duration.ofSeconds(1));
    failOnce(store, 1_000);
    delay(store, 1_000);
    store.flush();
    assertThat(newRecords(engine)).containsOnly("COUNTERS", "REDELIVERY", "DELAYED_ENTRY");
  }

  @Test
  void aMemberThatReturnsWithAnOlderFormatIsReported() throws IOException {
    restartWithoutC(CURRENT + 1);
    PrintStream realErr = System.err;
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    System.setErr(new PrintStream(log, true, UTF_8));
    try {
      cluster.start("c");
      await()
          .atMost(LIMIT)
          .untilAsserted(() ->
              assertThat(log.toString(UTF_8))
                  .contains(
                      "Node c was rolled back from replication format %d to %d."
                          .formatted(CURRENT + 1, CURRENT)));
    } finally {
      System.setErr(realErr);
    }
  }

  /** Restarts a and b with the record that c, which stays down, last reported {@code format}. */
  private void restartWithoutC(int format) throws IOException {
    cluster.awaitHealthy();
    List.of("c", "b", "a").forEach(cluster::stop);
    for (String id : List.of("a", "b")) {
      // The node may have stopped before it first wrote this file.
      Files.writeString(
          new NodeFiles(cluster.directory(id)).file("levee.state").resolveSibling("levee.formats"),
          "%s 3\n%s 3\n%s %d\n"
              .formatted(cluster.peer("a"), cluster.peer("b"), cluster.peer("c"), format));
      cluster.start(id);
    }
  }

  /** The family of each record that a release of format 2 cannot read. */
  private static List<String> newRecords(Engine engine) {
    List<String> found = new ArrayList<>();
    engine.scan(Keys.family(KeyFamily.DELAYED_ENTRY), (key, value) -> found.add("DELAYED_ENTRY"));
    engine.scan(
        Keys.family(KeyFamily.REDELIVERY),
        (key, value) -> {
          RedeliveryRecord state = RedeliveryRecord.fromBytes(key, value);
          return (state.count() > 0 && state.equals(new RedeliveryRecord(state.count())))
              || found.add("REDELIVERY");
        });
    engine.scan(
        Keys.family(KeyFamily.COUNTERS),
        (key, value) ->
            CountersRecord.fromBytes(key, value).schedule().equals(QueueSchedule.NONE)
                || found.add("COUNTERS"));
    return found;
  }
}
