package io.levee.faults.clients;

import io.levee.faults.clients.model.Address;
import io.levee.faults.cluster.BrokerCustomizer;
import java.net.URI;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.plugin.StatisticsBrokerPlugin;

/** Adds what the campaign needs to observe a broker. All policies keep their defaults. */
public final class MatrixBroker implements BrokerCustomizer {

  @Override
  public void customize(BrokerService broker) {
    // A virtual topic has no copy for a queue that does not exist yet.
    broker.setDestinations(new ActiveMQDestination[] {new ActiveMQQueue(Address.AUDIT.name())});
    broker.setPlugins(new BrokerPlugin[] {new StatisticsBrokerPlugin()});
    // By default an OpenWire consumer gets the encoded AMQP message instead of its text.
    TransportConnector amqp = broker.getConnectorByName("amqp");
    amqp.setUri(URI.create(amqp.getUri() + "?transport.transformer=jms"));
  }
}
