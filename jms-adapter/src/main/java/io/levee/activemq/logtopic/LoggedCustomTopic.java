package io.levee.activemq.logtopic;

import io.levee.activemq.limit.BrokerTransactions;
import jakarta.jms.ResourceAllocationException;
import java.io.IOException;
import java.util.ArrayList;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.TopicRegion;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.transaction.Transaction;
import org.apache.activemq.usage.StoreUsage;
import org.apache.activemq.usage.SystemUsage;
import org.apache.activemq.util.SubscriptionKey;

/**
 * Logs a topic from a custom destination factory, which a {@link LoggedTopic} cannot replace. A
 * filter cannot see whether the topic accepts a send, so it appends first.
 */
final class LoggedCustomTopic extends DestinationFilter {

  private static final long LOOK_AGAIN_MILLIS = 1_000;

  private final TopicReplays replays;
  private final Appender appender;

  LoggedCustomTopic(Destination topic, StoredTopicLog log, ReplayingConsumers replaying) {
    super(topic);
    replays = new TopicReplays(topic, log, replaying);
    appender = new Appender(log, replays::wake, replaying::wakeAll);
  }

  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    ConnectionContext context = producer.getConnectionContext();
    if (!StoredTopicLog.takes(message)) {
      super.send(producer, message);
      return;
    }
    requireMemory(context);
    awaitStoreSpace(context);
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
    BrokerTransactions.afterCommit(transaction, replays::wake);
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

  /**
   * Returns when the store has room; senders are refused where the broker is configured so. The
   * broker looks at the store's limit for queues and durable subscriptions only, and does there
   * what its {@code systemUsage} says; this does the same.
   */
  private void awaitStoreSpace(ConnectionContext context)
      throws IOException, InterruptedException, ResourceAllocationException {
    SystemUsage usage = context.getBroker().getBrokerService().getSystemUsage();
    StoreUsage store = usage.getStoreUsage();
    if (!store.isFull()) {
      return;
    }
    boolean mayRefuse = !context.isNetworkConnection();
    if (mayRefuse && usage.isSendFailIfNoSpace()) {
      throw storeIsFull();
    }
    long timeout = mayRefuse ? usage.getSendFailIfNoSpaceAfterTimeout() : 0;
    if (timeout == 0) {
      awaitOpenly(context, store);
    } else if (!store.waitForSpace(timeout)) {
      throw storeIsFull();
    }
  }

  private static void awaitOpenly(ConnectionContext context, StoreUsage store)
      throws IOException, InterruptedException {
    while (!store.waitForSpace(LOOK_AGAIN_MILLIS)) {
      if (context.getStopping().get()) {
        throw new IOException("The connection closed while a send was blocked by the store limit.");
      }
    }
  }

  private ResourceAllocationException storeIsFull() {
    return new ResourceAllocationException(
        "Persistent store is Full: cannot append to log topic " + getName());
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

  /**
   * Adds a consumer through {@code next}. If its topic or selector has changed, this removes the
   * old subscription from such topics, because ActiveMQ skips topics behind a destination filter.
   */
  @SuppressWarnings("ReferenceEquality") // a replaced subscription is another object
  static Subscription addDurableConsumer(Broker next, ConnectionContext context, ConsumerInfo info)
      throws Exception {
    SubscriptionKey key = new SubscriptionKey(context.getClientId(), info.getSubscriptionName());
    RegionBroker regions = (RegionBroker) next.getAdaptor(RegionBroker.class);
    DurableTopicSubscription before =
        ((TopicRegion) regions.getTopicRegion()).getDurableSubscription(key);
    ActiveMQDestination left = before == null ? null : before.getConsumerInfo().getDestination();
    Subscription now = next.addConsumer(context, info);
    if (before == null || now == before) {
      return now;
    }
    for (Destination topic : next.getDestinations(left)) {
      if (topic instanceof DestinationFilter hidden
          && hidden.getAdaptor(LoggedCustomTopic.class) != null) {
        hidden.<Topic>getAdaptor(Topic.class).deactivate(context, before, new ArrayList<>());
        if (!now.matches(topic.getActiveMQDestination())) {
          hidden.deleteSubscription(context, before.getSubscriptionKey());
        }
      }
    }
    return now;
  }
}
