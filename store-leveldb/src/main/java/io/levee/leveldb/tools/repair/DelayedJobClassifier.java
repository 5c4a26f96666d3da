package io.levee.leveldb.tools.repair;

import io.levee.engine.KeyRange;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.DelayedEntryRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.IdentityRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.QueueSchedule;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which surviving jobs of a queue were still delayed. A job whose key is uncertain may have
 * been cancelled or added to its queue. Its identity, its body, the watermark and the totals can
 * each prove that.
 */
final class DelayedJobClassifier {

  /** What the records of one job and the watermark say. */
  private enum Evidence {
    LIVE,
    NONE,
    BELOW_WATERMARK,
    REMOVED
  }

  private final SourceRecords source;
  private final DestinationState queue;
  private final Optional<QueueSchedule> recorded;
  private final boolean current;
  private long live;
  private long doubtful;
  private long belowWatermark;
  private long bytes;

  /** The queue's messages must have been copied. */
  DelayedJobClassifier(SourceRecords source, DestinationState queue) {
    this.source = source;
    this.queue = queue;
    this.current = queue.currentCounters().isPresent();
    this.recorded =
        queue
            .oldCounters()
            .map(CountersRecord::schedule)
            .filter(schedule -> schedule.generation() == queue.schedule.generation());
    if (source.isUncertain(queue.delayedKeys())) {
      source.scan(
          queue.delayedKeys(),
          DelayedEntryRecord::jobOf,
          (key, job, stored) -> job.ifPresent(each -> count(key, each.entry())),
          key ->
              live += source.isUncertain(key) || DelayedEntryKeys.retryOf(key).isPresent() ? 0 : 1);
    }
  }

  /**
   * An intact key or reservation of a later generation proves a purge that the counters do not
   * show. In a damaged record, the generation itself may be the damage.
   */
  static void findGenerations(SourceRecords source, Map<Integer, DestinationState> queues) {
    boolean inDoubt = false;
    for (DestinationState queue : queues.values()) {
      boolean hasKeys = source.firstKey(queue.delayedKeys()).isPresent();
      queue.hadSchedule |= hasKeys;
      byte[] end = KeyShapes.ownedBy(KeyFamily.DELAYED_ENTRY, queue.id).end();
      Optional<byte[]> key = source.firstIntactKey(queue.delayedKeys());
      while (key.isPresent()) {
        int generation = DelayedEntryKeys.generationOf(key.get());
        queue.sawGeneration(generation);
        byte[] next = DelayedEntryKeys.key(queue.id, generation + 1, Due.FIRST);
        key = source.firstIntactKey(KeyRange.closedOpen(next, end));
      }
      inDoubt |=
          queue.currentCounters().isEmpty() && (hasKeys || source.isUncertain(queue.delayedKeys()));
    }
    if (inDoubt) {
      source.scan(
          Keys.family(KeyFamily.IDENTITY),
          IdentityRecord::fromBytes,
          (key, place, stored) -> {
            DestinationState queue = queues.get(Keys.destinationOfIdentity(key));
            if (queue != null && place.isDelayed()) {
              queue.sawGeneration(place.generation());
            }
          });
    }
  }

  /** Counters are deleted only when nothing else of a removed queue is left. */
  static boolean isErased(SourceRecords source, int queueId) {
    byte[] counters = Keys.counters(queueId);
    return !source.isUncertain(counters) && !source.contains(counters);
  }

  private void count(byte[] key, EntryRecord job) {
    Evidence evidence = evidence(key, job);
    live += evidence == Evidence.LIVE ? 1 : 0;
    doubtful += evidence == Evidence.NONE ? 1 : 0;
    belowWatermark += evidence == Evidence.BELOW_WATERMARK ? 1 : 0;
    bytes += evidence == Evidence.REMOVED ? 0 : job.countedBytes();
  }

  Liveness liveness(byte[] key, EntryRecord job) {
    return switch (evidence(key, job)) {
      case LIVE -> Liveness.LIVE;
      case NONE -> doubtfulIf(!current || live < recorded.orElseThrow().jobs());
      case BELOW_WATERMARK -> doubtfulIf(wereSkipped(recorded.orElseThrow()));
      case REMOVED -> Liveness.REMOVED;
    };
  }

  private static Liveness doubtfulIf(boolean mayBeLive) {
    return mayBeLive ? Liveness.DOUBTFUL : Liveness.REMOVED;
  }

  /**
   * A running store moves the watermark past the jobs that it cannot read, and still counts them.
   */
  private boolean wereSkipped(QueueSchedule schedule) {
    long all = live + doubtful + belowWatermark;
    KeyRange above = DelayedEntryKeys.from(queue.id, schedule.generation(), schedule.keys().from());
    return (all == schedule.jobs() && bytes == schedule.keys().bytes())
        || (current && all <= schedule.jobs() && !source.isUncertain(above));
  }

  private Evidence evidence(byte[] key, EntryRecord job) {
    boolean certain = !source.isUncertain(key);
    if (certain && current) {
      return Evidence.LIVE;
    }
    Optional<Boolean> reserved = isReserved(key, job);
    if (reserved.isPresent() || certain) {
      return reserved.orElse(true) ? Evidence.LIVE : Evidence.REMOVED;
    }
    if (isBodyDeleted(job) || isErased(source, queue.id)) {
      return Evidence.REMOVED;
    }
    return isBelowWatermark(Keys.dueOf(key)) ? Evidence.BELOW_WATERMARK : Evidence.NONE;
  }

  /** Returns whether the identity index points to the job, or empty if that is unknown. */
  private Optional<Boolean> isReserved(byte[] key, EntryRecord job) {
    IdentityRecord here = IdentityRecord.ofDelayed(queue.schedule.generation(), Keys.dueOf(key));
    return job.identity()
        .map(identity -> Keys.identity(identity, queue.id))
        .filter(index -> !source.isUncertain(index))
        .flatMap(index ->
            source.contains(index)
                ? source.find(index, IdentityRecord::fromBytes).map(here::equals)
                : Optional.of(false));
  }

  private boolean isBodyDeleted(EntryRecord job) {
    byte[] chunk = Keys.chunk(job.contentId(), 0);
    return job.chunkCount() > 0 && !source.isUncertain(chunk) && !source.contains(chunk);
  }

  /**
   * A new job can lower the watermark, even to a time long past if it is imported. So an outdated
   * watermark holds only for the jobs that are older than the one that it names.
   */
  private boolean isBelowWatermark(Due due) {
    return recorded
        .map(schedule -> schedule.keys().from())
        .filter(from -> due.compareTo(from) < 0)
        .filter(from -> current || (DelayedEntryKeys.isJob(from) && due.number() < from.number()))
        .isPresent();
  }
}
