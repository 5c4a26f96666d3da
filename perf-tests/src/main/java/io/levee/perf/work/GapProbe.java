package io.levee.perf.work;

import io.levee.perf.peer.Payload;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;

/** A producer that sends messages at intervals and records when each send is confirmed. */
public final class GapProbe implements AutoCloseable {

  /** The time between two consecutive confirmations. */
  public record Gap(Instant begin, Instant end) {

    /** Its length. */
    public double seconds() {
      return Duration.between(begin, end).toNanos() / 1e9;
    }
  }

  private static final long PAUSE_MILLIS = 10;

  private final List<Instant> confirmations = new CopyOnWriteArrayList<>();
  private final Connection connection;
  private final Thread thread;
  private volatile Exception failure;

  /** Starts to send to {@code queue} every 10 ms. */
  public GapProbe(String url, String queue, int bodyBytes) throws JMSException {
    this(url, queue, bodyBytes, PAUSE_MILLIS);
  }

  /** Starts to send to {@code queue}, with a pause after each confirmation. */
  public GapProbe(String url, String queue, int bodyBytes, long pauseMillis) throws JMSException {
    connection = new ActiveMQConnectionFactory(url).createConnection();
    thread =
        Thread.ofPlatform()
            .daemon()
            .name("perf-probe")
            .start(() -> send(queue, bodyBytes, pauseMillis));
  }

  private void send(String queue, int bodyBytes, long pauseMillis) {
    try {
      Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
      Sender sender =
          new Sender(session, List.of(session.createQueue(queue)), new Payload(bodyBytes), 1);
      while (true) {
        sender.work();
        confirmations.add(Instant.now());
        Thread.sleep(pauseMillis);
      }
    } catch (JMSException | InterruptedException e) {
      failure = e;
    }
  }

  /**
   * Whether a send that began after {@code time} is confirmed. That takes two confirmations, as the
   * first may have been on its way.
   */
  public boolean hasSentAfter(Instant time) {
    if (failure != null) {
      throw new IllegalStateException("A send failed: " + failure, failure);
    }
    int count = confirmations.size();
    return count >= 2 && confirmations.get(count - 2).isAfter(time);
  }

  /** The longest gap that ended after {@code time}, once {@link #hasSentAfter} is true. */
  public Gap longestGapAfter(Instant time) {
    return longestGapAfter(time, List.copyOf(confirmations));
  }

  static Gap longestGapAfter(Instant time, List<Instant> confirmations) {
    return IntStream.range(1, confirmations.size())
        .mapToObj(index -> new Gap(confirmations.get(index - 1), confirmations.get(index)))
        .filter(gap -> gap.end().isAfter(time))
        .max(Comparator.comparingDouble(Gap::seconds))
        .orElseThrow();
  }

  /** Drops the connection, because an orderly close waits for a broker. */
  @Override
  public void close() {
    thread.interrupt();
    try {
      ((ActiveMQConnection) connection).getTransport().stop();
    } catch (Exception e) {
      throw new IllegalStateException("Cannot close the probe's connection", e);
    }
  }
}
