package io.levee.activemq.logtopic;

import static io.levee.Jms.started;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.BrokerSetups;
import io.levee.Jms;
import io.levee.activemq.ReplayCase;
import io.levee.system.TestBroker;
import io.levee.testkit.Seeds;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A plain client over {@code failover:} replays a topic while its broker is killed and started
 * again.
 */
@Tag("slow")
final class ReplayKillTest {

  private static final int KILLS = 3;

  @TempDir private Path directory;
  private TestBroker broker;
  private Connection connection;

  @BeforeEach
  void start() throws Exception {
    broker = BrokerSetups.killable(directory).start();
    connection = started("failover:(" + broker.url() + ")");
  }

  @AfterEach
  void stop() throws JMSException {
    connection.close();
    broker.close();
  }

  private void kill() throws Exception {
    broker.kill();
    broker.start();
  }

  private static MessageConsumer replay(Session session, String from) throws JMSException {
    return session.createConsumer(
        session.createTopic(ReplayCase.TOPIC), "levee_from = '" + from + "'");
  }

  /** From more producers than a client remembers to recognize their repetitions. */
  private void publish(int count) {
    try (Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
      for (String text : ReplayCase.numbered(1, count)) {
        ReplayCase.send(session, ReplayCase.TOPIC, text);
      }
    } catch (JMSException e) {
      throw new IllegalStateException("cannot publish", e);
    }
  }

  /** The next message; none when the client says that it will come again. */
  private static List<String> receive(Session session, MessageConsumer consumer)
      throws JMSException {
    List<String> received = Jms.receive(consumer, 1);
    try {
      if (session.getTransacted()) {
        session.commit();
      }
      return received;
    } catch (TransactionRolledBackException e) {
      return List.of();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nothingIsMissingOrDoubled(boolean transacted) throws Exception {
    int count = 2_000;
    Random random = new Random(Seeds.next());
    try (Session session = connection.createSession(transacted, Session.AUTO_ACKNOWLEDGE)) {
      MessageConsumer consumer = replay(session, "beginning");
      CompletableFuture<Void> publisher = CompletableFuture.runAsync(() -> publish(count));
      List<String> received = new ArrayList<>();
      for (int kills = 0; kills < KILLS; kills++) {
        for (int left = 50 + random.nextInt(count / KILLS - 50); left > 0; left--) {
          received.addAll(receive(session, consumer));
        }
        kill();
      }
      while (received.size() < count) {
        received.addAll(receive(session, consumer));
      }
      publisher.join();
      assertThat(received).containsExactly(ReplayCase.numbered(1, count));
    }
  }

  @Test
  void whoBeganAtTheEndIsGivenWhatWasSentSince() throws Exception {
    try (Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
      MessageConsumer consumer = replay(session, "end");
      publish(3);
      kill();
      assertThat(Jms.receive(consumer, 3)).containsExactly(ReplayCase.numbered(1, 3));
    }
  }
}
