package io.levee.activemq.queue;

import io.levee.activemq.host.CursorMembers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.cursors.PendingList;
import org.apache.activemq.broker.region.cursors.QueueDispatchPendingList;

/** The messages that wait in a queue's memory for a consumer. Guarded by the dispatch lock. */
final class QueuePage extends QueueDispatchPendingList {

  private final PagedMessages paged;

  QueuePage(PagedMessages paged) {
    this.paged = paged;
  }

  /**
   * Keeps the messages of closed consumers in the order of the queue. ActiveMQ appends them, so if
   * a consumer closes with the first few of those, the next one gets them last. Unloaded messages
   * go back to the store, and so all that wait must, or they would overtake those.
   */
  @Override
  public void addForRedelivery(List<MessageReference> returned, boolean noConsumers) {
    List<MessageReference> kept = new ArrayList<>(returned);
    if (kept.stream().anyMatch(each -> each instanceof QueueEntry entry && !entry.isLoaded())) {
      try {
        paged.locked(() -> {
          paged.giveBack(returned);
          paged.giveBackWaiting(true);
        });
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      kept.removeIf(MessageReference::isDropped);
    }
    insert(kept, CursorMembers.redeliveries(this), List.of());
  }

  /** Adds {@code messages} to {@code list} in the order of the queue. A list can only append. */
  static void insert(
      List<? extends MessageReference> messages,
      PendingList list,
      Collection<MessageReference> untouched) {
    if (messages.isEmpty()) {
      return;
    }
    List<MessageReference> all = new ArrayList<>(messages);
    list.values().stream().filter(each -> !untouched.contains(each)).forEach(all::add);
    all.forEach(list::remove);
    all.sort(Comparator.comparingLong(each -> each instanceof QueueEntry own ? own.number : 0));
    // A search pages stored messages in ahead of their turn. A send can end during the sort.
    record Stored(MessageReference message, long sequence) {}
    List<Stored> places =
        all.stream()
            .map(each -> new Stored(each, each instanceof QueueEntry own ? own.sequence() : 0))
            .toList();
    Iterator<Stored> sorted =
        places.stream()
            .filter(each -> each.sequence() > 0)
            .sorted(Comparator.comparingLong(Stored::sequence))
            .iterator();
    places.forEach(
        each -> list.addMessageLast((each.sequence() > 0 ? sorted.next() : each).message()));
  }
}
