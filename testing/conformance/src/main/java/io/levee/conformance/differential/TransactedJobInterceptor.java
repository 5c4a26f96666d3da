package io.levee.conformance.differential;

import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.DestinationInterceptor;
import org.apache.activemq.broker.region.virtual.VirtualTopicInterceptor;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;

/**
 * Corrects a fault of the reference broker. Its scheduler has a context that cannot begin a
 * transaction, so it loses every persistent message to a virtual topic with {@code transactedSend}.
 */
final class TransactedJobInterceptor implements DestinationInterceptor {

  @Override
  public Destination intercept(Destination destination) {
    return destination instanceof VirtualTopicInterceptor ? new Filter(destination) : destination;
  }

  @Override
  public void remove(Destination destination) {}

  @Override
  public void create(Broker broker, ConnectionContext context, ActiveMQDestination destination) {}

  private static final class Filter extends DestinationFilter {

    Filter(Destination next) {
      super(next);
    }

    @Override
    public void send(ProducerBrokerExchange producer, Message message) throws Exception {
      if (message.getProperty("scheduledJobId") == null) {
        super.send(producer, message);
        return;
      }
      ProducerBrokerExchange own = producer.copy();
      ConnectionContext context = own.getConnectionContext();
      context.setBroker(context.getBroker().getBrokerService().getBroker());
      context.setTransactions(new ConcurrentHashMap<>());
      super.send(own, message);
    }
  }
}
