package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Connection;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The image's entry point on the sample configuration, of which only the port is changed. */
@Tag("slow")
final class ImageStartTest {

  @TempDir private Path directory;
  private Installation installation;

  @BeforeEach
  void buildImage() throws Exception {
    installation = Installation.withLevee(directory);
    new Terminal(installation.home(), installation.home())
        .output(
            "touch conf/activemq.xml && sh levee/deploy/prepare-image"
                + " && sed -i s/:61616/:0/ conf/activemq.xml");
  }

  private InstalledBroker run(String... variables) throws Exception {
    Path script = installation.home().resolve("levee/deploy/run-broker");
    return InstalledBroker.launchScript(installation, script, variables).awaitStarted();
  }

  @Test
  void aContainerWithANewDataDirectoryGoesOnWithItsOldVolumeButNotWithout() throws Exception {
    try (InstalledBroker broker = run()) {
      broker.send(List.of("from the first container"));
      broker.terminate();
    }
    new Terminal(directory, directory)
        .output(
            "mv 'its data/levee' volume && find 'its data' -mindepth 1 -delete"
                + " && mv volume 'its data/levee'");

    try (InstalledBroker broker = run()) {
      broker.assertReceives(List.of("from the first container"));
    }

    Files.move(installation.data().resolve("levee"), directory.resolve("unmounted"));
    assertThatThrownBy(this::run).hasMessageContainingAll("There is no store", "create-store");
  }

  @Test
  void aDelayedMessageWaits() throws Exception {
    try (InstalledBroker broker = run();
        Connection connection = new ActiveMQConnectionFactory(broker.url()).createConnection()) {
      connection.start();
      Session session = connection.createSession();
      Queue queue = session.createQueue("orders");
      MessageProducer producer = session.createProducer(queue);
      var delayed = session.createTextMessage("in an hour");
      delayed.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 3_600_000);

      producer.send(delayed);
      producer.send(session.createTextMessage("at once"));

      assertThat(session.createConsumer(queue).receive(60_000).getBody(String.class))
          .isEqualTo("at once");
    }
  }

  /** Linux has all of 127.0.0.0/8 on loopback, so a second address needs no network. */
  @Test
  void theVariableChoosesTheAddress() throws Exception {
    try (InstalledBroker broker = run()) {
      int port = broker.address("tcp").getPort();
      probe("127.0.0.1", port);
      assertThatThrownBy(() -> probe("127.0.0.2", port)).isInstanceOf(ConnectException.class);
    }
    try (InstalledBroker broker = run("LEVEE_CLIENT_HOST=127.0.0.2")) {
      probe("127.0.0.2", broker.address("tcp").getPort());
    }
  }

  private static void probe(String address, int port) throws IOException {
    new Socket(InetAddress.getAllByName(address)[0], port).close();
  }
}
