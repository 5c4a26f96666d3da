package io.levee.conformance.differential;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.transaction.xa.XAResource;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.transaction.Synchronization;
import org.apache.activemq.transaction.Transaction;

/**
 * Corrects a fault of the reference broker, which keeps one dead letter for all copies of a message
 * and drops what is rejected in the dead-letter queue. Each dead letter gets a new id.
 */
final class SeparateDeadLetterFilter extends BrokerPluginSupport {

  /** A message that has arrived expired in a transaction. */
  private record Late(ActiveMQDestination source, Message message, Throwable cause) {}

  /** Those of prepared branches. Static, because a branch outlives its broker. */
  private static final Map<TransactionId, List<Late>> LATE = new ConcurrentHashMap<>();

  private final Map<TransactionId, List<Late>> unprepared = new ConcurrentHashMap<>();

  @Override
  public int prepareTransaction(ConnectionContext context, TransactionId id) throws Exception {
    int vote = super.prepareTransaction(context, id);
    List<Late> late = unprepared.remove(id);
    if (late != null && vote == XAResource.XA_OK) {
      LATE.put(id, late);
    }
    return vote;
  }

  /** A recovered branch has lost its synchronizations. */
  @Override
  public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    super.commitTransaction(context, id, onePhase);
    for (Late late : Objects.requireNonNullElse(LATE.remove(id), List.<Late>of())) {
      Destination source = getBrokerService().getDestination(late.source());
      late.message().setRegionDestination(ScenarioBroker.unwrap(source));
      sendCopy(context, late.message(), null, late.cause());
    }
  }

  @Override
  public boolean sendToDeadLetterQueue(
      ConnectionContext context, MessageReference message, Subscription consumer, Throwable cause) {
    Destination source = (Destination) message.getRegionDestination();
    if (source instanceof Queue && message.isDropped()) { // purged or expired already
      return false;
    }
    if (source instanceof Topic topic && consumer == null && hasOtherCopies(topic, message)) {
      return false;
    }
    Transaction sending = context.getTransaction();
    if (consumer == null
        && message instanceof Message
        && sending != null
        && sending.getState() < Transaction.PREPARED_STATE) { // it has arrived expired
      Late late = new Late(source.getActiveMQDestination(), message.getMessage(), cause);
      TransactionId id = sending.getTransactionId();
      unprepared.computeIfAbsent(id, _ -> new CopyOnWriteArrayList<>()).add(late);
      sending.addSynchronization(
          new Synchronization() {
            @Override
            public void afterCommit() {
              unprepared.remove(id);
              LATE.remove(id);
              sendCopy(context, message, null, cause);
            }

            @Override
            public void afterRollback() {
              unprepared.remove(id);
              LATE.remove(id);
            }
          });
      return false;
    }
    if (!(source instanceof Queue || consumer instanceof DurableTopicSubscription)) {
      return super.sendToDeadLetterQueue(context, message, consumer, cause);
    }
    return sendCopy(context, message, consumer, cause);
  }

  private boolean sendCopy(
      ConnectionContext context, MessageReference message, Subscription consumer, Throwable cause) {
    Destination source = (Destination) message.getRegionDestination();
    Message copy = message.getMessage().copy();
    copy.setRegionDestination(source);
    copy.setMessageId(new MessageId("ID:" + UUID.randomUUID() + ":1:1", 1));
    if (!copy.isExpired()
        && copy.getOriginalDestination() != null
        && copy.getDestination()
            .equals(source.getDeadLetterStrategy().getDeadLetterQueueFor(copy, consumer))) {
      copy.setDestination(copy.getOriginalDestination());
    }
    return super.sendToDeadLetterQueue(context, copy, consumer, cause);
  }

  /** Those in the queues of a virtual topic, or in subscriptions, expire on their own. */
  private static boolean hasOtherCopies(Topic topic, MessageReference message) {
    try {
      return topic.getDurableTopicSubs().isEmpty()
          ? topic.getName().startsWith("VirtualTopic.")
          : topic.loadMessage(message.getMessageId()) != null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
