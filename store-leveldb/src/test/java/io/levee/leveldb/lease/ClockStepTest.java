package io.levee.leveldb.lease;

import static io.levee.testkit.contract.Commits.put;
import static io.levee.testkit.contract.StoreContractCase.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.MemoryStores;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueDelivery;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Settlement;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicConsumer;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.store.worker.LeaseSource;
import io.levee.store.worker.LeaseTiming;
import io.levee.store.worker.MonotonicClock;
import io.levee.testkit.ManualClock;
import io.levee.testkit.MemoryDisk;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Steps of a running wall clock. A test cannot step the system clock, so it steps the clock option,
 * under which a consumer's leases are timed as all leases are by default.
 */
class ClockStepTest {

  private static final Destination JOBS = Destination.queue("jobs");
  private static final long HOUR = 3_600_000;
  private static final long WAIT_MILLIS = 30_000;
  private static final WorkQueueOptions LEASE = WorkQueueOptions.DEFAULT.withLeaseMillis(HOUR);
  private static final GroupOptions DEADLINE = GroupOptions.withAckDeadlineMillis(HOUR);

  private final AtomicLong offsetMillis = new AtomicLong();
  private final InstantSource clock = () -> Instant.now().plusMillis(offsetMillis.get());
  private final MemoryDisk disk = new MemoryDisk();
  @AutoClose private MessageStore store = open();

  @Test
  void aStepForwardDoesNotFailARunningJob() {
    WorkQueue queue = queueWithAJob(LEASE.deadLetteringTo("failed", 1));
    List<QueueDelivery> taken = new CopyOnWriteArrayList<>();

    QueueConsumer.start(
            store,
            queue,
            1,
            (job, tx) -> {
              step(2 * HOUR);
              queue.receive(0).ifPresent(taken::add);
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(taken).isEmpty();
    assertThat(store.deadLetters().list("failed", 0, 1).items()).isEmpty();
    assertThat(store.find(JOBS).orElseThrow().messageCount()).isZero();
  }

  @Test
  void aStepForwardDoesNotMakeAGroupGiveUpOnARunningHandler() {
    store.topics().create("dead", TopicOptions.KEEP_ALL);
    ConsumerGroup group = groupWith(1, DEADLINE.givingUpAfter(1).deadLetteringTo("dead"));

    TopicConsumer.start(
            store,
            group,
            1,
            (delivery, tx) -> {
              step(2 * HOUR);
              group.poll(1);
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(group.info().givenUp()).isZero();
    assertThat(group.info().committed()).isOne();
  }

  @Test
  void aRenewedQueueLeaseIsNeitherShortenedNorProlonged() {
    WorkQueue queue = LeaseSource.forConsumer(WorkQueue.class, queueWithAJob(LEASE));
    QueueDelivery job = queue.receive(0).orElseThrow();

    queue.extend(job, HOUR);
    step(2 * HOUR);
    assertThat(queue.receive(0)).isEmpty();

    queue.extend(job, 50);
    step(-4 * HOUR);
    assertThat(queue.receive(WAIT_MILLIS)).map(QueueDelivery::attempt).hasValue(2);
  }

  @Test
  void aRenewedGroupLeaseIsNeitherShortenedNorProlonged() {
    ConsumerGroup group = LeaseSource.forConsumer(ConsumerGroup.class, groupWith(1, DEADLINE));
    Delivery delivery = group.poll(1).messages().get(0);

    group.extendAll(List.of(delivery), HOUR);
    step(2 * HOUR);
    assertThat(group.poll(1).messages()).isEmpty();

    group.extend(delivery, 50);
    step(-4 * HOUR);
    assertThat(group.poll(1, WAIT_MILLIS).messages())
        .extracting(Delivery::deliveries)
        .containsExactly(2);
  }

  @Test
  void theClockOptionStillExpiresLeasesThatNoConsumerRenews() {
    WorkQueue queue = queueWithAJob(LEASE);
    ConsumerGroup group = groupWith(1, DEADLINE);
    assertThat(queue.receive(0)).isPresent();
    assertThat(group.poll(1).messages()).hasSize(1);

    step(2 * HOUR);

    assertThat(queue.receive(0)).map(QueueDelivery::attempt).hasValue(2);
    assertThat(group.poll(1).messages()).extracting(Delivery::deliveries).containsExactly(2);
  }

  @Test
  void theClockOptionStillEndsTheBackoffsOfAConsumer() {
    WorkQueue queue =
        LeaseSource.forConsumer(WorkQueue.class, queueWithAJob(LEASE.backingOff(List.of(HOUR))));
    ConsumerGroup group = LeaseSource.forConsumer(ConsumerGroup.class, groupWith(1, DEADLINE));
    queue.retry(queue.receive(0).orElseThrow(), "planned");
    group.retry(group.poll(1).messages().get(0), HOUR);
    assertThat(queue.receive(0)).isEmpty();
    assertThat(group.poll(1).messages()).isEmpty();

    step(2 * HOUR);

    assertThat(queue.receive(0)).isPresent();
    assertThat(group.poll(1).messages()).hasSize(1);
  }

  @Test
  void aGroupRedeliversInOrderWhicheverClockMadeAMessageDue() {
    ConsumerGroup group =
        LeaseSource.forConsumer(ConsumerGroup.class, groupWith(300, DEADLINE.holding(300)));
    List<Delivery> all = group.poll(300).messages();
    group.extendAll(all.stream().filter(each -> each.position() % 3 == 1).toList(), 0);
    group.retry(LongStream.rangeClosed(1, 300).filter(n -> n % 3 == 2).boxed().toList(), HOUR);

    step(2 * HOUR);

    assertThat(group.poll(300).messages())
        .extracting(Delivery::position)
        .isEqualTo(LongStream.rangeClosed(1, 300).filter(n -> n % 3 != 0).boxed().toList());
  }

  @Test
  void aRestartEndsTheDeadlineOfAGroupEvenIfTheClockWentBack() {
    LeaseSource.forConsumer(ConsumerGroup.class, groupWith(1, DEADLINE)).poll(1);
    store.close();
    store = open();
    ConsumerGroup group = store.topics().get("events").group("workers");

    step(-2 * HOUR);

    assertThat(group.poll(1).messages()).extracting(Delivery::deliveries).containsExactly(2);
  }

  @Test
  void theSystemClockMeasuresNoDurationInMemory() {
    for (InstantSource system :
        List.of(StoreOptions.DEFAULT.clock(), Clock.systemUTC(), Clock.system(ZoneOffset.MAX))) {
      assertThat(LeaseTiming.of(system)).isEqualTo(LeaseTiming.MONOTONIC);
      assertThat(MonotonicClock.replacingSystem(system)).isSameAs(MonotonicClock.INSTANCE);
    }
  }

  @Test
  void onlyAClockThatKeepsRealTimeCountsAsAWallClock() {
    AtomicLong seconds = new AtomicLong();

    assertThat(LeaseTiming.of(() -> Instant.ofEpochMilli(System.currentTimeMillis())))
        .isEqualTo(LeaseTiming.MONOTONIC_FOR_CONSUMERS);
    assertThat(LeaseTiming.of(new ManualClock(Instant.EPOCH))).isEqualTo(LeaseTiming.STORE_CLOCK);
    assertThat(LeaseTiming.of(() -> Instant.ofEpochSecond(seconds.addAndGet(3_600))))
        .isEqualTo(LeaseTiming.STORE_CLOCK);
  }

  private void step(long millis) {
    offsetMillis.addAndGet(millis);
  }

  private WorkQueue queueWithAJob(WorkQueueOptions options) {
    store.declare(JOBS);
    put(store, JOBS, message("job"));
    return store.workQueue(JOBS, options);
  }

  private ConsumerGroup groupWith(int messages, GroupOptions options) {
    Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL);
    for (int count = 0; count < messages; count++) {
      topic.append(TopicMessage.of(Bytes.EMPTY));
    }
    return topic.createGroup("workers", options);
  }

  private MessageStore open() {
    return MemoryStores.open(disk, StoreOptions.DEFAULT.withClock(clock));
  }
}
