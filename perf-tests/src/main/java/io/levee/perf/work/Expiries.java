package io.levee.perf.work;

import io.levee.perf.peer.BrokerMode;
import io.levee.perf.result.Setting;
import jakarta.jms.Connection;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.List;

/**
 * Many messages expire at once, followed by one that does not. A new consumer waits for that one,
 * and the rate is the expired messages skipped per second.
 *
 * <p>The setting {@code messages} gives their number, limited to what can be sent in a second.
 * Without it, messages are sent for the length of a round.
 */
final class Expiries extends BrokerWork {

  private static final String QUEUE = "offers";
  private static final int TOGETHER = 100;
  private static final double SEND_SECONDS = 1;
  private static final long MARGIN_MILLIS = 500;
  private static final long PATIENCE_MILLIS = 300_000;

  Expiries(String contestant, Path directory, Setting setting) {
    super(contestant, directory, setting);
  }

  /**
   * The periodic scan pages messages in while the queue has no consumer. They then expire at
   * dispatch, which does not wake the queue, and it stalls until the next scan.
   */
  @Override
  BrokerMode mode() {
    return BrokerMode.NO_EXPIRY_SCAN;
  }

  @Override
  public Done turn(double roundSeconds) throws Exception {
    int messages = setting().get("messages", 0);
    double seconds = messages > 0 ? Math.min(roundSeconds, SEND_SECONDS) : roundSeconds;
    long expireAtMillis = System.currentTimeMillis() + (long) (seconds * 1_000) + MARGIN_MILLIS;
    long expiring = send(Plan.seconds(seconds).atMost(messages), expireAtMillis);
    Thread.sleep(Math.max(0, expireAtMillis - System.currentTimeMillis()) + 1);
    long begin = System.nanoTime();
    receiveTheOneThatLives();
    double took = (System.nanoTime() - begin) / 1e9;
    return Done.of(expiring, took, expiring * bodyBytes());
  }

  @Override
  public boolean isCountedWhole() {
    return false;
  }

  /** Returns how many messages will expire. */
  private long send(Plan plan, long expireAtMillis) throws Exception {
    try (Connection connection = backlogConnection()) {
      Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
      Queue queue = session.createQueue(QUEUE);
      Sender expiring = new Sender(session, List.of(queue), payload(), TOGETHER);
      expiring.expireAt(expireAtMillis);
      long sent = Clients.run(List.of(expiring), plan, bodyBytes()).operations();
      new Sender(session, List.of(queue), payload(), 1).work();
      return sent;
    }
  }

  private void receiveTheOneThatLives() throws Exception {
    try (Connection connection = broker().clients().createConnection()) {
      connection.start();
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      Message first = session.createConsumer(session.createQueue(QUEUE)).receive(PATIENCE_MILLIS);
      if (first == null || first.getJMSExpiration() != 0) {
        throw new IllegalStateException(
            "expected the message without an expiry time, got " + first);
      }
    }
  }
}
