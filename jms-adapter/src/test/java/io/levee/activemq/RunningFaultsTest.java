package io.levee.activemq;

import static io.levee.activemq.XaBrokerCase.codeOf;
import static io.levee.activemq.XaBrokerCase.xid;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.store.DtxStore;
import io.levee.store.MessageStore;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.util.DefaultIOExceptionHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What goes wrong while a broker runs: it refuses, stops or waits as it was told to. */
final class RunningFaultsTest extends FaultCase {

  private static final ActiveMQQueue RESULTS = new ActiveMQQueue("results");

  private Path gone() {
    return adapterDirectory().resolve("gone");
  }

  /** As when the disk of the store drops out, and comes back. */
  private void takeTheDiskAway() throws Exception {
    Files.move(store(), gone());
  }

  private void bringTheDiskBack() throws Exception {
    Files.move(gone(), store());
  }

  @Test
  void aMessageThatIsTooLargeIsRefusedToItsSenderOnly() throws Exception {
    adapter.setMaxMessageSize("1mb");
    start();
    inSession(
        session -> {
          BytesMessage large = session.createBytesMessage();
          large.writeBytes(new byte[(1 << 20) + 1]);
          try (MessageProducer producer = session.createProducer(QUEUE)) {
            assertThatThrownBy(() -> producer.send(large))
                .isInstanceOf(JMSException.class)
                .hasMessageContaining("MESSAGE_TOO_LARGE");
          }
          send(session, "small");
        });
    assertThat(drain()).containsExactly("small");
  }

  @Test
  void aStoreThatFailsStopsTheBrokerAndNothingConfirmedIsLost() throws Exception {
    start();
    send("confirmed");
    takeTheDiskAway();
    assertThatThrownBy(() -> send("not confirmed")).isInstanceOf(JMSException.class);
    await().until(broker::isStopped);
    assertThat(log.has("The store has stopped: ")).isTrue();
    assertThat(log.has("The store has failed (STORE_FAILED). See the log, then restart")).isTrue();

    stop();
    bringTheDiskBack();
    start();
    assertThat(drain()).startsWith("confirmed");
  }

  @Test
  void withStopStartConnectorsTheBrokerGoesOnWhenTheDiskIsBack() throws Exception {
    startWithStopStartConnectors();
    ActiveMQConnectionFactory clients =
        new ActiveMQConnectionFactory("failover:(" + address() + ")?maxReconnectDelay=200");
    List<String> sent = new ArrayList<>();
    try (var connection = clients.createConnection()) {
      connection.start();
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      MessageProducer producer = session.createProducer(QUEUE);
      for (int number = 0; number < 30; number++) {
        if (number == 10) {
          takeTheDiskAway();
          new Thread(this::bringTheDiskBackWhenItIsMissed).start();
        }
        producer.send(session.createTextMessage("message " + number));
        sent.add("message " + number);
      }
    }
    assertThat(log.has("waiting for broker persistence adapter checkpoint to succeed")).isTrue();
    await().until(() -> log.has("Successfully restarted transports"));
    assertThat(drain()).containsExactlyElementsOf(sent);
    stop();
    start();
    assertThat(drain()).isEmpty();
  }

  /** The broker marks a branch as prepared before the store writes it, and keeps it on failure. */
  @Test
  void aPrepareThatTheFailedStoreDidNotWriteIsRolledBack() throws Exception {
    assertProcessedOnce(
        "prepare",
        false,
        (connection, session) -> {
          XAResource resource = session.getXAResource();
          assertThat(codeOf(() -> resource.prepare(xid(1)))).isEqualTo(XAException.XA_RBOTHER);
          FailoverCase.reconnect(connection); // replays the refused branch once more
          process(session, xid(2));
          resource.prepare(xid(2));
          resource.commit(xid(2), false);
        });
  }

  @ParameterizedTest
  @CsvSource({"prepare, true", "commit, false", "commit, true"})
  void aPreparedBranchCommitsAfterTheStoreIsReopened(String step, boolean written)
      throws Exception {
    assertProcessedOnce(
        step,
        written,
        (connection, session) -> {
          XAResource resource = session.getXAResource();
          assertThat(resource.prepare(xid(1))).isEqualTo(XAResource.XA_OK);
          try {
            resource.commit(xid(1), false);
          } catch (XAException e) { // unless the connection closed before the reply
            assertThat(e.errorCode).isEqualTo(XAException.XAER_RMFAIL);
            await().until(() -> log.has("Successfully restarted transports"));
            resource.commit(xid(1), false);
          }
        });
  }

  private interface Completion {
    void run(XAConnection connection, XASession session) throws Exception;
  }

  /** Processes an order in branch 1, whose {@code step} fails, and then another order. */
  private void assertProcessedOnce(String step, boolean written, Completion completion)
      throws Exception {
    startWithStopStartConnectors();
    send("first");
    failAt(step, written);
    String url = "failover:(" + address() + ")?maxReconnectDelay=200";
    try (XAConnection connection = new ActiveMQXAConnectionFactory(url).createXAConnection()) {
      connection.start();
      XASession session = connection.createXASession();
      process(session, xid(1));
      completion.run(connection, session);
      await().until(() -> log.has("Successfully restarted transports"));
      send("second");
      process(session, xid(3));
      session.getXAResource().commit(xid(3), true);
      assertThat(session.getXAResource().recover(XAResource.TMSTARTRSCAN)).isEmpty();
    }
    assertThat(drain(broker, RESULTS)).containsExactly("first", "second");
    stop();
    start();
    assertThat(drain()).isEmpty();
    assertThat(drain(broker, RESULTS)).isEmpty();
    assertThat(drain(broker, FailoverCase.DEAD_LETTERS)).isEmpty();
  }

  private void failAt(String step, boolean afterItsWrite) throws Exception {
    MessageStore store = AdapterInternals.handle(adapter).gate().unguarded();
    AdapterInternals.intercept(
        adapter,
        Set.of(DtxStore.class),
        (method, call) -> {
          if (method.equals(step)) {
            if (afterItsWrite) {
              call.call();
            }
            takeTheDiskAway();
            new Thread(this::bringTheDiskBackWhenItIsMissed).start();
            store.collections().declare("fails"); // throws
          }
          return call.call();
        });
  }

  private static void process(XASession session, Xid xid) throws Exception {
    session.getXAResource().start(xid, XAResource.TMNOFLAGS);
    try (MessageConsumer consumer = session.createConsumer(QUEUE)) {
      FailoverCase.send(session, RESULTS, FailoverCase.receive(consumer, 1).get(0));
    }
    session.getXAResource().end(xid, XAResource.TMSUCCESS);
  }

  private void startWithStopStartConnectors() throws Exception {
    DefaultIOExceptionHandler handler = new DefaultIOExceptionHandler();
    handler.setStopStartConnectors(true);
    handler.setResumeCheckSleepPeriod(200);
    broker.setIoExceptionHandler(handler);
    start();
  }

  private void bringTheDiskBackWhenItIsMissed() {
    try {
      await().until(() -> log.has("waiting for broker persistence adapter checkpoint to succeed"));
      try (Stream<Path> files = Files.list(adapterDirectory())) {
        assertThat(files).as("no store in place of the one that is gone").doesNotContain(store());
      }
      bringTheDiskBack();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
