package io.levee.perf.peer;

import java.nio.ByteBuffer;

/**
 * An ordered map used as a minimal message store. One thread commits one message for each producer
 * at a time, without planning, checksums or notifications.
 *
 * <p>A message has three keys, as in Levee: the message, its identity, and its producer's sequence.
 */
final class GroupedKeys implements StorePeer {

  private static final int ENTRY_KEY_BYTES = 14;
  private static final int IDENTITY_KEY_BYTES = 29;
  private static final int PRODUCER_KEY_BYTES = 17;
  private static final int SMALL_VALUE_BYTES = 20;

  private final KeyValueStore keys;
  private final Payload payload;
  private final byte[] small = new byte[SMALL_VALUE_BYTES];
  private int group = 1;
  private long sent;

  GroupedKeys(KeyValueStore keys, Payload payload) {
    this.keys = keys;
    this.payload = payload;
  }

  /** One thread writes for all. */
  @Override
  public int threads(int producers) {
    group = producers;
    return 1;
  }

  @Override
  public Producer producer(int number) {
    return this::writeGroup;
  }

  private int writeGroup() throws Exception {
    for (int producer = 0; producer < group; producer++) {
      sent++;
      keys.put(key('e', ENTRY_KEY_BYTES, 0, sent), payload.marshalled(sent));
      keys.put(key('i', IDENTITY_KEY_BYTES, producer, sent), small);
      keys.put(key('p', PRODUCER_KEY_BYTES, 0, producer), small);
    }
    keys.commit();
    return group;
  }

  /** A key that sorts by its family, then by the numbers. */
  private static byte[] key(char family, int size, int owner, long number) {
    return ByteBuffer.allocate(size)
        .put(0, (byte) family)
        .putInt(1, owner)
        .putLong(size - Long.BYTES, number)
        .array();
  }

  @Override
  public void close() {
    keys.close();
  }
}
