package io.levee.leveldb.key;

import io.levee.store.topic.TopicMessage;
import java.util.List;

/**
 * A delayed message, which is appended to its log topic when it is due.
 *
 * <pre>
 *   message pack                          of one message, without a position
 * </pre>
 *
 * @param message the message
 */
public record DelayedRecord(TopicMessage message) {

  /** The stored form of a message under {@code key}. */
  public static byte[] toBytes(byte[] key, PackedMessages message) {
    return Seal.close(key, message.unplaced());
  }

  /** Reads the stored form. */
  public static DelayedRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, DelayedRecord::read);
  }

  private static DelayedRecord read(FieldReader in) {
    List<TopicMessage> messages = PackedMessages.messages(in.rest().toArray());
    if (messages.isEmpty()) {
      throw new IllegalArgumentException("the message pack is empty");
    }
    return new DelayedRecord(messages.get(0));
  }
}
