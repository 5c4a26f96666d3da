package io.levee.perf.work;

import io.levee.perf.result.Setting;
import jakarta.jms.Connection;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.List;

/**
 * Starts a broker with a backlog of {@code waiting} messages, and measures the time to the first
 * delivery. Then it sends and consumes {@code traffic} messages, which the next start must recover.
 */
final class Restarts extends BrokerWork {

  private static final String QUEUE = "orders";
  private static final int DEFAULT_TRAFFIC = 10_000;
  private static final int TOGETHER = 10;
  private static final long PATIENCE_MILLIS = 300_000;

  Restarts(String contestant, Path directory, Setting setting) {
    super(contestant, directory, setting);
  }

  @Override
  public void prepare() throws Exception {
    super.prepare();
    fill(QUEUE, setting().get("waiting"));
  }

  @Override
  public Done turn(double seconds) throws Exception {
    long begin = System.nanoTime();
    super.prepare();
    try (Connection connection = broker().clients().createConnection()) {
      connection.start();
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      MessageConsumer consumer = session.createConsumer(session.createQueue(QUEUE));
      take(consumer);
      double took = (System.nanoTime() - begin) / 1e9;
      long sent = fill(QUEUE, setting().get("traffic", DEFAULT_TRAFFIC));
      for (int taken = 1; taken < sent; taken++) {
        take(consumer);
      }
      return Done.of(1, took, 0).with("first_delivery_ms", took * 1e3);
    }
  }

  /** Sends before it consumes, so that a kill never leaves a smaller backlog. */
  @Override
  public void workOn() throws Exception {
    Session session = session(Session.SESSION_TRANSACTED);
    Queue queue = session.createQueue(QUEUE);
    Sender sender = new Sender(session, List.of(queue), payload(), TOGETHER);
    MessageConsumer consumer = session.createConsumer(queue);
    while (true) {
      for (int sent = sender.work(); sent > 0; sent--) {
        take(consumer);
      }
      session.commit();
    }
  }

  @Override
  public boolean isCountedWhole() {
    return false;
  }

  private static void take(MessageConsumer consumer) throws Exception {
    if (consumer.receive(PATIENCE_MILLIS) == null) {
      throw new IllegalStateException("timed out receiving from a queue that has a backlog");
    }
  }
}
