package io.levee.leveldb.key;

import io.levee.engine.KeyRange;
import io.levee.store.DestinationOptions;
import io.levee.store.Position;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The keys of the family {@code DELAYED_ENTRY}. A delayed job is numbered like a body and has a
 * {@link DelayedEntryRecord}. The key that ends the wait of a retry has an empty value, and its
 * number encodes the message's lane and sequence.
 */
public final class DelayedEntryKeys {

  private static final int BYTES = 25;

  private static final long RETRY = 1L << 62;
  private static final int SEQUENCE_BITS = 56;

  private DelayedEntryKeys() {}

  /** Returns the key of a delayed job or a waiting retry. */
  public static byte[] key(int queueId, int generation, Due due) {
    return ByteBuffer.allocate(BYTES)
        .put((byte) KeyFamily.DELAYED_ENTRY.tag())
        .putInt(queueId)
        .putInt(generation)
        .putLong(due.atMillis())
        .putLong(due.number())
        .array();
  }

  /** Returns the keys of one generation from {@code first} on. */
  public static KeyRange from(int queueId, int generation, Due first) {
    return KeyRange.closed(key(queueId, generation, first), key(queueId, generation, Due.NEVER));
  }

  /** Returns the keys of the generations before {@code generation}, which is at least 1. */
  public static KeyRange purged(int queueId, int generation) {
    return KeyRange.closedOpen(key(queueId, 0, Due.FIRST), key(queueId, generation, Due.FIRST));
  }

  /** Whether {@link #retryOf} can read the key. The start of a scan can be any bytes. */
  static boolean isWellFormed(byte[] key) {
    if (key.length != BYTES) {
      return false;
    }
    long number = Keys.dueOf(key).number();
    return (number & RETRY) == 0
        || (Keys.idOf(key) > 0
            && (number ^ RETRY) >>> SEQUENCE_BITS < DestinationOptions.MAX_LANES
            && (number & ((1L << SEQUENCE_BITS) - 1)) > 0);
  }

  /** Returns the generation in a key. */
  public static int generationOf(byte[] key) {
    return ByteBuffer.wrap(key).getInt(5);
  }

  /** Returns the place in the schedule of a message that waits until {@code dueAtMillis}. */
  public static Due retryDue(Position position, long dueAtMillis) {
    return new Due(
        dueAtMillis, RETRY | ((long) position.lane() << SEQUENCE_BITS) | position.sequence());
  }

  /** Whether a place has the number of a job. That of a retry and {@link Due#NEVER} do not. */
  public static boolean isJob(Due due) {
    return (due.number() & RETRY) == 0;
  }

  /** Returns the message whose wait this key ends, or empty for the key of a delayed job. */
  public static Optional<Position> retryOf(byte[] key) {
    long number = Keys.dueOf(key).number();
    if ((number & RETRY) == 0) {
      return Optional.empty();
    }
    int lane = (int) ((number ^ RETRY) >>> SEQUENCE_BITS);
    return Optional.of(new Position(Keys.idOf(key), lane, number & ((1L << SEQUENCE_BITS) - 1)));
  }
}
