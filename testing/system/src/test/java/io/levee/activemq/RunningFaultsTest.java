package io.levee.activemq;

import static io.levee.Tasks.inBackground;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.util.DefaultIOExceptionHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What goes wrong while a broker runs: it refuses, stops or waits as it was told to. */
final class RunningFaultsTest extends FaultCase {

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
    inSession(session -> {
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
  void aRestartWaitsForTheDiskInsteadOfCreatingAnEmptyStore() throws Exception {
    Future<Void> restart = restartWithoutTheDisk();

    Files.move(directory.resolve("unmounted"), adapterDirectory());

    restart.get(1, TimeUnit.MINUTES);
    send("later");
    assertThat(drain()).containsExactly("confirmed", "later");
    assertThat(drain(broker, FailoverCase.DEAD_LETTERS)).isEmpty();
  }

  @Test
  void aRestartStillWaitsAfterAnAttemptOnAnUnreadableDisk() throws Exception {
    Future<Void> failing = restartWithoutTheDisk();
    Files.createDirectory(adapterDirectory());
    Files.createFile(store()); // exists, but cannot be listed
    assertThatThrownBy(() -> failing.get(1, TimeUnit.MINUTES))
        .hasMessageContaining(store().toString());
    broker.stop();
    Files.move(adapterDirectory(), directory.resolve("unreadable"));

    Future<Void> restart = restartUntilItWaits();
    Files.move(directory.resolve("unmounted"), adapterDirectory());

    restart.get(1, TimeUnit.MINUTES);
    send("later");
    assertThat(drain()).containsExactly("confirmed", "later");
    assertThat(drain(broker, FailoverCase.DEAD_LETTERS)).isEmpty();
  }

  @Test
  void aBrokerThatWaitsForItsDiskCanBeStopped() throws Exception {
    Future<Void> restart = restartWithoutTheDisk();

    broker.stop();

    assertThatThrownBy(() -> restart.get(1, TimeUnit.MINUTES))
        .hasMessageContaining("stopped while waiting for the store");
    assertThat(adapterDirectory()).doesNotExist();
  }

  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aSupervisorThatWaitsForItsDiskCanBeClosed() throws Exception {
    adapter.setDirectory(adapterDirectory().toFile());
    adapter.setLockKeepAlivePeriod(100);
    BrokerSupervisor supervisor =
        BrokerSupervisor.start(() -> {
          BrokerService next = newBroker("fault");
          next.setDataDirectoryFile(directory.resolve("data").toFile());
          next.setPersistenceAdapter(adapter);
          return next;
        });
    try (supervisor) {
      Files.move(adapterDirectory(), directory.resolve("unmounted"));
      await().until(() -> log.has("which vanished while the broker ran"));
    }

    assertThat(supervisor.failure()).isEmpty();
    assertThat(adapterDirectory()).doesNotExist();
  }

  private Future<Void> restartWithoutTheDisk() throws Exception {
    adapter.setLockKeepAlivePeriod(100);
    start();
    send("confirmed");
    Files.move(adapterDirectory(), directory.resolve("unmounted"));
    await().until(broker::isStopped);
    return restartUntilItWaits();
  }

  private Future<Void> restartUntilItWaits() throws Exception {
    stop();
    Logged restarting = Logged.fromNowOn();
    Future<Void> restart = inBackground(this::start);
    await().until(() -> restart.isDone() || restarting.has("which vanished while the broker ran"));
    assertThat(adapterDirectory()).doesNotExist();
    return restart;
  }

  @Test
  void withStopStartConnectorsTheBrokerGoesOnWhenTheDiskIsBack() throws Exception {
    DefaultIOExceptionHandler handler = new DefaultIOExceptionHandler();
    handler.setStopStartConnectors(true);
    handler.setResumeCheckSleepPeriod(200);
    broker.setIoExceptionHandler(handler);
    start();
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
