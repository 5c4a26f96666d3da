package io.levee.activemq.logtopic;

import io.levee.activemq.host.GuardedTopic;
import java.io.IOException;
import java.util.List;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.command.Message;
import org.apache.activemq.store.TopicMessageStore;
import org.apache.activemq.transaction.Transaction;
import org.apache.activemq.usage.StoreUsage;

/**
 * A topic that appends every message it accepts to its log. It is a subclass, not a destination
 * filter: ActiveMQ casts destinations to {@link Topic}, and only the topic knows when a send has
 * passed its interceptors, expiry and flow control.
 */
final class LoggedTopic extends GuardedTopic {

  private final TopicReplays replays;
  private final Appender appender;

  /**
   * Appended but not yet dispatched. Weak, because the topic is not told of rollbacks; by identity,
   * because forwarded copies of a message are equal.
   */
  private final WeakIdentitySet<Message> appended;

  private LoggedTopic(
      BrokerService service,
      Topic plain,
      StoredTopicLog log,
      ReplayingConsumers replaying,
      WeakIdentitySet<Message> appended)
      throws Exception {
    super(
        service,
        plain.getActiveMQDestination(),
        log.appendingOnAdd((TopicMessageStore) plain.getMessageStore(), appended::add),
        ((RegionBroker) service.getRegionBroker()).getDestinationStatistics());
    this.replays = new TopicReplays(this, log, replaying);
    this.appender = new Appender(log, replays::wake, replaying::wakeAll);
    this.appended = appended;
  }

  /** An initialized topic with the name, store and destination policy of {@code plain}. */
  static LoggedTopic like(
      Topic plain, BrokerService service, StoredTopicLog log, ReplayingConsumers replaying)
      throws Exception {
    LoggedTopic topic = new LoggedTopic(service, plain, log, replaying, new WeakIdentitySet<>());
    PolicyMap policies = service.getDestinationPolicy();
    PolicyEntry policy = policies == null ? null : policies.getEntryFor(topic.destination);
    if (policy != null) {
      policy.configure(service.getRegionBroker(), topic);
    }
    topic.initialize();
    return topic;
  }

  /** A plain topic checks the store limit only if it has durable subscriptions. */
  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    StoreUsage usage = brokerService.getProducerSystemUsage().getStoreUsage(); // not a quota
    if (usage.isFull(getStoreUsageHighWaterMark())) {
      waitForSpace(
          producer.getConnectionContext(),
          producer,
          usage,
          getStoreUsageHighWaterMark(),
          "Persistent store is Full: cannot append to log topic " + getName());
    }
    appended.remove(message); // an earlier send of this object may have been rolled back
    super.send(producer, message);
    ConnectionContext context = producer.getConnectionContext();
    // Also if flow control has postponed the send: the transaction does not commit without it.
    if (message.isInTransaction()
        && context.isInTransaction()
        && !message.isExpired()
        && StoredTopicLog.takes(message)) {
      appendAtCommit(context.getTransaction(), message);
    }
  }

  private void appendAtCommit(Transaction transaction, Message message) {
    try {
      appender.appendAtCommit(transaction, message);
      appended.add(message);
    } catch (IOException | RuntimeException e) {
      // The topic cannot take the message back. The commit fails and reports the cause.
      transaction.setRollbackOnly(e);
    }
  }

  /** Every accepted message passes here, including those that flow control had postponed. */
  @Override
  protected void dispatch(ConnectionContext context, Message message) throws Exception {
    if (appended.remove(message)) {
      replays.wake();
    } else if (StoredTopicLog.takes(message)) {
      appender.append(context, message);
    }
    super.dispatch(context, message);
  }

  /** A replaying consumer takes no part in dispatch: it gets everything from the log. */
  @Override
  public void addSubscription(ConnectionContext context, Subscription subscription)
      throws Exception {
    if (!replays.add(context, subscription)) {
      super.addSubscription(context, subscription);
    }
  }

  @Override
  public List<Subscription> getConsumers() {
    return replays.plus(super.getConsumers());
  }

  @Override
  public boolean isSendAdvisoryIfNoConsumers() {
    return replays.isEmpty() && super.isSendAdvisoryIfNoConsumers();
  }

  @Override
  public void removeSubscription(
      ConnectionContext context, Subscription subscription, long lastDeliveredSequenceId)
      throws Exception {
    replays.remove(context, subscription);
    super.removeSubscription(context, subscription, lastDeliveredSequenceId);
  }

  /** No idle topic is removed under those who wait for its messages. */
  @Override
  public boolean canGC() {
    return replays.isEmpty() && super.canGC();
  }
}
