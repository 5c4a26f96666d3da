package io.levee.activemq.queue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.broker.region.cursors.FilePendingMessageCursor;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;

/**
 * Takes messages out of a cursor's memory. The cursor's own {@code remove(node)} turns its cache
 * off without telling the store where to continue, so that the cached messages would be paged in
 * again.
 */
public final class CursorScan {

  private CursorScan() {}

  /**
   * Removes up to {@code limit} matching messages, and pages none in. The caller holds the cursor's
   * lock, and owns one reference to each result.
   */
  public static Map<MessageId, MessageReference> take(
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

  /**
   * Returns the first matches, as many as exceed {@code bytes}, and leaves them in the cursor. The
   * caller holds the cursor's lock.
   */
  public static List<Message> find(
      PendingMessageCursor cursor, Predicate<Message> wanted, long bytes) {
    List<Message> found = new ArrayList<>();
    if (wouldPageIn(cursor)) {
      return found;
    }
    try {
      cursor.reset();
      int unread = cursor instanceof FilePendingMessageCursor ? cursor.size() : 0;
      long left = bytes;
      for (; left >= 0 && cursor.hasNext(); unread--) {
        MessageReference message = cursor.next();
        message.decrementReferenceCount();
        if (wanted.test(message.getMessage())) {
          found.add(message.getMessage());
          left -= message.getSize();
        }
      }
      if (left >= 0 && unread > 0) {
        throw new IllegalStateException(
            "Cannot read %d messages of the temporary store. See the broker's log."
                .formatted(unread));
      }
      return found;
    } finally {
      cursor.release();
    }
  }

  /**
   * Removes a result of {@link #find} from a VM or file cursor without a scan. If that succeeds,
   * the caller owns one reference to it.
   */
  static boolean remove(PendingMessageCursor cursor, Message message) {
    synchronized (cursor) { // a file cursor expires and spills without the queue's lock
      if (cursor instanceof FilePendingMessageCursor file
          && message.getMessageId().getPlistLocator() == null
          && message.getReferenceCount() <= 0
          && !file.getDiskList().isEmpty()) {
        // It has left the memory, and KahaDB's temporary store throws without a locator.
        return false;
      }
      int before = cursor.size();
      cursor.remove(message);
      if (cursor.size() == before) {
        return false;
      }
    }
    message.incrementReferenceCount();
    return true;
  }

  private static boolean wouldPageIn(PendingMessageCursor cursor) {
    return cursor instanceof AbstractStoreCursor && !cursor.hasMessagesBufferedToDeliver();
  }
}
