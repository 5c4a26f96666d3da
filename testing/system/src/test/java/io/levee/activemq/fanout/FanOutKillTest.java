package io.levee.activemq.fanout;

import static io.levee.Jms.nextText;
import static io.levee.Jms.started;
import static io.levee.Tasks.inBackground;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.BrokerSetups;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A confirmed fan-out is in every destination once, although kills make its producers resend. */
@Tag("slow")
final class FanOutKillTest {

  private static final int KILLS = 2;
  private static final ActiveMQTopic VIRTUAL = new ActiveMQTopic("VirtualTopic.orders");
  private static final List<String> QUEUES =
      IntStream.range(0, 4).mapToObj(i -> "Consumer.c" + i + ".VirtualTopic.orders").toList();

  /** Reaches the same destinations as the virtual topic, and one queue before and after them. */
  private static final ActiveMQQueue LIST =
      new ActiveMQQueue("first,topic://VirtualTopic.orders,last");

  private final List<String> confirmed = new CopyOnWriteArrayList<>();
  private volatile boolean stopped;

  @TempDir private Path directory;
  private TestBroker killable;

  @Test
  void everyDestinationHasEveryConfirmedMessageOnce() throws Exception {
    killable = BrokerSetups.killable(directory);
    List<Future<Void>> producers = new ArrayList<>();
    for (int kill = 0; kill < KILLS; kill++) {
      try (TestBroker broker = killable.start()) {
        if (kill == 0) {
          subscribe(broker);
          IntStream.range(0, 8).forEach(number -> producers.add(startProducer(number)));
        }
        int before = confirmed.size();
        await().atMost(Duration.ofSeconds(60)).until(() -> confirmed.size() > before + 100);
        broker.kill();
      }
    }
    stopped = true;

    try (TestBroker broker = killable.start();
        Connection connection = connect(broker)) {
      for (Future<Void> producer : producers) {
        producer.get(60, SECONDS);
      }
      Session session = connection.createSession(Session.DUPS_OK_ACKNOWLEDGE);
      session.createProducer(LIST).send(session.createTextMessage("end"));
      assertThat(drain(session.createDurableSubscriber(VIRTUAL, "all")))
          .containsExactlyInAnyOrderElementsOf(confirmed);
      for (String queue : QUEUES) {
        assertThat(drain(session.createConsumer(new ActiveMQQueue(queue))))
            .containsExactlyInAnyOrderElementsOf(confirmed);
      }
      for (String queue : List.of("first", "last")) {
        assertThat(drain(session.createConsumer(new ActiveMQQueue(queue))))
            .containsExactlyInAnyOrderElementsOf(
                confirmed.stream().filter(text -> text.startsWith("list")).toList());
      }
    }
  }

  private static Connection connect(TestBroker broker) throws JMSException {
    ActiveMQConnectionFactory factory = BrokerSetups.syncClients(broker);
    factory.setClientID("subscriber");
    factory.setCheckForDuplicates(false);
    factory.setSendAcksAsync(true);
    return started(factory.createConnection());
  }

  private static void subscribe(TestBroker broker) throws JMSException {
    try (Connection connection = connect(broker)) {
      Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
      session.createDurableSubscriber(VIRTUAL, "all");
      for (String queue : QUEUES) {
        session.createConsumer(new ActiveMQQueue(queue));
      }
    }
  }

  private Future<Void> startProducer(int number) {
    return inBackground(() -> produce(number));
  }

  private Void produce(int number) throws JMSException {
    String url = "failover:(" + killable.url() + ")?maxReconnectDelay=200&timeout=60000";
    boolean toList = number % 2 == 0;
    try (Connection connection = new ActiveMQConnectionFactory(url).createConnection()) {
      Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
      MessageProducer producer = session.createProducer(toList ? LIST : VIRTUAL);
      for (int i = 0; !stopped; i++) {
        String text = (toList ? "list " : "virtual ") + number + "/" + i;
        producer.send(session.createTextMessage(text));
        confirmed.add(text);
      }
    }
    return null;
  }

  private static List<String> drain(MessageConsumer consumer) throws JMSException {
    List<String> texts = new ArrayList<>();
    for (String text = nextText(consumer); !text.equals("end"); text = nextText(consumer)) {
      texts.add(text);
    }
    return texts;
  }
}
