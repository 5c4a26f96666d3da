package io.levee.monitor;

import static io.levee.BrokerSetups.leveeIn;
import static io.levee.Jms.started;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.Jms;
import io.levee.Segments;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.activemq.broker.BrokerService;

/** Brokers with the HTTP endpoint, and their clients. */
final class Monitored {

  private Monitored() {}

  static LeveePersistenceAdapter adapter(Path directory, Http endpoint) {
    LeveePersistenceAdapter adapter = leveeIn(directory);
    adapter.setMonitorAddress(String.valueOf(endpoint.port()));
    return adapter;
  }

  /** Returns a broker that is not started. Its data directory is the adapter's. */
  static BrokerService broker(String name, LeveePersistenceAdapter adapter) throws Exception {
    Path directory = adapter.getDirectory().toPath();
    BrokerService broker = TestBroker.bareService();
    broker.setBrokerName(name);
    broker.setUseShutdownHook(false);
    broker.setAdvisorySupport(false);
    return TestBroker.levee(directory).storeIn(directory).configure(broker, adapter);
  }

  static Connection connect(BrokerService broker) throws Exception {
    int port = broker.getTransportConnectors().get(0).getServer().getSocketAddress().getPort();
    return started("tcp://127.0.0.1:" + port);
  }

  static void send(BrokerService broker, String queue, String... texts) throws Exception {
    try (Connection connection = connect(broker)) {
      Session session = connection.createSession();
      Jms.send(session, session.createQueue(queue), texts);
    }
  }

  /** Damages the first byte of {@code text} in the store's commit log. */
  static void overwrite(Path directory, String text) throws IOException {
    assertThat(Segments.overwrite(directory.resolve("store"), text, 'X'))
        .as("segments with the text")
        .isOne();
  }
}
