package io.levee.activemq.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.system.TestBroker;
import io.levee.testkit.process.Ports;
import java.nio.file.Path;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.transport.InactivityMonitor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The inactivity timeout that a broker on Levee announces to its clients. */
@Tag("slow")
final class AnnouncedTimeoutTest {

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"true, 7000", "false, 30000"})
  void theAdapterShortensItOnlyWithReplication(boolean replicated, long timeout) throws Exception {
    try (TestBroker broker = TestBroker.levee(directory)) {
      if (replicated) {
        // Not a TestCluster, which changes the election timeout.
        broker.withLevee(adapter -> adapter.setNodeId("a"));
        broker.withLevee(adapter -> adapter.setPeers("a=127.0.0.1:" + Ports.free()));
        broker.withLevee(adapter -> adapter.setClientInactivityTimeoutMillis(7_000));
      }
      broker.with(service -> service.setUseShutdownHook(false)).start();

      ActiveMQConnection client = (ActiveMQConnection) broker.connect("");
      assertThat(client.getTransport().narrow(InactivityMonitor.class).getReadCheckTime())
          .isEqualTo(timeout);
    }
  }
}
