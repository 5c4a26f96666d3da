package io.levee.faults.embedded.child;

import io.levee.faults.system.Child;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.DestinationInterceptor;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;

/** Halts the broker just before its scheduler commits a delayed message to its queue. */
final class DeliveryTripwire implements DestinationInterceptor {

  private final AtomicInteger left = new AtomicInteger();

  /** Halts in the {@code nth} delivery from now. */
  void arm(int nth) {
    left.set(nth);
  }

  @Override
  public Destination intercept(Destination destination) {
    if (!destination.getName().startsWith(Names.LATER)) {
      return destination;
    }
    return new DestinationFilter(destination) {
      @Override
      public void send(ProducerBrokerExchange producer, Message message) throws Exception {
        super.send(producer, message); // only joins the delivery's transaction
        if (left.decrementAndGet() == 0) {
          Child.halt();
        }
      }
    };
  }

  @Override
  public void create(Broker broker, ConnectionContext context, ActiveMQDestination destination) {}

  @Override
  public void remove(Destination destination) {}
}
