package io.levee.leveldb;

import static io.levee.leveldb.MemoryStores.faults;
import static io.levee.leveldb.MemoryStores.replace;
import static io.levee.testkit.contract.Commits.prepare;
import static io.levee.testkit.contract.StoreContractCase.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.levee.engine.Engine;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.DelayedEntryRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.IdentityRecord;
import io.levee.leveldb.key.KeyText;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Marker;
import io.levee.leveldb.key.QueueSchedule;
import io.levee.leveldb.key.RedeliveryRecord;
import io.levee.leveldb.tools.check.StoreScan;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.DiskHolder;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.QueueDelivery;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.testkit.ManualClock;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import io.levee.testkit.contract.Commits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The check of a queue with a waiting retry and two delayed jobs, one of them in chunks. */
class QueueScheduleCheckTest {

  private static final Destination QUEUE = Destination.queue("jobs");
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final long DUE = NOW.plusSeconds(3600).toEpochMilli();
  private static final Position WAITING = new Position(1, 0, 1);
  private static final byte[] SMALL = DelayedEntryKeys.key(1, 0, new Due(DUE, 1));
  private static final byte[] LARGE = DelayedEntryKeys.key(1, 0, new Due(DUE, 3));
  private static final byte[] RETRY =
      DelayedEntryKeys.key(1, 0, DelayedEntryKeys.retryDue(WAITING, DUE));
  private static final String WHEN = ", due at 2026-03-01T13:00:00Z";
  private static final String SMALL_JOB = "delayed job 1 of queue://jobs (id app:1)" + WHEN;
  private static final String LARGE_JOB = "delayed job 3 of queue://jobs (id app:2)" + WHEN;
  private static final String THE_RETRY = "the retry of message 1 of queue://jobs" + WHEN;

  private final MemoryDisk disk = new MemoryDisk();
  private final ManualClock clock = new ManualClock(NOW);

  @BeforeEach
  void fill() {
    change(store -> store.declare(QUEUE));
    commit(tx -> {
      tx.enqueue(QUEUE, Message.of(Bytes.EMPTY, Bytes.utf8("now")));
      tx.enqueueAt(QUEUE, job(1, 10), DUE);
      tx.enqueueAt(QUEUE, job(2, 3000), DUE);
    });
    change(store -> {
      WorkQueue queue = store.workQueue(QUEUE, WorkQueueOptions.DEFAULT);
      queue.release(queue.receive(0).orElseThrow(), 3_600_000);
    });
  }

  private static Message job(int number, int bytes) {
    return Message.of(Bytes.EMPTY, Bytes.wrap(new byte[bytes]))
        .withIdentity(MessageIdentity.of("app", number));
  }

  /** Every state that these tests leave must pass the check. */
  private void change(Consumer<LevelDbMessageStore> work) {
    StoreOptions options = SmallStore.options(clock).withHousekeepingIntervalMillis(0);
    try (LevelDbMessageStore store = MemoryStores.open(disk, options)) {
      work.accept(store);
    }
    assertThat(faults(disk)).isEmpty();
  }

  private void commit(Consumer<StoreTransaction> work) {
    change(store -> Commits.commit(store, work));
  }

  @Test
  void aJobIsRemovedByItsIdentityInEveryState() {
    commit(tx -> tx.enqueue(QUEUE, job(3, 10)));
    commit(tx -> tx.enqueue(QUEUE, job(4, 10)));
    commit(tx -> tx.enqueue(QUEUE, job(5, 3000)));
    change(store -> {
      WorkQueue queue = store.workQueue(QUEUE);
      queue.retry(queue.receive(0).orElseThrow(), "waits");
      QueueDelivery leased = queue.receive(0).orElseThrow();
      StoreTransaction removal = store.begin();
      for (int number = 1; number <= 6; number++) {
        removal.remove(QUEUE, MessageIdentity.of("app", number));
      }
      removal.enqueue(QUEUE, job(5, 10));

      assertThat(removal.commit().appliedCount()).isEqualTo(6); // all but the sixth removal
      assertThat(queue.acknowledge(leased)).isFalse();
      assertThat(store.find(QUEUE).orElseThrow().delayedCount()).isZero();
      assertThat(queue.receive(0).orElseThrow().readBody().size()).isEqualTo(10);
      assertThat(store.find(QUEUE).orElseThrow().messageCount()).isEqualTo(2);
    });
  }

  @Test
  void aDelayedJobIsConsumedOnlyOnce() {
    change(store -> {
      MessageIdentity identity = MessageIdentity.of("app", 1);
      DelayedJob.Key key = store.delays().findJob(QUEUE, identity).orElseThrow().key();
      Commits.commit(store, tx -> tx.consumeJob(QUEUE, key));

      assertThat(store.delays().findJob(QUEUE, identity)).isEmpty();
      assertThat(refusal(() -> Commits.commit(store, tx -> tx.consumeJob(QUEUE, key))))
          .isEqualTo(Code.MESSAGE_GONE);
    });
  }

  @Test
  void acceptsPurgedJobsWhoseIdentitiesWereTakenAgain() {
    change(store -> store.purge(QUEUE));
    commit(tx -> tx.enqueue(QUEUE, job(1, 10)));
    commit(tx -> tx.enqueueAt(QUEUE, job(2, 3000), DUE));
    commit(tx -> tx.cancelDelayed(QUEUE, MessageIdentity.of("app", 2)));
    commit(tx -> tx.enqueueAt(QUEUE, job(2, 3000), DUE));
    assertThat(read(LARGE)).isNotNull();
    change(store -> store.remove(QUEUE));
    change(LevelDbMessageStore::runHousekeeping);
    assertThat(read(LARGE)).isNull();
  }

  @Test
  void acceptsPreparedAndAdmittedJobs() {
    BranchId xid = new BranchId(7, Bytes.utf8("g"), Bytes.utf8("b"));
    change(store -> {
      prepare(store, xid, tx -> tx.enqueueAt(QUEUE, job(3, 10), DUE));
    });
    change(store -> store.dtx().commit(xid));
    clock.advance(Duration.ofHours(1));
    change(LevelDbMessageStore::runHousekeeping);
    assertThat(read(RETRY)).isNull();
  }

  @Test
  void findsTheLossOfAnyRecordButThatOfAProducer() {
    List<byte[]> keys = new ArrayList<>();
    try (Engine engine = MemoryEngine.open(disk)) {
      engine.scan(StoreScan.EVERYTHING, (key, value) -> keys.add(key));
    }
    assertThat(keys.stream().filter(key -> faultsWith(key, null).isEmpty()).map(KeyText::key))
        .singleElement()
        .asString()
        .startsWith("PRODUCER ");
  }

  @Test
  void namesMissingKeysAndOrphanedChunks() {
    assertThat(faultsWith(LARGE, null))
        .containsExactly(
            "queue://jobs records 2 delayed jobs (3010 bytes) but contains 1 (10 bytes)",
            LARGE_JOB + " is in the identity index but its record is missing",
            "the chunks of body 2 belong to no message");
    assertThat(faultsWith(Keys.chunk(2, 2), null))
        .containsExactly("the chunks of " + LARGE_JOB + " total 2048 bytes; expected 3000");
    assertThat(faultsWith(identity(1), null))
        .containsExactly("the identity index does not point back to " + SMALL_JOB);
    assertThat(faultsWith(RETRY, null))
        .containsExactly(
            "queue://jobs records 1 waiting retries but contains 0",
            THE_RETRY + " is missing from the schedule, so the wait never ends");
  }

  @Test
  void namesDamagedRecordsAndBlamesNoOthers() {
    assertThat(faultsWith(LARGE, new byte[9]))
        .containsExactly(
            "the checksum of " + LARGE_JOB + " does not match",
            "queue://jobs records 2 delayed jobs (3010 bytes) but contains 1 (10 bytes)");
    assertThat(faultsWith(Keys.chunk(2, 1), new byte[9]))
        .startsWith("the checksum of chunk 1 of " + LARGE_JOB + " does not match");
  }

  @Test
  void findsSurplusAndMismatchedKeys() {
    byte[] state = Keys.redelivery(WAITING);
    assertThat(faultsWith(state, new RedeliveryRecord(1).toBytes(state)))
        .containsExactly(THE_RETRY + " is scheduled, but the message does not wait for it");
    assertThat(faultsWith(state, new RedeliveryRecord(1, DUE + 1, 0).toBytes(state))).hasSize(2);
    byte[] second = DelayedEntryKeys.key(1, 0, DelayedEntryKeys.retryDue(WAITING, DUE + 1));
    assertThat(faultsWith(second, Marker.toBytes(second)))
        .hasSize(2)
        .startsWith("queue://jobs records 1 waiting retries but contains 2");

    IdentityRecord toSmall = IdentityRecord.ofDelayed(0, Keys.dueOf(SMALL));
    assertThat(faultsWith(identity(9), toSmall.toBytes(identity(9))))
        .singleElement()
        .asString()
        .endsWith("points to " + SMALL_JOB + ", which does not have that identity");
    assertThat(faultsWith(identity(2), toSmall.toBytes(identity(2))))
        .contains("the identity index does not point back to " + LARGE_JOB);

    DelayedEntryRecord job = DelayedEntryRecord.fromBytes(SMALL, read(SMALL));
    assertThat(faultsWith(SMALL, new DelayedEntryRecord(1, job.entry()).toBytes(SMALL)))
        .contains(SMALL_JOB + " belongs to no known destination or lane");
    byte[] future = DelayedEntryKeys.key(1, 1, new Due(DUE, 1));
    assertThat(faultsWith(future, job.toBytes(future)))
        .containsExactly(SMALL_JOB + " has generation 1, but its queue is at 0");
    byte[] unallocated = DelayedEntryKeys.key(1, 0, new Due(DUE, 99));
    assertThat(faultsWith(unallocated, job.toBytes(unallocated)))
        .anyMatch(fault -> fault.endsWith("has a number that has not been allocated"));
  }

  @Test
  void findsAWrongWatermarkTotalOrErasingFlag() {
    assertThat(faultsWithSchedule(schedule -> schedule.from(new Due(DUE, 2))))
        .containsExactly(
            SMALL_JOB + " is below the low watermark of its schedule, so it never becomes due");
    assertThat(faultsWithSchedule(schedule -> schedule.withoutJob(1).withJob(Due.NEVER, 2)))
        .containsExactly(
            "queue://jobs records 2 delayed jobs (3011 bytes) but contains 2 (3010 bytes)");
    change(store -> store.purge(QUEUE));
    assertThat(faultsWithSchedule(QueueSchedule::erased))
        .hasSize(3)
        .allMatch(fault -> fault.endsWith(" was purged but is not marked for erasing"));
  }

  @Test
  void diskUseCountsDelayedJobsButNotRetryKeys() {
    change(store ->
        assertThat(store.diskUse(10).holders())
            .filteredOn(holder -> holder.kind() == DiskHolder.Kind.DESTINATION)
            .extracting(DiskHolder::count, DiskHolder::bytes)
            .containsExactly(tuple(3L, 3013L)));
  }

  private static byte[] identity(int number) {
    return Keys.identity(MessageIdentity.of("app", number), 1);
  }

  private List<String> faultsWithSchedule(UnaryOperator<QueueSchedule> change) {
    byte[] key = Keys.counters(1);
    CountersRecord was = CountersRecord.fromBytes(key, read(key));
    CountersRecord changed =
        new CountersRecord(
            was.removed(),
            was.retained(),
            was.lastSequence(),
            was.addedCount(),
            was.addedBytes(),
            was.redelivered(),
            was.sweepFrom(),
            was.lanes(),
            change.apply(was.schedule()));
    return faultsWith(key, changed.toBytes(key));
  }

  /** Checks the store with one value replaced, or deleted if it is null. */
  private List<String> faultsWith(byte[] key, byte[] value) {
    byte[] before = replace(disk, key, value);
    List<String> faults = faults(disk);
    replace(disk, key, before);
    return faults;
  }

  private byte[] read(byte[] key) {
    try (Engine engine = MemoryEngine.open(disk)) {
      return engine.get(key).orElse(null);
    }
  }
}
