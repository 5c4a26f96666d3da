package io.levee.perf.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.levee.perf.peer.BrokerMode;
import io.levee.perf.peer.BrokerPeer;
import io.levee.perf.peer.BrokerPeers;
import io.levee.perf.peer.QueuePolicy;
import io.levee.perf.result.Setting;
import jakarta.jms.Connection;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.Map;
import org.apache.activemq.broker.BrokerRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@Tag("harnesses")
final class InterleavedBacklogTest {

  private static final Setting SETTING =
      new Setting(
          Map.of("messages", 23L, "queues", 3L, "threads", 2L, "together", 4L, "bytes", 16L));

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"levee, 0", "kahadb, 1"})
  void anUncachedBacklogIsReadFromTheStore(String peer, long allAtOnce) throws Exception {
    InterleavedBacklog backlog =
        new InterleavedBacklog(SETTING.with(Map.of("allAtOnce", allAtOnce)));
    try (BrokerPeer broker = open(peer, new QueuePolicy(0, true, false))) {
      backlog.fill(broker.clients());

      assertThat(broker.status().queueSizes())
          .isEqualTo(Map.of("backlog.0", 8L, "backlog.1", 8L, "backlog.2", 7L));
      assertThat(BrokerRegistry.getInstance().lookup(peer).getSystemUsage().getMemoryUsage())
          .returns(0L, memory -> memory.getUsage());

      backlog.drain(broker.clients());
      assertThat(backlog.consumed()).isEqualTo(23);
      assertThat(broker.status().queueSizes()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "elsewhere, backlog.0 delivered message 0 after message",
    "backlog.1, backlog.0 delivered a message that was not sent to it"
  })
  void aMovedMessageIsFound(String other, String error) throws Exception {
    // One client, so that the error does not depend on which one is first.
    InterleavedBacklog backlog = new InterleavedBacklog(SETTING.with(Map.of("threads", 1L)));
    try (BrokerPeer broker = open("memory", new QueuePolicy(0, false, false))) {
      backlog.fill(broker.clients());
      moveFirst(broker, "backlog.0", other);
      moveFirst(broker, other, "backlog.0");

      assertThatIllegalStateException()
          .isThrownBy(() -> backlog.drain(broker.clients()))
          .withMessageContaining(error);
    }
  }

  @Test
  void aMissingMessageIsFoundByTheCounts() {
    assertThatIllegalStateException()
        .isThrownBy(() ->
            new InterleavedBacklog(SETTING)
                .requireSizes(Map.of("backlog.0", 8L, "backlog.1", 7L, "backlog.2", 7L)))
        .withMessage("the broker counts 7 messages in backlog.1, expected 8");
  }

  private BrokerPeer open(String peer, QueuePolicy policy) throws Exception {
    return BrokerPeers.open(peer, directory, BrokerMode.DEFAULT, policy);
  }

  private static void moveFirst(BrokerPeer broker, String from, String to) throws Exception {
    try (Connection connection = broker.clients().createConnection()) {
      connection.start();
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      MessageConsumer consumer =
          session.createConsumer(session.createQueue(from + "?consumer.prefetchSize=0"));
      Message first = consumer.receive();
      session.createProducer(session.createQueue(to)).send(first);
      session.commit();
    }
  }
}
