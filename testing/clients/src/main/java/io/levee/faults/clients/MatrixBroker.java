package io.levee.faults.clients;

import io.levee.faults.clients.model.Address;
import io.levee.system.Setups;
import io.levee.system.TestBroker.Setup;
import java.net.URI;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;

/** Adds what the campaign needs to observe a broker. All policies keep their defaults. */
final class MatrixBroker {

  static final Setup<BrokerService> SETUP = MatrixBroker::setUp;

  private MatrixBroker() {}

  private static void setUp(BrokerService broker) throws Exception {
    // A virtual topic has no copy for a queue that does not exist yet.
    broker.setDestinations(new ActiveMQDestination[] {new ActiveMQQueue(Address.AUDIT.name())});
    Setups.STATISTICS.apply(broker);
    // By default an OpenWire consumer gets the encoded AMQP message instead of its text.
    TransportConnector amqp = broker.getConnectorByName("amqp");
    amqp.setUri(URI.create(amqp.getUri() + "?transport.transformer=jms"));
  }
}
