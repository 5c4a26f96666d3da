package io.levee.cli;

import io.levee.activemq.LeveePersistenceAdapter;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PersistenceAdapter;

/** A broker in this process whose clients connect over TCP. */
public final class RunningBroker implements AutoCloseable {

  private final BrokerService broker = new BrokerService();
  private final List<Connection> connections = new ArrayList<>();
  private final String url;

  public RunningBroker(Path directory, PersistenceAdapter adapter, Consumer<BrokerService> setUp)
      throws Exception {
    broker.setBrokerName("test");
    broker.setUseJmx(false);
    broker.setUseShutdownHook(false);
    broker.setAdvisorySupport(false);
    broker.setDataDirectoryFile(directory.resolve("broker").toFile());
    adapter.setDirectory(directory.toFile());
    broker.setPersistenceAdapter(adapter);
    broker.getSystemUsage().getStoreUsage().setLimit(0);
    setUp.accept(broker);
    broker.addConnector("tcp://127.0.0.1:0");
    broker.start();
    url = "tcp://127.0.0.1:" + broker.getTransportConnectors().get(0).getConnectUri().getPort();
  }

  public static PersistenceAdapter levee() {
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDiskReserve("0");
    return adapter;
  }

  public String url() {
    return url;
  }

  public BrokerService service() {
    return broker;
  }

  /** A started connection, which is closed with the broker. {@code options} is a URL's query. */
  public Connection connect(String options) throws JMSException {
    Connection connection =
        new ActiveMQConnectionFactory(url + "?jms.watchTopicAdvisories=false&" + options)
            .createConnection();
    connections.add(connection);
    connection.start();
    return connection;
  }

  @Override
  public void close() {
    try {
      for (Connection connection : connections) {
        connection.close();
      }
      broker.stop();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
