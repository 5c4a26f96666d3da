package io.levee.leveldb.housekeeping;

import io.levee.engine.Engine;
import io.levee.leveldb.change.UnfinishedContents;
import io.levee.leveldb.key.CountersRecord.Lane;
import io.levee.leveldb.key.DeadKeys.Live;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.QueueSchedule;
import io.levee.leveldb.key.ScheduleRecord;
import io.levee.leveldb.visible.Visible;
import io.levee.leveldb.visible.Visible.DestinationView;
import io.levee.leveldb.visible.VisibleCollections;
import io.levee.leveldb.visible.VisibleTopics;
import io.levee.store.Bytes;
import java.util.HashMap;
import java.util.Map;

/** Sums the store's counters, to tell how much of the disk no compaction can free. Thread-safe. */
public final class LiveData {

  /** Allows for the key, the record's fields and the index entries of a message or item. */
  private static final long RECORD_OVERHEAD_BYTES = 128;

  private final Engine engine;
  private final Visible visible;
  private final UnfinishedContents unfinished;

  public LiveData(Engine engine, Visible visible, UnfinishedContents unfinished) {
    this.engine = engine;
    this.visible = visible;
    this.unfinished = unfinished;
  }

  Live keys() {
    long messages = 0;
    long delayed = 0;
    for (DestinationView view : visible.destinations()) {
      messages += view.counters().count();
      delayed += view.counters().schedule().keys().count();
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
    return new Live(messages, items, delayed, compactedTopics);
  }

  /**
   * The expected size of all keys that are not deleted. Records without a counter are missing, such
   * as producers and the messages of prepared branches.
   */
  long bytes() {
    long bytes = unfinished.bytes() + purgedBytes();
    for (DestinationView view : visible.destinations()) {
      bytes += onDisk(view.counters().count(), view.counters().bytes());
      ScheduleRecord delayed = view.counters().schedule().keys();
      bytes += onDisk(delayed.count(), delayed.bytes());
    }
    for (VisibleCollections.View view : visible.collections().all()) {
      bytes += onDisk(view.record().count(), view.record().bytes());
    }
    for (VisibleTopics.View view : visible.topics().all()) {
      ScheduleRecord delayed = view.schedule().get();
      bytes += onDisk(view.record().count(), view.record().bytes());
      bytes += onDisk(delayed.count(), delayed.bytes());
    }
    return bytes;
  }

  private static long onDisk(long count, long bytes) {
    return bytes + count * RECORD_OVERHEAD_BYTES;
  }

  /** Estimates the size of purged or removed data that is not erased yet. */
  long purgedBytes() {
    long bytes = 0;
    for (int id : visible.collections().removed()) {
      bytes += engine.approximateSizeBytes(Keys.items(id, Bytes.EMPTY, Bytes.EMPTY));
    }
    for (DestinationView view : visible.waitingForErasing()) {
      QueueSchedule schedule = view.counters().schedule();
      if (schedule.erasing()) {
        bytes +=
            engine.approximateSizeBytes(DelayedEntryKeys.purged(view.id(), schedule.generation()));
      }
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
