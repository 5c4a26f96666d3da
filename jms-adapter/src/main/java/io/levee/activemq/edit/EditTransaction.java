package io.levee.activemq.edit;

import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.limit.BrokerTransactions;
import io.levee.activemq.registry.BrokerStores;
import io.levee.leveldb.edit.Editor;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.LocalTransactionId;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.ProducerInfo;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.security.SecurityContext;
import org.apache.activemq.state.ProducerState;
import org.apache.activemq.util.IntrospectionSupport;

/**
 * A local transaction of the broker itself. Unlike a move through JMX, it commits the copy and the
 * removal of the original together. Closing it rolls it back unless it has ended.
 */
final class EditTransaction implements AutoCloseable {

  private static final ConnectionId OWNER = new ConnectionId("levee-edit");
  private static final AtomicLong NUMBERS = new AtomicLong();

  private final TransactionId id = new LocalTransactionId(OWNER, NUMBERS.incrementAndGet());
  private final ConnectionContext context = new ConnectionContext();
  private final ProducerBrokerExchange producer = new ProducerBrokerExchange();
  private final Broker broker;
  private final BrokerStores stores;
  private final Map<io.levee.store.Destination, Destination> targets = new HashMap<>();

  EditTransaction(Broker broker, BrokerStores stores) throws Exception {
    this.broker = broker;
    this.stores = stores;
    context.setBroker(broker);
    context.setSecurityContext(SecurityContext.BROKER_SECURITY_CONTEXT);
    context.setTransactions(new ConcurrentHashMap<>());
    context.setProducerFlowControl(false);
    context.getStopping().set(true); // so that a full store fails a send instead of blocking it
    // Exempts it from maxOpenTransactions. Older brokers have neither property.
    IntrospectionSupport.setProperty(context, "internalTransaction", true);
    producer.setConnectionContext(context);
    producer.setProducerState(new ProducerState(new ProducerInfo()));
    producer.setMutable(true);
    broker.beginTransaction(context, id);
  }

  void remove(Queue queue, Message message) throws IOException {
    message.setRegionDestination(queue);
    MessageAck ack = new MessageAck(message, MessageAck.STANDARD_ACK_TYPE, 1);
    ack.setDestination(queue.getActiveMQDestination());
    ack.setTransactionId(id);
    queue.acknowledge(context, null, ack, message);
  }

  /**
   * Sends a copy to the target itself. As in a stopped store, no virtual destination forwards it:
   * that could give other queues the message again, or return it to its source.
   *
   * @return false if the target will not store it
   */
  boolean resend(Message original, io.levee.store.Destination storeDestination) throws Exception {
    Destination target = targets.get(storeDestination);
    if (target == null) {
      target = open(storeDestination);
      targets.put(storeDestination, target);
    }
    Message copy = original.copy();
    copy.setDestination(target.getActiveMQDestination());
    copy.setOriginalDestination(null);
    forget(copy, target);
    copy.setOriginalDestination(original.getDestination());
    copy.setOriginalTransactionId(original.getTransactionId());
    copy.setTransactionId(id);
    copy.setMemoryUsage(null);
    copy.setRedeliveryCounter(0);
    copy.setBrokerInTime(System.currentTimeMillis());
    copy.getMessageId().setDataLocator(null);
    int before = stores.transactions().countSends(id);
    context.setTransaction(BrokerTransactions.get(broker, context, id));
    try {
      target.send(producer, copy);
    } finally {
      context.setTransaction(null);
    }
    return stores.transactions().countSends(id) > before;
  }

  /** A commit leaves out the copies for a target that is gone, so this one must fail instead. */
  private Destination open(io.levee.store.Destination storeDestination) throws Exception {
    broker.addDestination(context, BrokerEditor.name(storeDestination), false);
    DestinationStore store = stores.find(storeDestination).orElse(null);
    Destination target = BrokerEditor.region(broker, storeDestination);
    if (store == null || target == null) {
      throw new IOException("it was removed");
    }
    MessageStore messages = stores.gate().unguarded();
    Consumer<StoreTransaction> check =
        any -> {
          if (store.isRemoved() || !store.hasReaders(messages)) {
            throw new StoreException(
                StoreException.Code.UNKNOWN_DESTINATION,
                storeDestination + " or its last subscription was removed. Run the command again.");
          }
        };
    stores.transactions().perform(id, CommitDurability.SYNC, collected -> collected.join(check));
    return target;
  }

  /** A destination that has had the message before would drop it, now or as a dead letter. */
  private static void forget(Message copy, Destination target) {
    if (target instanceof Queue queue) {
      queue.getMessages().rollback(copy.getMessageId());
    } else if (target instanceof Topic topic) {
      topic
          .getDurableTopicSubs()
          .values()
          .forEach(subscription -> subscription.getPending().rollback(copy.getMessageId()));
    }
    if (target.getDeadLetterStrategy() != null) {
      target.getDeadLetterStrategy().rollback(copy);
    }
  }

  void commit(Editor.Client client) throws Exception {
    stores
        .transactions()
        .perform(id, CommitDurability.SYNC, collected -> collected.join(client::labelled));
    broker.commitTransaction(context, id, true);
  }

  @Override
  public void close() throws IOException {
    if (context.getTransactions().containsKey(id)) {
      try {
        broker.rollbackTransaction(context, id);
      } catch (Exception e) {
        throw new IOException("Cannot roll back the edit: " + e, e);
      }
    }
  }
}
