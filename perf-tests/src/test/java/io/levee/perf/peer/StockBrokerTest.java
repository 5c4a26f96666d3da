package io.levee.perf.peer;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.Connection;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import javax.management.ObjectName;
import org.apache.activemq.advisory.AdvisorySupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("harnesses")
final class StockBrokerTest {

  @Test
  void hasJmxAndAdvisories(@TempDir Path directory) throws Exception {
    try (BrokerPeer broker =
            BrokerPeers.open("memory", directory, BrokerMode.STOCK, QueuePolicy.DEFAULT);
        BrokerPeer remote = BrokerPeers.connect("memory", broker.address());
        Connection connection = remote.clients().createConnection()) {
      connection.start();
      Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
      MessageConsumer advisories = session.createConsumer(AdvisorySupport.QUEUE_ADVISORY_TOPIC);
      session.createConsumer(session.createQueue("orders"));

      assertThat(advisories.receive(60_000)).isNotNull();
      ObjectName name = new ObjectName("org.apache.activemq:type=Broker,brokerName=memory");
      assertThat(ManagementFactory.getPlatformMBeanServer().isRegistered(name)).isTrue();
    }
  }
}
