package io.levee.activemq.fanout;

import io.levee.activemq.fanout.FanOut.FanOutContext;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ProducerInfo;
import org.apache.activemq.usage.Usage;

/**
 * Keeps the advisories and dead letters that a {@link FanOut} causes out of its transaction. A
 * rollback would lose them, such as the advisory that a destination is full.
 */
final class UntransactedEvents extends BrokerFilter {

  UntransactedEvents(Broker next) {
    super(next);
  }

  @Override
  public Destination addDestination(
      ConnectionContext context, ActiveMQDestination destination, boolean createIfTemporary)
      throws Exception {
    return super.addDestination(FanOutContext.outside(context), destination, createIfTemporary);
  }

  @Override
  public void isFull(ConnectionContext context, Destination destination, Usage<?> usage) {
    super.isFull(FanOutContext.outside(context), destination, usage);
  }

  @Override
  public void fastProducer(
      ConnectionContext context, ProducerInfo producer, ActiveMQDestination destination) {
    super.fastProducer(FanOutContext.outside(context), producer, destination);
  }

  @Override
  public void messageDelivered(ConnectionContext context, MessageReference message) {
    super.messageDelivered(FanOutContext.outside(context), message);
  }

  @Override
  public void messageExpired(
      ConnectionContext context, MessageReference message, Subscription subscription) {
    super.messageExpired(FanOutContext.outside(context), message, subscription);
  }
}
