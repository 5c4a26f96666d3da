package io.levee.monitor;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;

/** Brokers with the HTTP endpoint, and their clients. */
final class Monitored {

  private Monitored() {}

  static LeveePersistenceAdapter adapter(Path directory, Http endpoint) {
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDirectory(directory.toFile());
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
    Connection connection =
        new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port).createConnection();
    connection.start();
    return connection;
  }

  static void send(BrokerService broker, String queue, String... texts) throws Exception {
    try (Connection connection = connect(broker)) {
      Session session = connection.createSession();
      MessageProducer producer = session.createProducer(session.createQueue(queue));
      for (String text : texts) {
        producer.send(session.createTextMessage(text));
      }
    }
  }

  /** Damages the first byte of {@code text} in the store's commit log. */
  static void overwrite(Path directory, String text) throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("store"))) {
      for (Path file : files.filter(it -> it.toString().contains("segment-")).toList()) {
        int offset = Files.readString(file, ISO_8859_1).indexOf(text);
        if (offset >= 0) {
          try (RandomAccessFile segment = new RandomAccessFile(file.toFile(), "rw")) {
            segment.seek(offset);
            segment.write('X');
          }
          return;
        }
      }
    }
    throw new AssertionError("No segment holds the text.");
  }
}
