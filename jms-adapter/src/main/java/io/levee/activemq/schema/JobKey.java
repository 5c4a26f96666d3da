package io.levee.activemq.schema;

import io.levee.store.Bytes;
import io.levee.store.ItemRequest;
import io.levee.store.StoreTransaction;
import java.nio.ByteBuffer;

/**
 * When a job is due, and its number, which no other job of the scheduler has: those that are due at
 * the same time are fired in the order in which they were scheduled.
 *
 * <pre>
 *   D due-at u64, number u64        the job
 *   I id, 0, number u64             due-at u64
 *   S number u64                    due-at u64, and the destinations u32 that a job which is
 *                                   being fired was stored in so far
 *   N                               how often jobs were renumbered
 * </pre>
 */
public record JobKey(long dueAtMillis, long number) {

  /** The key of the count that numbers start from. */
  public static final Bytes NUMBERING = Bytes.utf8("N");

  /** The keys of all jobs that are being fired, or were when the broker died. */
  public static final ItemRequest ALL_STORED = ItemRequest.startingWith(Bytes.utf8("S"), 1000);

  /** The key of the job itself. */
  public Bytes job() {
    return due(dueAtMillis, number);
  }

  public static JobKey ofJob(Bytes key) {
    ByteBuffer buffer = key.asBuffer();
    return new JobKey(buffer.getLong(1), buffer.getLong(9));
  }

  /** The key that finds the job by its id. */
  public Bytes byId(String id) {
    Bytes prefix = idPrefix(id);
    ByteBuffer key = ByteBuffer.allocate(prefix.size() + Long.BYTES).put(prefix.asBuffer());
    return Bytes.wrap(key.putLong(number).array());
  }

  public static Bytes idPrefix(String id) {
    return Bytes.utf8("I" + id + "\0");
  }

  /** The number in a key that finds a job by its id. */
  public static long numberOf(Bytes byId) {
    return byId.asBuffer().getLong(byId.size() - Long.BYTES);
  }

  /** The key of where the job was stored so far. */
  public Bytes stored() {
    return Bytes.wrap(ByteBuffer.allocate(9).put((byte) 'S').putLong(number).array());
  }

  /** Deletes all keys of the job that has this key and {@code id}. */
  public void delete(StoreTransaction transaction, String collection, String id) {
    transaction.delete(collection, job());
    transaction.delete(collection, byId(id));
    transaction.delete(collection, stored());
  }

  /** The jobs that are due from one time to another, both inclusive. */
  public static ItemRequest dueBetween(long fromMillis, long throughMillis, int limit) {
    Bytes until = throughMillis == Long.MAX_VALUE ? Bytes.utf8("E") : due(throughMillis + 1, 0);
    return ItemRequest.between(due(Math.max(0, fromMillis), 0), until, limit);
  }

  private static Bytes due(long dueAtMillis, long number) {
    ByteBuffer key = ByteBuffer.allocate(17).put((byte) 'D');
    return Bytes.wrap(key.putLong(dueAtMillis).putLong(number).array());
  }
}
