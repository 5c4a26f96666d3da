package io.levee.activemq.edit;

import io.levee.activemq.registry.BrokerStores;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.LocalTransactionId;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.ProducerInfo;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.security.SecurityContext;
import org.apache.activemq.state.ProducerState;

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
  private int sends;

  EditTransaction(Broker broker, BrokerStores stores) throws Exception {
    this.broker = broker;
    this.stores = stores;
    context.setBroker(broker);
    context.setSecurityContext(SecurityContext.BROKER_SECURITY_CONTEXT);
    context.setTransactions(new ConcurrentHashMap<>());
    context.setProducerFlowControl(false);
    context.getStopping().set(true); // so that a full store fails a send instead of blocking it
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
   * Sends a copy through the broker's plug-ins and virtual destinations.
   *
   * @return false if no destination will store it
   */
  boolean resend(Message original, ActiveMQDestination target) throws Exception {
    Message copy = original.copy();
    copy.setOriginalDestination(original.getDestination());
    copy.setOriginalTransactionId(original.getTransactionId());
    copy.setDestination(target);
    copy.setTransactionId(id);
    copy.setMemoryUsage(null);
    copy.setRedeliveryCounter(0);
    copy.getMessageId().setDataLocator(null);
    broker.send(producer, copy);
    List<io.levee.store.Destination> sent = stores.transactions().sentIn(id, sends);
    sends += sent.size();
    for (io.levee.store.Destination place : sent) {
      forget(original, BrokerEditor.region(broker, place));
    }
    return !sent.isEmpty();
  }

  /** A destination that has had the message before would drop it, now or as a dead letter. */
  private static void forget(Message message, Destination destination) {
    if (destination instanceof Queue queue) {
      queue.getMessages().rollback(message.getMessageId());
    } else if (destination instanceof Topic topic) {
      topic
          .getDurableTopicSubs()
          .values()
          .forEach(subscription -> subscription.getPending().rollback(message.getMessageId()));
    }
    if (destination != null && destination.getDeadLetterStrategy() != null) {
      destination.getDeadLetterStrategy().rollback(message);
    }
  }

  void commit() throws Exception {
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
