package io.levee.perf.peer;

import com.fasterxml.jackson.databind.ObjectMapper;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.XAConnectionFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.server.SystemLauncher;
import org.apache.qpid.server.SystemLauncherListener.DefaultSystemLauncherListener;
import org.apache.qpid.server.model.Port;
import org.apache.qpid.server.model.SystemConfig;
import org.apache.qpid.server.model.port.AmqpPort;

/** Apache Qpid Broker-J with its store on Berkeley DB, and clients that speak AMQP 1.0. */
final class QpidBroker implements BrokerPeer {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String HOST = "perf";

  private final SystemLauncher broker;
  private final String address;
  private SystemConfig<?> started;

  QpidBroker(Path directory, Transport transport) throws Exception {
    if (transport != Transport.TCP) {
      throw new UnsupportedOperationException("Broker-J supports only TCP clients");
    }
    Path configuration = Files.createDirectories(directory).resolve("initial.json");
    JSON.writeValue(configuration.toFile(), configuration());
    broker = new SystemLauncher(new Listener());
    broker.startup(
        Map.of(
            "type", "JSON",
            "storePath", directory.resolve("broker.json").toString(),
            "initialConfigurationLocation", configuration.toUri().toString(),
            "startupLoggedToSystemOut", false,
            "context", Map.of("qpid.work_dir", directory.toString())));
    if (started == null) {
      throw new IOException("Broker-J failed to start; see its log");
    }
    address = "amqp://127.0.0.1:" + port() + "?amqp.vhost=" + HOST;
  }

  /** The initial configuration: one port, one virtual host, and queues created on first use. */
  private static Map<String, Object> configuration() throws IOException {
    Map<String, Object> queues =
        Map.of(
            "pattern", ".*",
            "nodeType", "queue",
            "createdOnPublish", "true",
            "createdOnConsume", "true",
            "attributes", Map.of());
    Map<String, Object> host =
        Map.of("type", "ProvidedStore", "nodeAutoCreationPolicies", List.of(queues));
    return Map.of(
        "name", HOST,
        "modelVersion", "9.0",
        "authenticationproviders", List.of(Map.of("name", "anybody", "type", "Anonymous")),
        "ports",
            List.of(
                Map.of(
                    "name",
                    "clients",
                    "port",
                    0,
                    "bindingAddress",
                    "127.0.0.1",
                    "protocols",
                    List.of("AMQP_1_0"),
                    "authenticationProvider",
                    "anybody",
                    "virtualhostaliases",
                    List.of(Map.of("name", "names", "type", "nameAlias")))),
        "virtualhostnodes",
            List.of(
                Map.of(
                    "name",
                    HOST,
                    "type",
                    "BDB",
                    "virtualHostInitialConfiguration",
                    JSON.writeValueAsString(host))));
  }

  private int port() {
    return started.getContainer().getChildren(Port.class).stream()
        .filter(AmqpPort.class::isInstance)
        .mapToInt(port -> ((AmqpPort<?>) port).getBoundPort())
        .findFirst()
        .orElseThrow();
  }

  @Override
  public ConnectionFactory clients() {
    return new JmsConnectionFactory(address);
  }

  @Override
  public XAConnectionFactory xaClients() {
    throw new UnsupportedOperationException("Broker-J's JMS client does not support XA");
  }

  @Override
  public void close() throws IOException {
    broker.shutdown();
  }

  /** Receives the broker once its components exist. */
  private final class Listener extends DefaultSystemLauncherListener {
    @Override
    public void onContainerResolve(SystemConfig<?> system) {
      started = system;
    }
  }
}
