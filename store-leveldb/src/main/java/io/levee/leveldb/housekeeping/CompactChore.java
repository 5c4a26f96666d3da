package io.levee.leveldb.housekeeping;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.housekeeping.DeadSpace.Stretch;
import io.levee.leveldb.housekeeping.Housekeeper.Stop;
import io.levee.leveldb.key.CountersRecord.Lane;
import io.levee.leveldb.key.DeadKeys.Live;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.visible.Visible;
import io.levee.leveldb.visible.Visible.DestinationView;
import io.levee.leveldb.visible.VisibleCollections;
import io.levee.leveldb.visible.VisibleTopics;
import io.levee.store.Bytes;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Gives back the disk space of ranges in which enough was deleted, in a tenth of the time, or ten
 * seconds after the last: a compaction takes the disk and a processor from those who send and take,
 * and no reader waits for it, for readers know where to begin.
 */
public final class CompactChore implements Housekeeper.Chore {

  private static final int REST_TIMES_WORK = 9;

  /** The other upkeep has its turn between slices. */
  private static final long MAX_WORK_NANOS = 5_000_000_000L;

  /** A long compaction is no reason to let the disk fill up after it. */
  private static final long MAX_REST_NANOS = 10_000_000_000L;

  private final Engine engine;
  private final Visible visible;
  private final DeadSpace deadSpace;
  private final RangeSlices slices;
  private final Queue<Stretch> due = new ConcurrentLinkedQueue<>();
  private volatile boolean lookedAtEarlierSessions;
  private long workedNanos;
  private long workedUntil = System.nanoTime();

  public CompactChore(Engine engine, Visible visible, DeadSpace deadSpace) {
    this.engine = engine;
    this.visible = visible;
    this.deadSpace = deadSpace;
    this.slices = new RangeSlices(engine);
  }

  @Override
  public void run(Stop stopping) {
    long restNanos = Math.min(MAX_REST_NANOS, REST_TIMES_WORK * workedNanos);
    if (System.nanoTime() - workedUntil < restNanos) {
      return;
    }
    long begin = System.nanoTime();
    try {
      compactWhatIsDue(stopping);
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.DISK_FULL) { // of which each refused commit tells
        throw e;
      }
    }
    workedUntil = System.nanoTime();
    workedNanos = workedUntil - begin;
  }

  private void compactWhatIsDue(Stop stopping) {
    if (due.isEmpty()) { // or it would grow where more comes due than there is time for
      deadSpace.takeDue(live()).forEach(this::addSlices);
    }
    if (!lookedAtEarlierSessions) {
      lookedAtEarlierSessions = true;
      OversizedRanges.find(engine, visible).forEach(this::addSlices);
    }
    long enough = System.nanoTime() + MAX_WORK_NANOS;
    while (!due.isEmpty() && !stopping.isAsked() && System.nanoTime() < enough) {
      engine.compact(due.element().range());
      due.remove(); // not before: a full disk refuses it
    }
  }

  private Live live() {
    long messages = 0;
    for (DestinationView view : visible.destinations()) {
      messages += view.counters().count();
    }
    long items = 0;
    for (VisibleCollections.View view : visible.collections().all()) {
      items += view.record().count();
    }
    Map<Integer, Long> compactedTopics = new HashMap<>();
    for (VisibleTopics.View view : visible.topics().all()) {
      if (view.record().isCompacted()) {
        compactedTopics.put(view.id(), view.record().count());
      }
    }
    return new Live(messages, items, compactedTopics);
  }

  private void addSlices(Stretch stretch) {
    slices.of(stretch.range()).forEach(slice -> due.add(new Stretch(slice, stretch.deadShare())));
  }

  /**
   * About how many bytes on disk are dead, whether their turn has come or not. For any thread. What
   * died in earlier sessions is looked for until the first round has done so.
   */
  public long deadBytes() {
    long noted = purgedBytes() + deadBytes(due) + deadBytes(deadSpace.notDue(live()));
    return lookedAtEarlierSessions
        ? noted
        : Math.max(noted, deadBytes(OversizedRanges.find(engine, visible)));
  }

  private long deadBytes(Collection<Stretch> stretches) {
    return stretches.stream().mapToLong(stretch -> stretch.deadBytes(engine)).sum();
  }

  /** What was purged or removed and is not erased yet: no key of it was noted as dead. */
  private long purgedBytes() {
    long bytes = 0;
    for (int id : visible.collections().removed()) {
      bytes += engine.approximateSizeBytes(Keys.items(id, Bytes.EMPTY, Bytes.EMPTY));
    }
    for (DestinationView view : visible.waitingForErasing()) {
      for (int number = 0; number < view.counters().lanes().size(); number++) {
        Lane lane = view.counters().lanes().get(number);
        if (lane.eraseFrom() != 0 && lane.eraseFrom() < lane.low()) {
          bytes +=
              engine.approximateSizeBytes(
                  Keys.entries(view.id(), number, lane.eraseFrom(), lane.low() - 1));
        }
      }
    }
    return bytes;
  }
}
