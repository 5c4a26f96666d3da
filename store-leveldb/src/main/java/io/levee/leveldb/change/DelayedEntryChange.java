package io.levee.leveldb.change;

import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.DelayedEntryRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.IdentityRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Marker;
import io.levee.leveldb.key.QueueSchedule;
import io.levee.store.MessageIdentity;

/** The changes to a queue's delayed jobs and waiting retries. */
public sealed interface DelayedEntryChange extends Change {

  @Override
  default void applyTo(Image image) {}

  /** A job was delayed, and its identity reserved. */
  record JobAdded(int queueId, int generation, Due due, DelayedEntryRecord job)
      implements DelayedEntryChange {
    @Override
    public void writeTo(WriteSet out) {
      byte[] key = DelayedEntryKeys.key(queueId, generation, due);
      out.put(key, job.toBytes(key));
      job.entry()
          .identity()
          .map(identity -> Keys.identity(identity, queueId))
          .ifPresent(
              name -> out.put(name, IdentityRecord.ofDelayed(generation, due).toBytes(name)));
    }

    @Override
    public void applyTo(Image image) {
      image.usedContentId(due.number());
    }
  }

  /** A message of the queue waits for a retry. */
  record RetryAdded(int queueId, int generation, Due due) implements DelayedEntryChange {
    @Override
    public void writeTo(WriteSet out) {
      byte[] key = DelayedEntryKeys.key(queueId, generation, due);
      out.put(key, Marker.toBytes(key));
    }
  }

  /** The key of a job or a retry is gone. */
  record KeyRemoved(int queueId, int generation, Due due) implements DelayedEntryChange {
    @Override
    public void writeTo(WriteSet out) {
      out.delete(DelayedEntryKeys.key(queueId, generation, due));
    }
  }

  /**
   * A job was cancelled or purged, so its body goes too.
   *
   * @param ownsIdentity false if another message has taken the identity since a purge
   */
  record JobDropped(int queueId, EntryRecord entry, boolean ownsIdentity)
      implements DelayedEntryChange {
    @Override
    public void writeTo(WriteSet out) {
      EntryKeys.deleteChunks(entry, out);
      if (ownsIdentity) {
        entry.identity().ifPresent(identity -> out.delete(Keys.identity(identity, queueId)));
      }
    }
  }

  /** A job has moved to another queue, so its identity is free in this one. */
  record IdentityReleased(int queueId, MessageIdentity identity) implements DelayedEntryChange {
    @Override
    public void writeTo(WriteSet out) {
      out.delete(Keys.identity(identity, queueId));
    }
  }

  /** The totals have changed. They are written with the queue's counters. */
  record ScheduleSet(int queueId, QueueSchedule schedule) implements DelayedEntryChange {
    @Override
    public void writeTo(WriteSet out) {}

    @Override
    public void applyTo(Image image) {
      image.setSchedule(queueId, schedule);
    }
  }
}
