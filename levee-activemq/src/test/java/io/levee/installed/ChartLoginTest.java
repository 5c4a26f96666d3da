package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import java.nio.file.Path;
import org.apache.activemq.ActiveMQSslConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chart's rendered configuration on one broker, without replication. */
@Tag("slow")
final class ChartLoginTest {

  private static final String PASSWORD = "${not} #{a} <placeholder>";
  private static final String SMALL_JVM = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

  @TempDir private Path directory;

  @Test
  void clientsNeedTlsAndTheSecretsLoginUnlessTheyAreDeclined() throws Exception {
    Terminal.assumeInstalled("helm");
    Installation installation = Installation.make(directory);
    installation.addLevee(Zip.BROKER_REPLICATION);
    createCertificates(installation.home());

    try (InstalledBroker broker = start(installation, "")) {
      int port = broker.address("ssl").getPort();
      String url = "ssl://localhost:" + port;
      connect(url, "app", PASSWORD);
      assertThatThrownBy(() -> connect(url, null, null)).isInstanceOf(JMSSecurityException.class);
      assertThatThrownBy(() -> connect(url, "app", "wrong"))
          .isInstanceOf(JMSSecurityException.class);
      assertThat(broker.console()).containsOnlyOnce("Listening for connections");
      assertThatThrownBy(() -> connect("tcp://127.0.0.1:" + port, "app", PASSWORD))
          .isInstanceOf(JMSException.class)
          .isNotInstanceOf(JMSSecurityException.class);

      // As in a pod, the command trusts the broker's own key store.
      new Terminal(directory, installation.home().resolve("bin/levee"))
          .output(
              """
              export LEVEE_BROKER_USER=app LEVEE_BROKER_PASSWORD='%1$s'
              export LEVEE_BROKER_TRUST_STORE=clients.p12 LEVEE_BROKER_TRUST_STORE_PASSWORD='%1$s'
              levee send --url %2$s --queue test
              """
                  .formatted(PASSWORD, url));
    }
    try (InstalledBroker broker =
        start(
            installation,
            "--set auth.secretName=,auth.allowAnonymous=true,clientTls.allowPlaintext=true")) {
      connect(broker.url(), null, null);
    }
  }

  /** Runs the manual's commands, with a name that resolves here. */
  private void createCertificates(Path home) throws Exception {
    String nodes = ManualPage.in(home, "replication.md").example("hosts=");
    new Terminal(directory, directory)
        .output(
            String.join(
                "\n",
                "set -e; export PATH=\"$JAVA_HOME/bin:$PATH\" JAVA_TOOL_OPTIONS='"
                    + SMALL_JVM
                    + "'",
                "export CA_PASSWORD=another PASSWORD='" + PASSWORD + "'",
                nodes.substring(0, nodes.indexOf("keytool -importcert")),
                ManualPage.in(home, "kubernetes.md")
                    .example("names=")
                    .replace("san=", "san=dns:localhost,")));
  }

  private InstalledBroker start(Installation installation, String options) throws Exception {
    String single =
        Manifest.render(installation.home(), options)
            .configuration()
            .replaceFirst("(?s)<property name=\"monitorAddress\".*?</bean>", "</bean>")
            .replaceAll("0.0.0.0:6161[67]", "127.0.0.1:0");
    installation.configure(new Configuration(single));
    return InstalledBroker.launchScript(
            installation,
            installation.home().resolve("levee/deploy/run-broker"),
            "LEVEE_BROKER_NAME=mq",
            "LEVEE_CLIENT_KEY_STORE=" + directory.resolve("clients.p12"),
            "LEVEE_CLIENT_KEY_STORE_PASSWORD=" + PASSWORD,
            "LEVEE_CLIENT_USERNAME=app",
            "LEVEE_CLIENT_PASSWORD=" + PASSWORD)
        .awaitStarted();
  }

  private void connect(String url, String user, String password) throws Exception {
    ActiveMQSslConnectionFactory factory = new ActiveMQSslConnectionFactory(url);
    factory.setTrustStore(directory.resolve("client-trust.p12").toString());
    factory.setTrustStorePassword("changeit");
    try (Connection connection = factory.createConnection(user, password)) {
      connection.start();
    }
  }
}
