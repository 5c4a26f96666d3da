package io.levee.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.cli.Main;
import io.levee.testkit.ForkedJvm;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.SelfSignedKey;
import java.nio.file.Path;
import java.util.List;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class ClientTlsTest {

  /** Requires a client certificate, and prints its port. */
  public static final class TlsBroker {
    public static void main(String[] args) throws Exception {
      BrokerService broker = new BrokerService();
      broker.setPersistent(false);
      broker.setUseJmx(false);
      TransportConnector tls =
          broker.addConnector("ssl://127.0.0.1:0?transport.needClientAuth=true");
      broker.start();
      System.out.println("port " + tls.getConnectUri().getPort());
      broker.waitUntilStopped();
    }
  }

  @Test
  void theKeysAndPasswordsComeFromTheEnvironment(@TempDir Path directory) throws Exception {
    SelfSignedKey key = new SelfSignedKey(directory, List.of("127.0.0.1"));
    String file = directory.resolve("key.p12").toString();
    try (ForkedJvm broker = ForkedJvm.start(List.of(key.jvmOptions()), TlsBroker.class)) {
      String url = "ssl://127.0.0.1:" + broker.awaitLine("port ");

      String output =
          Launcher.testJvm(List.of(), Main.class)
              .arguments("send", "--url", url, "--queue", "q", "--count", "1")
              .environment("LEVEE_BROKER_TRUST_STORE", file)
              .environment("LEVEE_BROKER_TRUST_STORE_PASSWORD", "for-tests")
              .environment("LEVEE_BROKER_KEY_STORE", file)
              .environment("LEVEE_BROKER_KEY_STORE_PASSWORD", "for-tests")
              .run();

      assertThat(output).contains("sent 1 ");
    }
  }
}
