package io.levee.activemq.lookahead;

import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.schema.JmsMessages;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.cursors.PendingList;
import org.apache.activemq.broker.region.cursors.PendingNode;
import org.apache.activemq.broker.region.cursors.QueueDispatchPendingList;

/** The messages that wait in a queue's memory for a consumer. Guarded by the dispatch lock. */
final class QueuePage extends QueueDispatchPendingList {

  private final BooleanSupplier sorts;
  private long additions;

  QueuePage(BooleanSupplier sorts) {
    this.sorts = sorts;
  }

  /** Differs after each change: without an addition, a removal changes the size. */
  long version() {
    return (additions << Integer.SIZE) | size();
  }

  @Override
  public PendingNode addMessageFirst(MessageReference message) {
    additions++;
    return super.addMessageFirst(message);
  }

  @Override
  public PendingNode addMessageLast(MessageReference message) {
    additions++;
    return super.addMessageLast(message);
  }

  @Override
  public void addAll(PendingList messages) {
    additions++;
    super.addAll(messages);
  }

  /**
   * Keeps the messages of closed consumers in the order of the store. ActiveMQ appends them, so if
   * a consumer closes with the first few of those, the next one gets them last.
   */
  @Override
  public void addForRedelivery(List<MessageReference> returned, boolean noConsumers) {
    additions++;
    if (returned.isEmpty() || !sorts.getAsBoolean()) {
      super.addForRedelivery(returned, noConsumers);
      return;
    }
    PendingList waiting = PrivateMembers.redeliveries(this);
    List<MessageReference> sorted =
        JmsMessages.inStoreOrder(Stream.concat(returned.stream(), waiting.values().stream()));
    waiting.clear();
    sorted.forEach(waiting::addMessageLast);
  }
}
