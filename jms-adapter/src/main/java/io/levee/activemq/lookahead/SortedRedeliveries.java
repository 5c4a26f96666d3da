package io.levee.activemq.lookahead;

import io.levee.activemq.reflect.PrivateMembers;
import io.levee.store.Position;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.cursors.PendingList;
import org.apache.activemq.broker.region.cursors.QueueDispatchPendingList;

/**
 * A queue's page, which keeps the messages of closed consumers in the order of the store. ActiveMQ
 * appends them, so if a consumer closes with the first few of those, the next one gets them last.
 */
final class SortedRedeliveries extends QueueDispatchPendingList {

  private final BooleanSupplier enabled;

  SortedRedeliveries(BooleanSupplier enabled) {
    this.enabled = enabled;
  }

  @Override
  public void addForRedelivery(List<MessageReference> returned, boolean noConsumers) {
    if (returned.isEmpty() || !enabled.getAsBoolean()) {
      super.addForRedelivery(returned, noConsumers);
      return;
    }
    PendingList waiting = PrivateMembers.redeliveries(this);
    Map<Long, List<MessageReference>> sorted =
        Stream.concat(returned.stream(), waiting.values().stream())
            .collect(
                Collectors.groupingBy(
                    SortedRedeliveries::sequence, TreeMap::new, Collectors.toList()));
    waiting.clear();
    sorted.values().forEach(same -> same.forEach(waiting::addMessageLast));
  }

  /** Messages that are not stored come last. */
  private static long sequence(MessageReference message) {
    return message.getMessage().getMessageId().getEntryLocator() instanceof Position at
        ? at.sequence()
        : Long.MAX_VALUE;
  }
}
