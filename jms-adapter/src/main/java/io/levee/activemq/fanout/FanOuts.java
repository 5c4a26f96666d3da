package io.levee.activemq.fanout;

import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.transaction.TransactionStoreAdapter;
import io.levee.store.CommitDurability;
import java.io.IOException;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.Message;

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
    return new FanOut(broker, new FanOutTransaction(store.transactions(), durability), whenFull);
  }
}
