package io.levee.leveldb.archive.select;

import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.DestinationRecord;
import io.levee.store.Destination;
import io.levee.store.Position;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** How the counters of one destination id changed during a range. */
final class DestinationHistory {

  final Destination destination;
  final DestinationRecord record;

  private final CountersRecord first;

  /** Each purge's time, by the low watermark that it gave a lane. A purge deletes no key. */
  private final NavigableMap<Position, Long> purges = new TreeMap<>();

  private CountersRecord last;
  private long deletes;
  private boolean redelivered;
  private long purgedJobs;

  /** {@code first} is {@link CountersRecord#NONE} if it was declared during the range. */
  DestinationHistory(Destination destination, DestinationRecord record, CountersRecord first) {
    this.destination = destination;
    this.record = record;
    this.first = first;
    last = first;
    redelivered = first.redelivered() > 0;
  }

  /** Notes the delete of an entry. Returns false if that only erases a purged message. */
  boolean delete(Position position) {
    boolean live = position.sequence() >= low(last, position.lane());
    deletes += live ? 1 : 0;
    return live;
  }

  /** Ends a commit that wrote these counters. */
  void commit(CountersRecord now, long timeMillis) {
    if (last.count() + now.addedCount() - last.addedCount() - deletes > now.count()) {
      for (int lane = 0; lane < now.lanes().size(); lane++) {
        purges.putIfAbsent(new Position(record.id(), lane, low(now, lane)), timeMillis);
      }
    }
    if (now.schedule().generation() != last.schedule().generation()) {
      purgedJobs += last.schedule().jobs();
    }
    redelivered |= now.redelivered() > 0;
    deletes = 0;
    last = now;
  }

  /** A queue may have got more lanes during the range. */
  int lanes() {
    return Math.max(record.options().lanes(), last.lanes().size());
  }

  boolean arrivedInRange(Position position) {
    return position.sequence() > first.lastSequence();
  }

  /** Whether the entry was purged before the range, and only waited to be erased. */
  boolean wasPurgedBefore(Position position) {
    return position.sequence() < low(first, position.lane());
  }

  /** When a message was purged that was never deleted while it was live. */
  Optional<Long> purgedAt(Position position) {
    return Optional.ofNullable(purges.higherEntry(position))
        .filter(purge -> purge.getKey().lane() == position.lane())
        .map(Map.Entry::getValue);
  }

  boolean hadRedeliveries() {
    return redelivered;
  }

  /** How many delayed jobs a purge dropped before they reached the destination. */
  long purgedJobs() {
    return purgedJobs;
  }

  private static long low(CountersRecord counters, int lane) {
    return lane < counters.lanes().size() ? counters.lanes().get(lane).low() : 0;
  }
}
