package io.levee.activemq;

import static io.levee.Jms.delayed;
import static io.levee.Jms.started;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.system.TestBroker;
import io.levee.testkit.ForkedJvm;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A persistent broker needs no KahaDB: neither for what overflows memory nor for its scheduler. */
@Tag("slow")
final class WithoutKahaDbTest {

  private static final int COUNT = 3_000;
  private static final ActiveMQQueue QUICK = new ActiveMQQueue("quick");
  private static final ActiveMQQueue LATER = new ActiveMQQueue("later");

  @TempDir private Path directory;

  @Test
  void aBrokerOverflowsSchedulesAndRestartsWithoutTheLibraryOfKahaDb() throws Exception {
    String withoutIt =
        Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(entry -> !entry.contains("kahadb"))
            .collect(Collectors.joining(File.pathSeparator));
    try (ForkedJvm process =
        ForkedJvm.start(List.of("-cp", withoutIt), WithoutKahaDbTest.class, directory.toString())) {
      assertThat(process.awaitLine("KahaDB: ")).isEqualTo("not there");
      assertThat(Long.parseLong(process.awaitLine("overflowed: "))).isPositive();
      assertThat(process.awaitLine("quick: ")).isEqualTo(COUNT + " in order");
      assertThat(process.awaitLine("after the restart: ")).isEqualTo("reminder");
      assertThat(process.exitCode()).isZero();
    }
  }

  /** The broker's side, with a client in the same process. */
  public static void main(String[] args) throws Exception {
    System.out.println("KahaDB: " + kahaDb());
    BrokerService broker = start(Path.of(args[0]));
    try (Connection connection = connect()) {
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      broker.getJobSchedulerStore().getJobScheduler("JMS").stopDispatching();
      schedule(session);
      overflow(session);
      session.createProducer(null).close(); // a round trip after the asynchronous sends
      System.out.println("overflowed: " + broker.getSystemUsage().getTempUsage().getUsage());
      System.out.println("quick: " + drain(session));
    }
    stop(broker);
    BrokerService next = start(Path.of(args[0]));
    try (Connection connection = connect()) {
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      TextMessage message = (TextMessage) session.createConsumer(LATER).receive(60_000);
      System.out.println("after the restart: " + (message == null ? "nothing" : message.getText()));
    }
    stop(next);
  }

  private static String kahaDb() {
    try {
      return Class.forName("org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter").getName();
    } catch (ClassNotFoundException e) {
      return "not there";
    }
  }

  private static BrokerService start(Path directory) throws Exception {
    return TestBroker.levee(directory.resolve("data"))
        .with(broker -> broker.setSchedulerSupport(true))
        .with(broker -> broker.getSystemUsage().getMemoryUsage().setLimit(1 << 20))
        .start()
        .service();
  }

  private static void stop(BrokerService broker) throws Exception {
    broker.stop();
    broker.waitUntilStopped();
  }

  private static Connection connect() throws JMSException {
    return started("vm://localhost?create=false");
  }

  private static void schedule(Session session) throws JMSException {
    session.createProducer(LATER).send(delayed(session, "reminder", 1));
  }

  private static void overflow(Session session) throws JMSException {
    MessageProducer producer = session.createProducer(QUICK);
    producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
    String kibibyte = " ".repeat(1024);
    for (int number = 0; number < COUNT; number++) {
      producer.send(session.createTextMessage(number + kibibyte));
    }
  }

  private static String drain(Session session) throws JMSException {
    MessageConsumer consumer = session.createConsumer(QUICK);
    int expected = 0;
    for (TextMessage next; (next = (TextMessage) consumer.receive(60_000)) != null; expected++) {
      if (!next.getText().strip().equals("" + expected)) {
        return next.getText().strip() + " instead of " + expected;
      }
      if (expected == COUNT - 1) {
        return COUNT + " in order";
      }
    }
    return "only " + expected;
  }
}
