package io.levee.leveldb.change;

import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.RedeliveryRecord;
import io.levee.store.Position;

/**
 * The delivery state of a message was set.
 *
 * @param state {@link RedeliveryRecord#NONE} deletes the record
 * @param first whether the message had no record before
 */
public record RedeliveryCounted(Position position, RedeliveryRecord state, boolean first)
    implements Change {

  @Override
  public void writeTo(WriteSet out) {
    byte[] key = Keys.redelivery(position);
    if (state.equals(RedeliveryRecord.NONE)) {
      out.delete(key);
    } else {
      out.put(key, state.toBytes(key));
    }
  }

  @Override
  public void applyTo(Image image) {
    int added = (state.equals(RedeliveryRecord.NONE) ? 0 : 1) - (first ? 0 : 1);
    if (added != 0) {
      image.change(position.destinationId()).countRedelivered(added);
    }
  }
}
