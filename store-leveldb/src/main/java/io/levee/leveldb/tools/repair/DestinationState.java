package io.levee.leveldb.tools.repair;

import io.levee.engine.KeyRange;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.QueueSchedule;
import io.levee.leveldb.key.ScheduleRecord;
import io.levee.leveldb.tools.repair.context.HeadRebuilder;
import io.levee.leveldb.tools.repair.context.LossCount;
import io.levee.leveldb.tools.repair.context.LossListing;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.store.Destination;
import io.levee.store.Destination.Kind;
import io.levee.store.DestinationOptions;
import io.levee.store.Position;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What survives of one destination, and what has been copied of it so far. */
final class DestinationState {

  /** The copied messages of a lane. */
  private static final class Lane {
    long lowest = Long.MAX_VALUE;
    long highest;
    long count;
    long doubtful;
    long bytes;
  }

  final int id;
  final LossCount losses = new LossCount();
  final LossCount jobs = new LossCount();
  final SubscriptionSet subscriptions;

  /** Null until it is found or chosen. */
  Destination name;

  /** Null until they are found or chosen. */
  DestinationOptions options;

  /** Whether name and options come from the destination's own record. */
  boolean declared;

  /** Whether the options are a default that nothing confirms. */
  boolean optionsGuessed;

  long createdAtMillis;
  Optional<Kind> provenKind = Optional.empty();
  int provenLanes = 1;
  boolean hasExpiringMessages;
  boolean retainedLost;
  long identities;
  long redelivered;
  boolean countsLost;

  /** The copied delayed jobs and retry keys, in the latest generation that any record shows. */
  QueueSchedule schedule;

  /** Whether any record shows that it has had delayed jobs or waiting retries. */
  boolean hadSchedule;

  private final Optional<CountersRecord> old;
  private final Map<Integer, Lane> lanes = new HashMap<>();
  private boolean countersCurrent;
  private long highestSequence;

  DestinationState(int id, SourceRecords source) {
    this.id = id;
    this.old = source.find(Keys.counters(id), CountersRecord::fromBytes);
    this.countersCurrent = old.isPresent() && !source.isUncertain(Keys.counters(id));
    this.subscriptions = new SubscriptionSet(id, source);
    old.ifPresent(counters -> provenLanes = counters.lanes().size());
    QueueSchedule was = old.orElse(CountersRecord.NONE).schedule();
    this.schedule = emptySchedule(was.generation());
    this.hadSchedule = !was.equals(QueueSchedule.NONE);
  }

  private static QueueSchedule emptySchedule(int generation) {
    return new QueueSchedule(generation, false, 0, ScheduleRecord.NONE);
  }

  /** Notes that a generation of delayed jobs was begun. Must precede all copying. */
  void sawGeneration(int generation) {
    hadSchedule = true;
    if (generation > schedule.generation()) {
      schedule = emptySchedule(generation);
      countersCurrent = false;
    }
  }

  /** The keys of the delayed jobs and retries that are not known to be purged. */
  KeyRange delayedKeys() {
    return KeyRange.closedOpen(
        DelayedEntryKeys.key(id, schedule.generation(), Due.FIRST),
        KeyShapes.ownedBy(KeyFamily.DELAYED_ENTRY, id).end());
  }

  /** The surviving counters, which may be outdated. */
  Optional<CountersRecord> oldCounters() {
    return old;
  }

  /** The counters, if no later write of them can be lost. */
  Optional<CountersRecord> currentCounters() {
    return countersCurrent ? old : Optional.empty();
  }

  /** Ids are never reused, so even outdated counters prove a removal. */
  boolean isRemoved() {
    return old.filter(CountersRecord::removed).isPresent();
  }

  /** A watermark only rises, so an outdated one hides no live message. */
  long oldLow(int lane) {
    return oldLane(lane).map(CountersRecord.Lane::low).orElse(1L);
  }

  /** Outdated counters lack the lanes that were added later. */
  private Optional<CountersRecord.Lane> oldLane(int lane) {
    return old.map(CountersRecord::lanes)
        .filter(all -> lane < all.size())
        .map(all -> all.get(lane));
  }

  /** Whether the counters prove that no message between a lane's watermark and tail was removed. */
  boolean isGapless(int lane) {
    return currentCounters()
        .map(counters -> counters.lanes().get(lane))
        .filter(was -> was.count() == was.tail() - was.low() + 1)
        .isPresent();
  }

  boolean isExpiryIndexed() {
    return declared
        && options.expiry() != DestinationOptions.Expiry.KEEP
        && name.kind() != Kind.DEAD_LETTER_CHANNEL;
  }

  /** Notes that a sequence number was assigned. */
  void sawSequence(long sequence) {
    highestSequence = Math.max(highestSequence, sequence);
    countersCurrent = countersCurrent && sequence <= old.orElseThrow().lastSequence();
  }

  /** Counts a copied message, or takes one back if {@code change} is -1. */
  void count(Position position, EntryRecord entry, int change, boolean doubtful) {
    Lane lane = lanes.computeIfAbsent(position.lane(), number -> new Lane());
    lane.lowest = Math.min(lane.lowest, position.sequence());
    lane.highest = Math.max(lane.highest, position.sequence());
    lane.count += change;
    lane.doubtful += doubtful ? change : 0;
    lane.bytes += change * entry.countedBytes();
    identities += entry.identity().isPresent() ? change : 0;
    hasExpiringMessages |= entry.expiresAtMillis() != 0;
    losses.add(change, doubtful);
    subscriptions.count(position.sequence(), entry.countedBytes(), change, doubtful);
  }

  /** Compares a lane's copied messages with its count, if that is current. */
  Optional<LossListing.Count> recordedAgainstSaved(int number) {
    Lane lane = lanes.getOrDefault(number, new Lane());
    return currentCounters()
        .map(counters -> counters.lanes().get(number).count())
        .map(recorded -> new LossListing.Count(recorded - lane.count, lane.doubtful));
  }

  long bytes() {
    return lanes.values().stream().mapToLong(lane -> lane.bytes).sum();
  }

  /**
   * The counters of the new store. Purged messages were not copied, so nothing is left to erase.
   */
  CountersRecord toCounters(boolean retained, boolean sweep) {
    CountersRecord was = old.orElse(CountersRecord.NONE);
    List<CountersRecord.Lane> rebuilt = new ArrayList<>();
    for (int number = 0; number < options.lanes(); number++) {
      Lane lane = lanes.getOrDefault(number, new Lane());
      long tail = Math.max(lane.highest, oldLane(number).map(CountersRecord.Lane::tail).orElse(0L));
      long low = lane.count == 0 ? tail + 1 : lane.lowest;
      rebuilt.add(new CountersRecord.Lane(low, tail, 0, lane.count, lane.bytes));
    }
    long skip = countersCurrent ? 0 : HeadRebuilder.LONG_SKIP;
    return new CountersRecord(
        false,
        retained,
        Math.max(was.lastSequence(), highestSequence) + skip,
        Math.max(was.addedCount(), losses.saved()),
        Math.max(was.addedBytes(), bytes()),
        redelivered,
        sweep ? rebuilt.get(0).low() : 0,
        rebuilt,
        schedule);
  }
}
