package io.levee.leveldb.tools.check;

import static io.levee.leveldb.tools.check.findings.CheckFindings.destinationName;

import io.levee.leveldb.damage.MessageIds;
import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.DelayedEntryRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.IdentityRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.KeyText;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.QueueSchedule;
import io.levee.leveldb.key.RedeliveryRecord;
import io.levee.leveldb.tools.check.findings.CheckFindings;
import io.levee.leveldb.tools.check.findings.Fingerprints;
import io.levee.store.Position;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Compares the {@code DELAYED_ENTRY} keys with the totals of their queues and with the records that
 * point to them: the identity reservation of a job, and the delivery state of a waiting message.
 * Records are looked up only where the fingerprints of the two sides differ.
 */
final class QueueScheduleCheck {

  private final SurvivingRecords records;
  private final CheckFindings findings;
  private final DestinationCheck destinations;
  private final EntryCheck entries;
  private final HeadRecord head;
  private final Fingerprints pointers = new Fingerprints();
  private final Map<Integer, QueueSchedule> found = new HashMap<>();

  QueueScheduleCheck(
      SurvivingRecords records,
      CheckFindings findings,
      DestinationCheck destinations,
      EntryCheck entries,
      HeadRecord head) {
    this.records = records;
    this.findings = findings;
    this.destinations = destinations;
    this.entries = entries;
    this.head = head;
  }

  /** Checks one key. Passes a job to {@code stored}, even if it is purged. */
  void check(byte[] key, byte[] value, Consumer<EntryRecord> stored) {
    if (!KeyShapes.isWellFormed(key)) {
      findings.add("%s is malformed", KeyText.key(key));
      return;
    }
    Optional<DelayedEntryRecord> job = DelayedEntryRecord.jobOf(key, value);
    job.map(DelayedEntryRecord::entry).ifPresent(stored);
    Optional<CountersRecord> counters = destinations.counters(Keys.idOf(key));
    if (counters.isEmpty() || job.filter(j -> j.lane() >= lanes(counters.get())).isPresent()) {
      findings.add("%s belongs to no known destination or lane", key);
      return;
    }
    QueueSchedule schedule = counters.get().schedule();
    int generation = DelayedEntryKeys.generationOf(key);
    if (generation == schedule.generation()) {
      count(key, job, schedule);
    } else if (generation > schedule.generation()) {
      findings.add(
          "%s has generation %d, but its queue is at %d", key, generation, schedule.generation());
    } else if (!schedule.erasing()) {
      findings.add("%s was purged but is not marked for erasing", key);
    }
    if (job.isPresent() || generation == schedule.generation()) {
      source(key, job).ifPresent(from -> pointers.add(group(key), hash(key, from)));
    }
  }

  private static int lanes(CountersRecord counters) {
    return counters.lanes().size();
  }

  private void count(byte[] key, Optional<DelayedEntryRecord> job, QueueSchedule schedule) {
    if (Keys.dueOf(key).compareTo(schedule.keys().from()) < 0) {
      findings.add("%s is below the low watermark of its schedule, so it never becomes due", key);
    }
    if (job.isPresent() && Keys.dueOf(key).number() >= head.nextContentId()) {
      findings.add("%s has a number that has not been allocated", key);
    }
    QueueSchedule before = found.getOrDefault(Keys.idOf(key), QueueSchedule.NONE);
    found.put(
        Keys.idOf(key),
        job.map(each -> before.withJob(Keys.dueOf(key), each.entry().countedBytes()))
            .orElseGet(() -> before.withRetry(Keys.dueOf(key))));
  }

  /** Notes a record, if it points to a {@code DELAYED_ENTRY} key. */
  void noteRecord(KeyFamily family, byte[] key, byte[] value) {
    target(family, key, value).ifPresent(to -> pointers.subtract(group(to), hash(to, key)));
  }

  /** Returns the key of the record that must point to a job or retry. */
  private static Optional<byte[]> source(byte[] key, Optional<DelayedEntryRecord> job) {
    return job.isPresent()
        ? job.get().entry().identity().map(identity -> Keys.identity(identity, Keys.idOf(key)))
        : DelayedEntryKeys.retryOf(key).map(Keys::redelivery);
  }

  /** Returns the {@code DELAYED_ENTRY} key that a record points to. */
  private Optional<byte[]> target(KeyFamily family, byte[] key, byte[] value) {
    if (family == KeyFamily.IDENTITY) {
      return Optional.of(IdentityRecord.fromBytes(key, value))
          .filter(IdentityRecord::isDelayed)
          .map(place -> MessageIds.messageKey(key, place));
    }
    if (family != KeyFamily.REDELIVERY) {
      return Optional.empty();
    }
    Position position = Keys.positionOf(key);
    int id = position.destinationId();
    return Optional.of(RedeliveryRecord.fromBytes(key, value))
        .filter(state -> state.isWaiting() && entries.isLive(position))
        .map(state -> DelayedEntryKeys.retryDue(position, state.dueAtMillis()))
        .map(due -> DelayedEntryKeys.key(id, generation(id).orElseThrow(), due));
  }

  private Optional<Integer> generation(int queueId) {
    return destinations.counters(queueId).map(counters -> counters.schedule().generation());
  }

  private static long group(byte[] key) {
    return Fingerprints.hash(0, key);
  }

  private static long hash(byte[] key, byte[] source) {
    return Fingerprints.hash(group(key), source);
  }

  /** Compares the totals and the pointers, once all records were noted. */
  void run() {
    destinations.forEachCounters((id, counters) -> checkTotals(id, counters.schedule()));
    if (pointers.differ()) {
      forEach(KeyFamily.DELAYED_ENTRY, this::checkSource);
      forEach(KeyFamily.IDENTITY, (key, value) -> checkTarget(KeyFamily.IDENTITY, key, value));
      forEach(KeyFamily.REDELIVERY, (key, value) -> checkTarget(KeyFamily.REDELIVERY, key, value));
    }
  }

  private void checkTotals(int id, QueueSchedule recorded) {
    QueueSchedule stored = found.getOrDefault(id, QueueSchedule.NONE);
    if (recorded.jobs() != stored.jobs() || recorded.keys().bytes() != stored.keys().bytes()) {
      findings.add(
          "%s records %d delayed jobs (%d bytes) but contains %d (%d bytes)",
          destinationName(id),
          recorded.jobs(),
          recorded.keys().bytes(),
          stored.jobs(),
          stored.keys().bytes());
    }
    if (recorded.retries() != stored.retries()) {
      findings.add(
          "%s records %d waiting retries but contains %d",
          destinationName(id), recorded.retries(), stored.retries());
    }
  }

  private void forEach(KeyFamily family, BiConsumer<byte[], byte[]> check) {
    records.scan(
        Keys.family(family),
        (key, value) -> {
          if (KeyShapes.isWellFormed(key)) {
            check.accept(key, value);
          }
          return !findings.isFull();
        });
  }

  /** Another message may have taken the identity of a purged job, so only live keys count. */
  private void checkSource(byte[] key, byte[] value) {
    if (!pointers.differ(group(key))
        || !generation(Keys.idOf(key)).equals(Optional.of(DelayedEntryKeys.generationOf(key)))) {
      return;
    }
    Optional<DelayedEntryRecord> job = DelayedEntryRecord.jobOf(key, value);
    if (source(key, job).filter(from -> pointsElsewhere(from, key)).isPresent()) {
      findings.add(
          job.isPresent()
              ? "the identity index does not point back to %s"
              : "%s is scheduled, but the message does not wait for it",
          key);
    }
  }

  private boolean pointsElsewhere(byte[] from, byte[] key) {
    return records.isMissing(from)
        || records
            .find(from)
            .map(value -> target(KeyFamily.of(from).orElseThrow(), from, value))
            .filter(to -> to.isEmpty() || !Arrays.equals(to.get(), key))
            .isPresent();
  }

  private void checkTarget(KeyFamily family, byte[] from, byte[] value) {
    target(family, from, value)
        .filter(key -> pointers.differ(group(key)))
        .ifPresent(key -> {
          if (family == KeyFamily.IDENTITY) {
            checkReservation(from, key);
          } else if (records.isMissing(key)) {
            findings.add("%s is missing from the schedule, so the wait never ends", key);
          }
        });
  }

  private void checkReservation(byte[] identityKey, byte[] key) {
    Optional<byte[]> value = records.find(key);
    if (records.isMissing(key)) {
      findings.add("%s is in the identity index but its record is missing", key);
    } else if (value.isEmpty()) {
      if (!findings.isNamed(key)) {
        findings.add("%s is unreadable", key);
      }
    } else if (source(key, DelayedEntryRecord.jobOf(key, value.get()))
        .filter(own -> Arrays.equals(own, identityKey))
        .isEmpty()) {
      findings.add("%s points to %s, which does not have that identity", identityKey, key);
    }
  }
}
