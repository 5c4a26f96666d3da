package io.levee.perf.work;

import io.levee.perf.result.Setting;
import jakarta.jms.Connection;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.List;

/**
 * Many messages expire at the same moment, with one behind them that does not. What is measured is
 * how many are passed in a second while a consumer that comes then waits for that one.
 */
final class Expiries extends BrokerWork {

  private static final String QUEUE = "offers";
  private static final int TOGETHER = 100;
  private static final long MARGIN_MILLIS = 500;
  private static final long PATIENCE_MILLIS = 300_000;

  Expiries(String contestant, Path directory, Setting setting) {
    super(contestant, directory, setting);
  }

  @Override
  public Done turn(double seconds) throws Exception {
    long expireAtMillis = System.currentTimeMillis() + (long) (seconds * 1_000) + MARGIN_MILLIS;
    long expiring = send(seconds, expireAtMillis);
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

  /** Answers how many will expire. */
  private long send(double seconds, long expireAtMillis) throws Exception {
    try (Connection connection = broker().clients().createConnection()) {
      Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
      Queue queue = session.createQueue(QUEUE);
      Sender expiring = new Sender(session, List.of(queue), payload(), TOGETHER);
      expiring.expireAt(expireAtMillis);
      long sent = Clients.run(List.of(expiring), Plan.seconds(seconds), bodyBytes()).operations();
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
