package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.ActiveMQConnectionFactory;

/** Sends numbered persistent messages until it is told to stop. No send may fail. */
final class SteadySender {

  private static final String QUEUE = "steady";

  private final Connection connection;
  private final AtomicInteger sent = new AtomicInteger();
  private final FutureTask<Duration> sending = new FutureTask<>(this::send);
  private volatile boolean stopped;

  SteadySender(String url, String user, String password) throws JMSException {
    connection = new ActiveMQConnectionFactory(url).createConnection(user, password);
  }

  void start() {
    new Thread(sending, "sender").start();
  }

  private Duration send() throws Exception {
    Session session = connection.createSession();
    MessageProducer producer = session.createProducer(session.createQueue(QUEUE));
    long longest = 0;
    while (!stopped) {
      long began = System.nanoTime();
      producer.send(session.createTextMessage("message " + sent.get()));
      longest = Math.max(longest, System.nanoTime() - began);
      sent.incrementAndGet();
      Thread.sleep(10);
    }
    return Duration.ofNanos(longest);
  }

  void awaitProgress() throws Exception {
    int goal = sent.get() + 50;
    await().atMost(Duration.ofMinutes(2)).until(() -> sent.get() >= goal || sending.isDone());
    if (sending.isDone()) {
      sending.get(); // throws what the send threw
    }
  }

  /** Stops, and receives every confirmed message once and in order. Returns a summary. */
  String stopAndReceiveAll() throws Exception {
    stopped = true;
    Duration longest = sending.get();
    connection.start();
    Session session = connection.createSession();
    MessageConsumer consumer = session.createConsumer(session.createQueue(QUEUE));
    for (int number = 0; number < sent.get(); number++) {
      TextMessage message = (TextMessage) consumer.receive(60_000);
      assertThat(message).as("message %d", number).isNotNull();
      assertThat(message.getText()).isEqualTo("message " + number);
    }
    assertThat(consumer.receive(2000)).isNull();
    connection.close();
    return "Received all %d messages once, in order. The longest send took %d ms."
        .formatted(sent.get(), longest.toMillis());
  }
}
