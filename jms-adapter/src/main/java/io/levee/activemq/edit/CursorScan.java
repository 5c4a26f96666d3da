package io.levee.activemq.edit;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;

/**
 * Takes messages out of a cursor's memory. The cursor's own {@code remove(node)} turns its cache
 * off without telling the store where to continue, so that the cached messages would be paged in
 * again.
 */
final class CursorScan {

  private CursorScan() {}

  /**
   * Removes up to {@code limit} matching messages, and pages none in. The caller holds the cursor's
   * lock, and owns one reference to each result.
   */
  static Map<MessageId, MessageReference> take(
      PendingMessageCursor cursor, Predicate<MessageReference> wanted, int limit) {
    Map<MessageId, MessageReference> taken = new HashMap<>();
    if (limit == 0 || wouldPageIn(cursor)) {
      return taken;
    }
    try {
      cursor.reset();
      while (taken.size() < limit && !wouldPageIn(cursor) && cursor.hasNext()) {
        MessageReference message = cursor.next();
        if (wanted.test(message)) {
          cursor.remove();
          taken.put(message.getMessageId(), message);
        } else {
          message.decrementReferenceCount();
        }
      }
    } finally {
      cursor.release();
    }
    return taken;
  }

  /** Returns a message of a cursor that does not page, and leaves it there. */
  static Optional<Message> find(PendingMessageCursor cursor, MessageId id) {
    try {
      cursor.reset();
      while (cursor.hasNext()) {
        MessageReference message = cursor.next();
        message.decrementReferenceCount();
        if (message.getMessageId().equals(id)) {
          return Optional.of(message.getMessage());
        }
      }
      return Optional.empty();
    } finally {
      cursor.release();
    }
  }

  private static boolean wouldPageIn(PendingMessageCursor cursor) {
    return cursor instanceof AbstractStoreCursor && !cursor.hasMessagesBufferedToDeliver();
  }
}
