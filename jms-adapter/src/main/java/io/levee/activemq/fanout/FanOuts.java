package io.levee.activemq.fanout;

import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.limit.DestinationSettings;
import io.levee.activemq.transaction.TransactionStoreAdapter;
import io.levee.store.CommitDurability;
import java.io.IOException;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;

/** Begins the {@link FanOut}s of one broker. */
public final class FanOuts {

  /** The transactions of the store that is open now. */
  public interface Store {
    TransactionStoreAdapter transactions() throws IOException;
  }

  private final BrokerService broker;
  private final Store store;
  private final StalledQueues stalled = new StalledQueues();

  FanOuts(BrokerService broker, Store store) {
    this.broker = broker;
    this.store = store;
  }

  /** Begins an attempt of a send that arrived, or was due, at {@code sinceMillis}. */
  FanOut begin(Message message, FanOut.WhenFull whenFull, long sinceMillis) throws IOException {
    FanOutTransaction transaction =
        new FanOutTransaction(
            store.transactions(), durability(message), hasTransactedSend(message));
    return new FanOut(broker, transaction, whenFull, stalled, sinceMillis);
  }

  /** Begins an attempt that shares the transaction of earlier ones. */
  FanOut join(FanOutTransaction transaction, Message message, long sinceMillis) {
    transaction.require(durability(message));
    return new FanOut(broker, transaction, FanOut.WhenFull.SEND_ALONE, stalled, sinceMillis);
  }

  private static CommitDurability durability(Message message) {
    return DestinationStore.durability(message.isPersistent() && message.isResponseRequired());
  }

  private boolean hasTransactedSend(Message message) {
    ActiveMQDestination name = message.getDestination();
    return message.isPersistent()
        && name.isTopic()
        && DestinationSettings.virtualTopics(broker)
            .anyMatch(topic -> topic.isTransactedSend() && DestinationSettings.covers(topic, name));
  }
}
