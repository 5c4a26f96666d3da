package io.levee.activemq.fanout;

import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.transaction.TransactionStoreAdapter;
import io.levee.store.CommitDurability;
import java.io.IOException;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.virtual.VirtualDestinationInterceptor;
import org.apache.activemq.broker.region.virtual.VirtualTopic;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.filter.DestinationFilter;

/** Begins the {@link FanOut}s of one broker. */
public final class FanOuts {

  /** The transactions of the store that is open now. */
  public interface Store {
    TransactionStoreAdapter transactions() throws IOException;
  }

  private final BrokerService broker;
  private final Store store;

  FanOuts(BrokerService broker, Store store) {
    this.broker = broker;
    this.store = store;
  }

  FanOut begin(Message message, FanOut.WhenFull whenFull) throws IOException {
    CommitDurability durability =
        DestinationStore.durability(message.isPersistent() && message.isResponseRequired());
    FanOutTransaction transaction =
        new FanOutTransaction(store.transactions(), durability, hasTransactedSend(message));
    return new FanOut(broker, transaction, whenFull);
  }

  private boolean hasTransactedSend(Message message) {
    ActiveMQDestination name = message.getDestination();
    return message.isPersistent()
        && name.isTopic()
        && Stream.ofNullable(broker.getDestinationInterceptors())
            .flatMap(Stream::of)
            .filter(VirtualDestinationInterceptor.class::isInstance)
            .map(each -> ((VirtualDestinationInterceptor) each).getVirtualDestinations())
            .filter(Objects::nonNull)
            .flatMap(Stream::of)
            .anyMatch(
                each ->
                    each instanceof VirtualTopic topic
                        && topic.isTransactedSend()
                        && DestinationFilter.parseFilter(topic.getVirtualDestination())
                            .matches(name));
  }
}
