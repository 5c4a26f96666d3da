package io.levee.conformance.differential;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.UUID;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.transaction.Synchronization;
import org.apache.activemq.transaction.Transaction;

/**
 * Corrects a fault of the reference broker, which keeps one dead letter for all copies of a message
 * and drops what is rejected in the dead-letter queue. Each dead letter gets a new id.
 */
final class SeparateDeadLetterFilter extends BrokerPluginSupport {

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
      sending.addSynchronization(
          new Synchronization() {
            @Override
            public void afterCommit() {
              sendCopy(context, message, null, cause);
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
