package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Connection;
import jakarta.jms.JMSSecurityException;
import java.nio.file.Path;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chart's rendered configuration on one broker, without replication. */
@Tag("slow")
final class ChartLoginTest {

  private static final String PASSWORD = "${not} #{a} <placeholder>";

  @Test
  void clientsNeedTheSecretsLoginUnlessItIsDeclined(@TempDir Path directory) throws Exception {
    Terminal.assumeInstalled("helm");
    Installation installation = Installation.make(directory);
    installation.addLevee(Zip.BROKER_REPLICATION);

    try (InstalledBroker broker = start(installation, "")) {
      connect(broker, "app", PASSWORD);
      assertThatThrownBy(() -> connect(broker, null, null))
          .isInstanceOf(JMSSecurityException.class);
      assertThatThrownBy(() -> connect(broker, "app", "wrong"))
          .isInstanceOf(JMSSecurityException.class);
    }
    try (InstalledBroker broker =
        start(installation, "--set auth.secretName=,auth.allowAnonymous=true")) {
      connect(broker, null, null);
    }
  }

  private static InstalledBroker start(Installation installation, String options) throws Exception {
    String single =
        Manifest.render(installation.home(), options)
            .configuration()
            .replaceFirst("(?s)<property name=\"monitorAddress\".*?</bean>", "</bean>")
            .replace("0.0.0.0:61616", "127.0.0.1:0");
    installation.configure(new Configuration(single));
    return InstalledBroker.launchScript(
            installation,
            installation.home().resolve("levee/deploy/run-broker"),
            "LEVEE_BROKER_NAME=mq",
            "LEVEE_CLIENT_USERNAME=app",
            "LEVEE_CLIENT_PASSWORD=" + PASSWORD)
        .awaitStarted();
  }

  private static void connect(InstalledBroker broker, String user, String password)
      throws Exception {
    try (Connection connection =
        new ActiveMQConnectionFactory(broker.url()).createConnection(user, password)) {
      connection.start();
    }
  }
}
