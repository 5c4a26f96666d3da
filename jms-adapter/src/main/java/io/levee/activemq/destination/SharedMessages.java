package io.levee.activemq.destination;

import io.levee.store.Position;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;
import org.apache.activemq.command.Message;

/**
 * Gives durable subscriptions one copy of each message that they page in, as they get from the
 * cache. The broker counts a copy once, however many subscriptions hold it. Thread-safe.
 */
final class SharedMessages {

  // A message's id holds its position, so an entry lasts as long as its message.
  private final Map<Position, WeakReference<Message>> copies = new WeakHashMap<>();

  /** Whether the broker already counts a copy of the message. */
  synchronized boolean isHeld(Position position) {
    Message copy = copy(position);
    return copy != null && copy.getReferenceCount() > 0;
  }

  private Message copy(Position position) {
    WeakReference<Message> known = copies.get(position);
    return known == null ? null : known.get();
  }

  /** Returns an equal copy that another subscription has paged in, or else {@code read}. */
  synchronized Message share(Message read) {
    Position position = (Position) read.getMessageId().getEntryLocator();
    Message copy = copy(position);
    if (copy != null
        && copy.getRedeliveryCounter() == read.getRedeliveryCounter()
        && copy.getMessageId().getBrokerSequenceId() == read.getMessageId().getBrokerSequenceId()) {
      return copy;
    }
    copies.remove(position); // or the entry would keep the key of the former copy
    copies.put(position, new WeakReference<>(read));
    return read;
  }
}
