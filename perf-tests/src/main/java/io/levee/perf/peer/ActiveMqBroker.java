package io.levee.perf.peer;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.XAConnectionFactory;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PersistenceAdapter;

/** ActiveMQ with one of its stores. */
final class ActiveMqBroker implements BrokerPeer {

  private final BrokerService broker = new BrokerService();
  private final String address;

  ActiveMqBroker(String name, PersistenceAdapter store, Path directory, Transport transport)
      throws Exception {
    store.setDirectory(directory.resolve("data").toFile());
    broker.setBrokerName(name);
    broker.setDataDirectoryFile(directory.toFile());
    broker.setPersistenceAdapter(store);
    broker.setUseJmx(false);
    broker.setUseShutdownHook(false);
    broker.setAdvisorySupport(false);
    if (transport == Transport.TCP) {
      broker.addConnector("tcp://127.0.0.1:0");
    }
    broker.start();
    broker.waitUntilStarted();
    address =
        transport == Transport.TCP
            ? "tcp://127.0.0.1:" + broker.getTransportConnectors().get(0).getConnectUri().getPort()
            : "vm://" + name + "?create=false";
  }

  @Override
  public ConnectionFactory clients() {
    ActiveMQConnectionFactory clients = new ActiveMQConnectionFactory(address);
    clients.setWatchTopicAdvisories(false);
    clients.getRedeliveryPolicy().setMaximumRedeliveries(0); // a dead letter when it is refused
    return clients;
  }

  @Override
  public XAConnectionFactory xaClients() {
    ActiveMQXAConnectionFactory clients = new ActiveMQXAConnectionFactory(address);
    clients.setWatchTopicAdvisories(false);
    return clients;
  }

  @Override
  public void close() throws IOException {
    try {
      broker.stop();
      broker.waitUntilStopped();
    } catch (Exception e) {
      throw new IOException("cannot stop the broker", e);
    }
  }
}
