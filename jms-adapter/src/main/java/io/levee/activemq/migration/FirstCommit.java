package io.levee.activemq.migration;

import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.function.Supplier;
import org.apache.activemq.advisory.AdvisorySupport;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.AbstractRegion;
import org.apache.activemq.broker.region.Region;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;

/**
 * Announces each client's request that can change the store, so that a migration retires its source
 * first. Connecting, browsing, open transactions and the broker's own work, such as expiry, do not
 * count.
 */
public final class FirstCommit {

  private final Broker broker;
  private final Supplier<StoreCopy> migration;

  /** {@code migration} supplies null if there is none. */
  public FirstCommit(Broker broker, Supplier<StoreCopy> migration) {
    this.broker = broker;
    this.migration = migration;
  }

  /** Asked first, so that it is all that a message costs afterwards. */
  private boolean isDue() {
    StoreCopy copy = migration.get();
    return copy != null && copy.awaitsFirstCommit();
  }

  public void announce(ConnectionContext context) throws IOException {
    StoreCopy copy = migration.get();
    if (copy != null && isDue() && context != null && context.getConnection() != null) {
      copy.beforeFirstCommit();
    }
  }

  /** Announces a request that changes only {@code destination}, if that is stored. */
  public void announce(ConnectionContext context, ActiveMQDestination destination)
      throws IOException {
    if (destination == null
        || !(destination.isTemporary() || AdvisorySupport.isAdvisoryTopic(destination))) {
      announce(context);
    }
  }

  public void send(ProducerBrokerExchange exchange, Message message) throws IOException {
    if (isDue() && !message.isInTransaction()) {
      announce(exchange.getConnectionContext(), message.getDestination());
    }
  }

  public void acknowledge(ConsumerBrokerExchange exchange, MessageAck ack) throws Exception {
    if (isDue()
        && !ack.isInTransaction()
        && !ack.isDeliveredAck()
        && !ack.isRedeliveredAck()
        && !isFromBrowser(ack)) {
      announce(exchange.getConnectionContext(), ack.getDestination());
    }
  }

  /** A browser's acknowledgements are flow control. */
  private boolean isFromBrowser(MessageAck ack) throws JMSException {
    if (ack.getConsumerId() == null || ack.getDestination() == null) {
      return false;
    }
    Region region =
        ((RegionBroker) broker.getAdaptor(RegionBroker.class)).getRegion(ack.getDestination());
    Subscription consumer = ((AbstractRegion) region).getSubscriptions().get(ack.getConsumerId());
    return consumer != null && consumer.isBrowser();
  }
}
