package io.levee.activemq.migration;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.activemq.advisory.AdvisorySupport;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.DestinationInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.RemoveSubscriptionInfo;
import org.apache.activemq.command.TransactionId;

/**
 * Announces each client's request that can change the store, so that a migration retires its source
 * first. Connecting, browsing, open transactions and the broker's own work, such as expiry, do not
 * count.
 */
public final class FirstCommit extends BrokerFilter {

  private final Supplier<StoreCopy> migration;
  private final Set<ConsumerId> browsers = ConcurrentHashMap.newKeySet();

  /** {@code migration} supplies null if there is none. */
  public FirstCommit(Broker next, Supplier<StoreCopy> migration) {
    super(next);
    this.migration = migration;
  }

  /** Asked first, so that it is all that a message costs afterwards. */
  private boolean isDue() {
    StoreCopy copy = migration.get();
    return copy != null && copy.awaitsFirstCommit();
  }

  private void announce(ConnectionContext context) throws IOException {
    StoreCopy copy = migration.get();
    if (copy != null && isDue() && context != null && context.getConnection() != null) {
      copy.beforeFirstCommit();
    }
  }

  private static boolean isStored(ActiveMQDestination destination) {
    return destination == null
        || !(destination.isTemporary() || AdvisorySupport.isAdvisoryTopic(destination));
  }

  @Override
  public void send(ProducerBrokerExchange exchange, Message message) throws Exception {
    if (isDue() && !message.isInTransaction() && isStored(message.getDestination())) {
      announce(exchange.getConnectionContext());
    }
    super.send(exchange, message);
  }

  @Override
  public void acknowledge(ConsumerBrokerExchange exchange, MessageAck ack) throws Exception {
    if (isDue()
        && !ack.isInTransaction()
        && !ack.isDeliveredAck()
        && !ack.isRedeliveredAck()
        && isStored(ack.getDestination())
        && (ack.getConsumerId() == null || !browsers.contains(ack.getConsumerId()))) {
      announce(exchange.getConnectionContext());
    }
    super.acknowledge(exchange, ack);
  }

  @Override
  public int prepareTransaction(ConnectionContext context, TransactionId id) throws Exception {
    announce(context);
    return super.prepareTransaction(context, id);
  }

  @Override
  public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    announce(context);
    super.commitTransaction(context, id, onePhase);
  }

  @Override
  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    if (info.isDurable()) {
      announce(context);
    }
    Subscription subscription = super.addConsumer(context, info);
    if (info.isBrowser()) {
      browsers.add(info.getConsumerId()); // its acknowledgements are flow control
    }
    return subscription;
  }

  @Override
  public void removeConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    browsers.remove(info.getConsumerId());
    super.removeConsumer(context, info);
  }

  @Override
  public void removeSubscription(ConnectionContext context, RemoveSubscriptionInfo info)
      throws Exception {
    announce(context);
    super.removeSubscription(context, info);
  }

  @Override
  public void removeDestinationInfo(ConnectionContext context, DestinationInfo info)
      throws Exception {
    if (isStored(info.getDestination())) {
      announce(context);
    }
    super.removeDestinationInfo(context, info);
  }
}
