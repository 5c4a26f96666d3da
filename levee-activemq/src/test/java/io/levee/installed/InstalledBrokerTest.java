package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.testkit.process.Ports;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The archive in an installation of ActiveMQ whose directory has a space in its name and whose
 * libraries the broker cannot write.
 */
@Tag("slow")
final class InstalledBrokerTest {

  @Test
  void nothingConfirmedIsLostOrDoubledWhenItsProcessIsKilled(@TempDir Path directory)
      throws Exception {
    Installation installation = Installation.withLevee(directory);
    Configuration configuration = Configuration.released().onFreeLocalPorts().withAmqpNoDelay();

    installation.configure(configuration.withConnectorsOn());
    Traffic openwire = new Traffic("openwire");
    Traffic amqp = new Traffic("amqp");
    Traffic stomp = new Traffic("stomp");
    Traffic mqtt = new Traffic("mqtt");
    List<Traffic> all = List.of(openwire, amqp, stomp, mqtt);
    try (InstalledBroker broker = InstalledBroker.start(installation)) {
      MqttClient.subscriber(broker.address("mqtt")).close();
      openwire.sending(JmsClient.overOpenWire(broker.address("tcp")));
      openwire.taking(JmsClient.overOpenWire(broker.address("tcp")));
      amqp.sending(JmsClient.overAmqp(broker.address("amqp")));
      amqp.taking(JmsClient.overAmqp(broker.address("amqp")));
      stomp.sending(new StompClient(broker.address("stomp")));
      mqtt.sending(MqttClient.publisher(broker.address("mqtt")));
      await().until(() -> all.stream().allMatch(traffic -> traffic.hasSent(200)));
      await().until(() -> openwire.hasTaken() && amqp.hasTaken());
      broker.kill();
    }
    for (Traffic traffic : all) {
      traffic.awaitEnd();
    }

    // Started again with every setting that the configuration explains.
    int monitorPort = Ports.free();
    installation.configure(configuration.withEverythingOn().withMonitorPort(monitorPort));
    try (InstalledBroker broker = InstalledBroker.start(installation)) {
      assertThat(broker.console())
          .containsPattern("Levee: \\d\\S+, index: .+ last stop: not clean");
      openwire.settle(JmsClient.overOpenWire(broker.address("tcp")));
      amqp.settle(JmsClient.overAmqp(broker.address("amqp")));
      stomp.settle(new StompClient(broker.address("stomp")));
      mqtt.settle(MqttClient.subscriber(broker.address("mqtt")));
      assertThat(storeIn(broker)).isEqualTo(installation.data().resolve("levee").toString());
      await()
          .untilAsserted(() ->
              assertThat(InstalledBroker.metrics(monitorPort))
                  .contains("levee_active 1.0", "levee_failed 0.0", "{destination=\""));
    }
  }

  @Test
  void aBrokerGoesOnWithWhatKahaDbHas(@TempDir Path directory) throws Exception {
    Installation installation = Installation.withLevee(directory);
    Configuration levee = Configuration.released().onFreeLocalPorts();
    List<String> orders = IntStream.range(0, 50).mapToObj(number -> "order " + number).toList();

    installation.configure(levee.withKahaDb(installation.data().resolve("kahadb")));
    sendAll(installation, orders);

    installation.configure(levee);
    try (InstalledBroker broker = InstalledBroker.start(installation)) {
      assertThat(broker.console()).contains("Copied 50 messages").doesNotContain("mixed versions");
      broker.assertReceives(orders);
    }
  }

  @Test
  void leftoverJarsAreNamedAlthoughTheirClassesRun(@TempDir Path directory) throws Exception {
    Installation installation = Installation.make(directory);
    Path extra = Files.createDirectories(installation.home().resolve("lib/extra"));
    List<String> leftovers = new ArrayList<>();
    for (String module :
        List.of("dtx", "jms-adapter", "store-api", "store-engine", "store-leveldb")) {
      Path jar =
          Path.of(
              "../testing/compatibility/src/test/resources/jars/bf85793",
              "levee-" + module + "-1.1.0.jar");
      leftovers.add(Files.copy(jar, extra.resolve(jar.getFileName())).toString());
    }
    installation.addLevee();
    String withoutProperties =
        Configuration.released()
            .text()
            .replaceFirst(
                "(?s)(LeveePersistenceAdapter\">).*(</persistenceAdapter>)", "$1</bean>$2");
    installation.configure(new Configuration(withoutProperties).onFreeLocalPorts());

    try (InstalledBroker broker = InstalledBroker.start(installation)) {
      assertThat(broker.console()).contains("mixed versions", "Levee: 1.1.0").contains(leftovers);
    }
  }

  private static void sendAll(Installation installation, List<String> texts) throws Exception {
    try (InstalledBroker broker = InstalledBroker.start(installation)) {
      broker.send(texts);
    }
  }

  @Test
  void theQueuesOfKahaDbMoveOver(@TempDir Path directory) throws Exception {
    Installation installation = Installation.withLevee(directory);
    Configuration levee = Configuration.released().onFreeLocalPorts();
    Path kahaDb = installation.data().resolve("another place");
    List<String> orders = IntStream.range(0, 50).mapToObj(number -> "order " + number).toList();

    installation.configure(levee.withKahaDb(kahaDb));
    sendAll(installation, orders);

    installation.configure(levee.ignoring(kahaDb));
    try (InstalledBroker broker = InstalledBroker.start(installation)) {
      URI address = broker.address("tcp");
      installation.configure("mover.xml", Configuration.fromKahaDb(kahaDb, address));
      try (InstalledBroker mover = InstalledBroker.start(installation, "mover.xml")) {
        assertThat(mover.console()).contains("from-kahadb");
        broker.assertReceives(orders);
      }
    }
  }

  /** The directory that the adapter shows through JMX. */
  private static String storeIn(InstalledBroker broker) throws Exception {
    try (JMXConnector connector = broker.management()) {
      MBeanServerConnection beans = connector.getMBeanServerConnection();
      ObjectName adapters = new ObjectName("org.apache.activemq:service=PersistenceAdapter,*");
      ObjectName adapter = beans.queryNames(adapters, null).iterator().next();
      return (String) beans.getAttribute(adapter, "Data");
    }
  }
}
