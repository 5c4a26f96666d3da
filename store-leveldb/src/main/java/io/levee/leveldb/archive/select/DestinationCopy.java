package io.levee.leveldb.archive.select;

import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.DeadLetterRecord;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.DelayedEntryRecord;
import io.levee.leveldb.key.DestinationRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.QueueSchedule;
import io.levee.leveldb.key.RedeliveryRecord;
import io.levee.store.DestinationOptions;
import io.levee.store.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Copies the selected messages of one destination. They keep their positions, except that those of
 * a re-created destination are shifted to follow the earlier ones.
 */
final class DestinationCopy {

  private final SelectionCopy copy;
  private final int id;
  private final List<CountersRecord.Lane> lanes = new ArrayList<>();
  private long lastSequence;
  private long redelivered;
  private QueueSchedule schedule = QueueSchedule.NONE;

  DestinationCopy(SelectionCopy copy, int id) {
    this.copy = copy;
    this.id = id;
  }

  /** Writes the histories of one name, oldest first, as one destination. */
  void write(List<DestinationHistory> histories) {
    for (DestinationHistory history : histories) {
      long shift = lastSequence;
      copy.forEachEdited(
          DelayedEntryKeys.purged(history.record.id(), Integer.MAX_VALUE), this::addJob);
      for (int lane = 0; lane < history.lanes(); lane++) {
        if (lane == lanes.size()) {
          lanes.add(new CountersRecord.Lane(1, 0, 0, 0, 0));
        }
        copy.source.scan(
            Keys.entries(history.record.id(), lane, 1, Long.MAX_VALUE),
            (key, value) -> {
              copy.step();
              visit(history, key, value, shift);
              return true;
            });
      }
    }
    DestinationHistory newest = histories.getLast();
    byte[] name = Keys.destination(newest.destination);
    DestinationOptions options = newest.record.options().withLanes(lanes.size());
    copy.target.accept(
        name, new DestinationRecord(id, options, newest.record.createdAtMillis()).toBytes(name));
    CountersRecord totals =
        new CountersRecord(false, false, lastSequence, 0, 0, redelivered, 0, lanes, schedule);
    copy.target.accept(Keys.counters(id), totals.toBytes(Keys.counters(id)));
  }

  private void visit(DestinationHistory history, byte[] key, byte[] value, long shift) {
    Position from = Keys.positionOf(key);
    if (history.wasPurgedBefore(from)) {
      return;
    }
    Position to = new Position(id, from.lane(), from.sequence() + shift);
    EntryRecord entry = EntryRecord.fromBytes(key, value);
    if (copy.query.removed()) {
      Optional<Long> removedAt =
          copy.query.ofEdit()
              ? copy.edited
                  .removedAt(copy.source, key)
                  .filter(any -> !copy.edited.wasSettled(from.sequence()))
              : RemovalMarks.get(copy.source, key)
                  .or(() -> history.purgedAt(from))
                  .filter(any ->
                      !copy.edited.isFound() || copy.edited.removedAt(copy.source, key).isEmpty());
      removedAt.ifPresent(millis -> {
        RemovalMarks.put(copy.target, Keys.entry(to), millis);
        RemovalMarks.putSubscriptions(
            copy.target, Keys.entry(to), copy.edited.subscriptionsOf(from.sequence()));
        add(history, entry, from, to);
      });
    } else if (history.arrivedInRange(from) || copy.takesOlder(arrival(entry, from))) {
      add(history, entry, from, to);
    }
  }

  /** A base does not say when a message was moved, only when it was first stored. */
  private long arrival(EntryRecord entry, Position position) {
    return deadLetter(entry, position)
        .map(DeadLetterRecord::atMillis)
        .orElse(entry.storedAtMillis());
  }

  private Optional<DeadLetterRecord> deadLetter(EntryRecord entry, Position position) {
    byte[] key = deadLetterKey(entry, position);
    return entry.originId() == 0
        ? Optional.empty()
        : copy.source.get(key).map(value -> DeadLetterRecord.fromBytes(key, value));
  }

  private static byte[] deadLetterKey(EntryRecord entry, Position position) {
    return Keys.deadLetter(position.destinationId(), entry.originId(), position.sequence());
  }

  private void add(DestinationHistory history, EntryRecord entry, Position from, Position to) {
    copy.target.accept(Keys.entry(to), entry.toBytes(Keys.entry(to)));
    copy.needBody(entry);
    byte[] letterKey = deadLetterKey(entry, to);
    deadLetter(entry, from)
        .ifPresent(letter -> copy.target.accept(letterKey, letter.toBytes(letterKey)));
    if (history.hadRedeliveries()) {
      copyRedeliveries(Keys.redelivery(from), Keys.redelivery(to));
    }
    CountersRecord.Lane lane = lanes.get(to.lane());
    lanes.set(
        to.lane(),
        new CountersRecord.Lane(
            1, to.sequence(), 0, lane.count() + 1, lane.bytes() + entry.countedBytes()));
    lastSequence = Math.max(lastSequence, to.sequence());
  }

  private void addJob(byte[] from, byte[] value) {
    DelayedEntryRecord.jobOf(from, value)
        .ifPresent(job -> {
          byte[] to = DelayedEntryKeys.key(id, schedule.generation(), Keys.dueOf(from));
          copy.target.accept(to, job.toBytes(to));
          copy.needBody(job.entry());
          schedule = schedule.withJob(Keys.dueOf(from), job.entry().countedBytes());
        });
  }

  /** Only the count: a wait for a retry means nothing here. */
  private void copyRedeliveries(byte[] from, byte[] to) {
    int count =
        copy.source
            .get(from)
            .map(value -> RedeliveryRecord.fromBytes(from, value).count())
            .orElse(0);
    if (count > 0) {
      copy.target.accept(to, new RedeliveryRecord(count).toBytes(to));
      redelivered++;
    }
  }
}
