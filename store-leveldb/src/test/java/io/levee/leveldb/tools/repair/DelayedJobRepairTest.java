package io.levee.leveldb.tools.repair;

import static io.levee.testkit.contract.Commits.prepare;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.KeyRange;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.tools.repair.Damage.Repaired;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.QueueDelivery;
import io.levee.store.Receipt;
import io.levee.store.RepairReport;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.testkit.contract.Commits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One kind of damage to delayed jobs and retries at a time, with the exact outcome. */
class DelayedJobRepairTest {

  private static final Destination JOBS = Destination.queue("jobs");
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final long SOON = NOW.toEpochMilli() + 1000;
  private static final long LATER = SOON + 1000;
  private static final KeyRange SCHEDULE = Keys.family(KeyFamily.DELAYED_ENTRY);
  private static final KeyRange IDENTITIES = Keys.family(KeyFamily.IDENTITY);
  private static final Position FIRST = new Position(1, 0, 1);

  private final RandomStore original = new RandomStore(NOW);
  private RandomStore repaired;
  private RepairReport report;

  @BeforeEach
  void declare() {
    given(store -> store.declare(JOBS, DestinationOptions.DEFAULT.withLanes(2)));
  }

  private void given(Consumer<LevelDbMessageStore> work) {
    try (LevelDbMessageStore store = original.open()) {
      work.accept(store);
    }
  }

  private void commit(Consumer<StoreTransaction> work) {
    given(store -> Commits.commit(store, work));
  }

  private static Message job(String body) {
    return Message.of(Bytes.EMPTY, Bytes.utf8(body));
  }

  private static Message job(String body, int identity) {
    return job(body).withIdentity(MessageIdentity.of("app", identity));
  }

  private void admitWhatIsDueSoon() {
    original.clock.advance(Duration.ofSeconds(1));
    given(LevelDbMessageStore::runHousekeeping);
  }

  private void repair(UnaryOperator<Damage> faults) {
    Repaired result = faults.apply(new Damage(original)).repair();
    repaired = result.store();
    report = result.report();
    assertThat(repaired.faults()).isEmpty();
  }

  private List<String> consumeAt(long millis) {
    return consumeAt(millis, JOBS);
  }

  private List<String> consumeAt(long millis, Destination from) {
    repaired.clock.advance(Duration.ofMillis(millis - repaired.clock.millis()));
    List<String> bodies = new ArrayList<>();
    try (MessageStore store = repaired.open()) {
      WorkQueue queue = store.workQueue(from);
      for (Optional<QueueDelivery> next = queue.receive(0);
          next.isPresent();
          next = queue.receive(0)) {
        bodies.add(next.get().readBody().toUtf8());
        queue.acknowledge(next.get());
      }
    }
    return bodies;
  }

  @Test
  void cancelledPurgedAndAdmittedJobsDoNotComeBack() {
    commit(tx -> tx.enqueueAt(JOBS, job("purged"), LATER));
    given(store -> store.purge(JOBS));
    commit(tx -> {
      tx.enqueueAt(JOBS, job("admitted"), SOON);
      tx.enqueueAt(JOBS, job("cancelled", 1), LATER);
      tx.enqueueAt(JOBS, job("live", 2), LATER);
    });
    commit(tx -> tx.cancelDelayed(JOBS, MessageIdentity.of("app", 1)));
    admitWhatIsDueSoon();

    repair(damage -> damage.undelete(SCHEDULE));

    assertThat(report.lossless()).isTrue();
    assertThat(consumeAt(LATER - 1)).containsExactly("admitted");
    assertThat(consumeAt(LATER)).containsExactly("live");
  }

  @Test
  void theJobsOfAnErasedQueueDoNotComeBack() {
    commit(tx -> tx.enqueueAt(JOBS, job("removed"), LATER));
    given(store -> store.remove(JOBS));
    given(LevelDbMessageStore::runHousekeeping);

    repair(damage -> damage.undelete(SCHEDULE));

    assertThat(report.entries()).isEmpty();
  }

  @Test
  void anAdmittedJobDoesNotComeBackAfterALostCommit() {
    commit(tx -> {
      tx.enqueueAt(JOBS, job("anonymous"), SOON);
      tx.enqueueAt(JOBS, job("live"), LATER);
    });
    admitWhatIsDueSoon();

    repair(damage -> damage.undelete(Damage.EVERYTHING));

    assertThat(consumeAt(LATER)).containsExactly("anonymous", "live");
  }

  @Test
  void withoutCountersTheNewestGenerationAndTheNewestOwnerOfAnIdentityWin() {
    commit(tx -> tx.enqueueAt(JOBS, job("purged"), LATER));
    given(store -> store.purge(JOBS));
    commit(tx -> tx.enqueueAt(JOBS, job("admitted", 1), SOON));
    commit(tx -> tx.enqueueAt(JOBS, job("cancelled", 2), LATER + 1));
    commit(tx -> {
      tx.cancelDelayed(JOBS, MessageIdentity.of("app", 2));
      tx.enqueueAt(JOBS, job("rescheduled", 2), LATER);
    });
    admitWhatIsDueSoon();

    repair(damage -> damage.undelete(SCHEDULE).drop(IDENTITIES).drop(Keys.counters(1)));

    assertThat(consumeAt(LATER - 1)).containsExactly("admitted");
    assertThat(consumeAt(LATER + 1)).containsExactly("rescheduled");
  }

  @Test
  void aRecurringJobKeepsItsIdentityIfItsLastRunComesBack() {
    commit(tx -> tx.enqueue(JOBS, job("last run", 1)));
    commit(tx -> {
      tx.acknowledge(FIRST);
      tx.enqueueAt(JOBS, job("next run", 1), LATER);
    });

    repair(damage -> damage.undelete(Damage.EVERYTHING).drop(Keys.counters(1)));

    try (MessageStore store = repaired.open()) {
      Receipt cancel =
          Commits.commit(store, tx -> tx.cancelDelayed(JOBS, MessageIdentity.of("app", 1)));
      assertThat(cancel.appliedCount()).isEqualTo(1);
    }
    assertThat(consumeAt(LATER)).containsExactly("last run");
  }

  @Test
  void aQueueThatHasOnlyItsJobsLeftKeepsTheirLanesTimesAndIdentities() {
    commit(tx -> tx.enqueueAt(JOBS, job("urgent", 1).inLane(1), LATER));
    Destination found = Destination.queue("lost+found-1");

    repair(damage ->
        damage
            .drop(KeyRange.closedOpen(new byte[] {0}, SCHEDULE.first()))
            .drop(Keys.family(KeyFamily.PRODUCER)));

    try (MessageStore store = repaired.open()) {
      Receipt again =
          Commits.commit(
              store,
              tx -> tx.enqueue(found, job("again", 1), StoreTransaction.OnDuplicate.KEEP_STORED));
      assertThat(again.appliedCount()).isZero();
    }
    assertThat(consumeAt(LATER - 1, found)).isEmpty();
    assertThat(consumeAt(LATER, found)).containsExactly("urgent");
  }

  @Test
  void jobsWhoseKeysAreLostAreCountedAndNamedByTheirReservations() {
    commit(tx -> {
      tx.enqueueAt(JOBS, job("named", 1), SOON);
      tx.enqueueAt(JOBS, job("anonymous"), SOON);
      tx.enqueueAt(JOBS, job("saved", 2), LATER);
    });
    byte[] saved = DelayedEntryKeys.key(1, 0, new Due(LATER, 0));

    repair(damage -> damage.drop(KeyRange.closedOpen(SCHEDULE.first(), saved)));

    assertThat(report.lines())
        .containsExactly(
            "delayed jobs of queue://jobs: 1 saved, 2 lost",
            "queue://jobs: 0 saved, 0 lost",
            "Lost: delayed jobs of queue://jobs at %d/1 (id app:1): its record is missing."
                .formatted(SOON),
            "Possibly lost: delayed jobs of queue://jobs: records are missing, and their positions are unknown.",
            "The full list is levee.lost.jsonl in the repaired store (2 lines).",
            "Messages in total: 1 saved, 2 lost");
  }

  @Test
  void eitherRecordOfARetryKeepsItsTimeAndTheLossOfBothIsReported() {
    commit(tx -> tx.enqueue(JOBS, job("failed")));
    given(store -> {
      WorkQueue queue = store.workQueue(JOBS);
      queue.retry(queue.receive(0).orElseThrow(), "failed", 1000);
    });

    for (KeyRange lost : List.of(SCHEDULE, Keys.family(KeyFamily.REDELIVERY))) {
      repair(damage -> damage.drop(lost));
      assertThat(consumeAt(SOON - 1)).isEmpty();
      assertThat(consumeAt(SOON)).containsExactly("failed");
    }
    repair(damage -> damage.drop(SCHEDULE).drop(Keys.redelivery(FIRST)));
    assertThat(report.lines())
        .contains("  Up to 1 messages lost their retry time and are due at once.");
  }

  /** Moves a value to another key, as a flipped bit in its key does. */
  private static Damage rekey(Damage damage, byte[] from, byte[] to) {
    damage.records.put(Bytes.wrap(to), damage.records.remove(Bytes.wrap(from)));
    return damage;
  }

  @Test
  void aDamagedGenerationInAKeyProvesNoPurge() {
    commit(tx -> {
      tx.enqueueAt(JOBS, job("damaged", 1), SOON);
      tx.enqueueAt(JOBS, job("intact", 2), LATER);
    });
    Due due = new Due(SOON, 1);

    for (int generation : new int[] {1, Integer.MAX_VALUE}) {
      byte[] damaged = DelayedEntryKeys.key(1, generation, due);
      repair(damage -> rekey(damage, DelayedEntryKeys.key(1, 0, due), damaged));

      assertThat(consumeAt(LATER)).containsExactly("intact");
      assertThat(report.lines())
          .contains("delayed jobs of queue://jobs: 1 saved, 1 lost")
          .filteredOn(line -> line.startsWith("Lost: "))
          .containsExactly(
              "Lost: delayed jobs of queue://jobs at %d/1 (id app:1): its record is damaged."
                  .formatted(SOON));
    }
  }

  @Test
  void aDamagedRetryKeyCountsOnlyIfTheRetryStateIsLost() {
    commit(tx -> tx.enqueue(JOBS, job("failed")));
    given(store -> {
      WorkQueue queue = store.workQueue(JOBS);
      queue.retry(queue.receive(0).orElseThrow(), "failed", 1000);
    });
    byte[] key = DelayedEntryKeys.key(1, 0, DelayedEntryKeys.retryDue(FIRST, SOON));
    byte[] damaged = DelayedEntryKeys.key(1, 0, DelayedEntryKeys.retryDue(FIRST, LATER));

    repair(damage -> rekey(damage, key, damaged));
    assertThat(consumeAt(SOON - 1)).isEmpty();
    assertThat(consumeAt(SOON)).containsExactly("failed");

    repair(damage -> rekey(damage, key, damaged).corrupt(Keys.redelivery(FIRST)));
    assertThat(consumeAt(LATER - 1)).isEmpty();
    assertThat(consumeAt(LATER)).containsExactly("failed");
  }

  @Test
  void anOverdueJobThatIsNewerThanTheCountersIsKept() {
    commit(tx -> tx.enqueue(JOBS, job("message")));
    int beforeAnyJob = original.writes();
    commit(tx -> tx.enqueueAt(JOBS, job("live"), LATER));
    int beforeImport = original.writes();
    original.clock.set(NOW.minusSeconds(9)); // as an import does
    commit(tx -> tx.enqueueAfter(JOBS, job("imported"), 1000));
    KeyRange counters = Keys.family(KeyFamily.COUNTERS);

    for (int then : new int[] {beforeAnyJob, beforeImport}) {
      repair(damage -> damage.undelete(SCHEDULE).revert(counters, () -> then, "revert"));

      assertThat(consumeAt(LATER)).containsExactly("message", "imported", "live");
      assertThat(report.lossless()).isFalse();
    }
  }

  @Test
  void aPreparedJobKeepsItsTime() {
    BranchId xid = new BranchId(7, Bytes.utf8("g"), Bytes.utf8("b"));
    given(store -> {
      prepare(store, xid, tx -> tx.enqueueAt(JOBS, job("prepared"), LATER));
    });

    repair(damage -> damage.drop(Keys.counters(1)));

    try (MessageStore store = repaired.open()) {
      store.dtx().commit(xid);
    }
    assertThat(consumeAt(LATER - 1)).isEmpty();
    assertThat(consumeAt(LATER)).containsExactly("prepared");
  }
}
