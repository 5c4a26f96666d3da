package io.levee.perf.work;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.UUID;

/** Sends a persistent message through a queue of its own, 10 ms after the last one has arrived. */
public final class FlowProbe implements AutoCloseable {

  private static final long PAUSE_MILLIS = 10;

  private final Thread thread;
  private long lastArrival = System.nanoTime();
  private long longestGap;
  private volatile Exception failure;

  /** Starts to send. */
  public FlowProbe(ConnectionFactory broker) {
    thread = Thread.ofPlatform().daemon().name("perf-flow-probe").start(() -> run(broker));
  }

  private void run(ConnectionFactory broker) {
    try (Connection connection = broker.createConnection()) {
      connection.start();
      Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
      Queue queue = session.createQueue("flow");
      MessageProducer producer = session.createProducer(queue);
      MessageConsumer consumer = session.createConsumer(queue);
      while (true) {
        String text = UUID.randomUUID().toString();
        producer.send(session.createTextMessage(text));
        awaitText(consumer, text);
        arrived();
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (JMSException | InterruptedException e) {
      failure = e;
    }
  }

  /** Skips the message that an earlier probe may have left. */
  private static void awaitText(MessageConsumer consumer, String text) throws JMSException {
    Message message;
    do {
      message = consumer.receive();
      if (message == null) {
        throw new JMSException("the connection was closed");
      }
    } while (!((TextMessage) message).getText().equals(text));
  }

  private synchronized void arrived() {
    long now = System.nanoTime();
    longestGap = Math.max(longestGap, now - lastArrival);
    lastArrival = now;
  }

  /**
   * Returns the longest time without an arrival, including the time since the last one.
   *
   * @throws IllegalStateException if a send or a receive has failed
   */
  public synchronized double longestGapMillis() {
    if (failure != null) {
      throw new IllegalStateException("the queue 'flow' failed: " + failure, failure);
    }
    return Math.max(longestGap, System.nanoTime() - lastArrival) / 1e6;
  }

  /** Does not wait for the connection to close, because the broker may be blocking it. */
  @Override
  public void close() {
    thread.interrupt();
  }
}
