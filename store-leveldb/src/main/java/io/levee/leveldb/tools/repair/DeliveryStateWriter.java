package io.levee.leveldb.tools.repair;

import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.RedeliveryRecord;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.leveldb.tools.repair.context.TargetWriter;
import io.levee.store.Position;
import java.util.Optional;

/** Writes {@code REDELIVERY} records together with their retry keys and their totals. */
final class DeliveryStateWriter {

  private final SourceRecords source;
  private final TargetWriter target;

  DeliveryStateWriter(Rebuild rebuild) {
    this.source = rebuild.source();
    this.target = rebuild.target();
  }

  void put(DestinationState queue, Position position, RedeliveryRecord state) {
    target.put(Keys.redelivery(position), state::toBytes);
    queue.redelivered++;
    if (state.isWaiting()) {
      Due due = DelayedEntryKeys.retryDue(position, state.dueAtMillis());
      target.mark(DelayedEntryKeys.key(queue.id, queue.schedule.generation(), due));
      queue.schedule = queue.schedule.withRetry(due);
    }
  }

  /** Removes the state of a message, if one was flushed. */
  void remove(DestinationState queue, Position position) {
    Optional<RedeliveryRecord> state = copied(position);
    if (state.isEmpty()) {
      return;
    }
    target.delete(Keys.redelivery(position));
    queue.redelivered--;
    if (state.get().isWaiting()) {
      Due due = DelayedEntryKeys.retryDue(position, state.get().dueAtMillis());
      target.delete(DelayedEntryKeys.key(queue.id, queue.schedule.generation(), due));
      queue.schedule = queue.schedule.withoutRetry();
    }
  }

  /**
   * Takes the time of a retry from its key, if the message's own record is lost or may be older.
   * Where the two disagree the later time wins, so that no retry comes early.
   *
   * @param intact whether the key's seal holds
   */
  void restoreWait(DestinationState queue, byte[] retryKey, boolean intact) {
    Position position = DelayedEntryKeys.retryOf(retryKey).orElseThrow();
    long dueAtMillis = Keys.dueOf(retryKey).atMillis();
    RedeliveryRecord state = copied(position).orElse(RedeliveryRecord.NONE);
    if (state.dueAtMillis() < dueAtMillis
        && !isDisproved(retryKey, intact, Keys.redelivery(position))
        && target.contains(Keys.entry(position))) {
      queue.countsLost |= state.equals(RedeliveryRecord.NONE);
      remove(queue, position);
      put(queue, position, new RedeliveryRecord(state.count(), dueAtMillis, state.unfinished()));
      target.flush();
    }
  }

  /** Whether the message's own record overrules a key that is damaged or may have come back. */
  private boolean isDisproved(byte[] retryKey, boolean intact, byte[] stateKey) {
    return (!intact || source.isUncertain(retryKey))
        && !source.isUncertain(stateKey)
        && (!source.contains(stateKey)
            || source.find(stateKey, RedeliveryRecord::fromBytes).isPresent());
  }

  private Optional<RedeliveryRecord> copied(Position position) {
    return target.find(Keys.redelivery(position), RedeliveryRecord::fromBytes);
  }
}
