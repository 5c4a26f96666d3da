package io.levee.activemq.logtopic;

import jakarta.jms.ResourceAllocationException;
import java.io.IOException;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.Message;
import org.apache.activemq.transaction.Synchronization;
import org.apache.activemq.transaction.Transaction;

/**
 * Logs a topic from a custom destination factory, which a {@link LoggedTopic} cannot replace. A
 * filter cannot see whether the topic accepts a send, so it appends first.
 */
final class LoggedCustomTopic extends DestinationFilter {

  private final TopicReplays replays;
  private final Appender appender;

  LoggedCustomTopic(Destination topic, MessageLog log, ReplayingConsumers replaying) {
    super(topic);
    replays = new TopicReplays(topic, log, replaying);
    appender = new Appender(log, replays::wake, replaying::wakeAll);
  }

  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    ConnectionContext context = producer.getConnectionContext();
    if (!MessageLog.takes(message)) {
      super.send(producer, message);
      return;
    }
    requireMemory(context);
    StoreSpace.await(context, getName());
    if (message.isInTransaction()) {
      appendAtCommit(context.getTransaction(), message);
    } else {
      appender.append(context, message);
    }
    super.send(producer, message);
  }

  private void appendAtCommit(Transaction transaction, Message message) throws IOException {
    try {
      appender.appendAtCommit(transaction, message);
    } catch (IOException | RuntimeException e) {
      transaction.setRollbackOnly(e); // an asynchronous producer would commit without the message
      throw e;
    }
    transaction.addSynchronization(
        new Synchronization() {
          @Override
          public void afterCommit() {
            replays.wake();
          }
        });
  }

  /** Anticipates the topic's refusal, which would come after the append. */
  private void requireMemory(ConnectionContext context) throws ResourceAllocationException {
    if (getMemoryUsage().isFull()
        && isProducerFlowControl()
        && context.isProducerFlowControl()
        && !context.isNetworkConnection()
        && context.getBroker().getBrokerService().getSystemUsage().isSendFailIfNoSpace()) {
      throw new ResourceAllocationException(
          "Cannot send to %s: its memory limit is reached. Retry when its consumers have caught up."
              .formatted(getName()));
    }
  }

  @Override
  public void addSubscription(ConnectionContext context, Subscription subscription)
      throws Exception {
    if (!replays.add(context, subscription)) {
      super.addSubscription(context, subscription);
    }
  }

  @Override
  public void removeSubscription(
      ConnectionContext context, Subscription subscription, long lastDeliveredSequenceId)
      throws Exception {
    replays.remove(context, subscription);
    super.removeSubscription(context, subscription, lastDeliveredSequenceId);
  }

  @Override
  public boolean canGC() {
    return replays.isEmpty() && super.canGC();
  }
}
