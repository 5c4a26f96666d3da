package io.levee.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreTransaction;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class QueueMetersTest {

  private static final Destination ORDERS = Destination.queue("orders");
  private static final Destination MAIL = Destination.queue("mail");
  private static final Destination FAILED = Destination.deadLetterChannel("failed");
  private static final Message JOB = Message.of(Bytes.EMPTY, Bytes.utf8("job"));

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private MessageStore store;
  private QueueMeters meters;

  @BeforeEach
  void open(@TempDir Path directory) {
    store = LevelDbMessageStore.open(directory.resolve("store"), StoreOptions.DEFAULT);
    store.declare(ORDERS, DestinationOptions.DEFAULT.withLanes(2));
    store.declare(FAILED);
    meters = new QueueMeters(store);
    meters.bindTo(registry);
  }

  @AfterEach
  void close() {
    meters.close();
    store.close();
  }

  @Test
  void depthAndDelayedJobsAreCountedApart() {
    System.gc(); // a registry holds weakly what a meter reads
    commit(3, tx -> tx.enqueue(ORDERS, JOB));
    commit(2, tx -> tx.enqueueAfter(ORDERS, JOB, 3_600_000));

    assertThat(gauge("depth", ORDERS)).isEqualTo(3);
    assertThat(gauge("delayed", ORDERS)).isEqualTo(2);

    store.close();
    meters.refresh();
    assertThat(gauge("depth", ORDERS)).isNaN();
    assertThat(gauge("oldest.age", ORDERS)).isNaN();
  }

  @Test
  void theOldestJobMayBeInAnyLane() throws InterruptedException {
    commit(1, tx -> tx.enqueueAfter(ORDERS, JOB, 3_600_000));
    assertThat(gauge("oldest.age", ORDERS)).isZero();

    long before = System.currentTimeMillis();
    commit(1, tx -> tx.enqueue(ORDERS, JOB.inLane(1)));
    Thread.sleep(50);
    commit(1, tx -> tx.enqueue(ORDERS, JOB));

    assertThat(ageMillis()).isBetween(45.0, System.currentTimeMillis() - before + 1.0);
  }

  @Test
  void aDelayedJobAgesFromItsDueTime() throws InterruptedException {
    long due = System.currentTimeMillis() + 200;
    commit(1, tx -> tx.enqueueAt(ORDERS, JOB, due));
    Thread.sleep(250);
    assertThat(ageMillis()).isBetween(0.0, System.currentTimeMillis() - due + 1.0);

    assertThat(store.workQueue(ORDERS).receive(60_000)).isPresent();
    Thread.sleep(10);
    assertThat(ageMillis()).isBetween(5.0, System.currentTimeMillis() - due + 1.0);
  }

  @Test
  void gaugesComeAndGoWithTheirQueue() throws InterruptedException {
    CountDownLatch added = new CountDownLatch(4);
    registry.config().onMeterAdded(meter -> added.countDown());
    store.declare(Destination.queue("a\u001b[2Jb"));
    assertThat(added.await(1, TimeUnit.MINUTES)).isTrue();

    store.remove(ORDERS);
    meters.refresh();
    assertThat(registry.getMeters())
        .extracting(meter -> meter.getId().getTag("queue"))
        .hasSize(4)
        .containsOnly("a\\u001b[2Jb");

    meters.close();
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void deadLettersCountForTheirQueueWhileTheyAreInAChannel() {
    store.declare(MAIL);
    store.declare(Destination.deadLetterChannel("other"));
    deadLetter(ORDERS, 3, "failed");
    deadLetter(MAIL, 2, "failed");
    deadLetter(MAIL, 4, "other");
    assertDeadLetters(3, 6);

    var first = store.browse(FAILED, PageRequest.first(1)).items().get(0).position();
    commit(1, tx -> tx.restore(first, Optional.empty()));
    deadLetter(MAIL, 1, "failed");
    assertDeadLetters(2, 7);

    store.purge(FAILED);
    assertDeadLetters(0, 4);
  }

  @Test
  void aLongChannelIsCountedInStepsAndThenLeftAlone() {
    store.declare(MAIL);
    deadLetter(ORDERS, 12_000, "failed");
    for (int i = 0; i < 20; i++) {
      meters.refresh();
    }
    assertDeadLetters(12_000, 0);

    long reads = store.metrics().pages().count();
    assertDeadLetters(12_000, 0);
    assertThat(store.metrics().pages().count()).isEqualTo(reads);
  }

  private void assertDeadLetters(int orders, int mail) {
    meters.refresh();
    assertThat(gauge("dead.letters", ORDERS)).isEqualTo(orders);
    assertThat(gauge("dead.letters", MAIL)).isEqualTo(mail);
  }

  private void deadLetter(Destination queue, int count, String channel) {
    commit(count, tx -> tx.enqueue(queue, JOB));
    var jobs = store.browse(queue, PageRequest.first(count)).items().iterator();
    commit(count, tx -> tx.deadLetter(jobs.next().position(), channel, "failed"));
  }

  private void commit(int times, Consumer<StoreTransaction> operation) {
    StoreTransaction transaction = store.begin();
    for (int i = 0; i < times; i++) {
      operation.accept(transaction);
    }
    transaction.commit();
  }

  private double ageMillis() {
    return gauge("oldest.age", ORDERS) * 1_000;
  }

  private double gauge(String name, Destination queue) {
    return registry.get("levee.queue." + name).tag("queue", queue.name()).gauge().value();
  }
}
