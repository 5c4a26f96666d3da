package io.levee.perf.work;

import io.levee.perf.result.Setting;
import io.levee.perf.result.Stall;
import jakarta.jms.Connection;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * One consumer drains a backlog of {@code waiting} messages, for the length of a round or for
 * {@code messages}. The queue is refilled before the next round.
 */
final class Drains extends BrokerWork {

  private static final String QUEUE = "orders";

  private final long waiting;
  private long left;

  Drains(String contestant, Path directory, Setting setting) {
    super(contestant, directory, setting);
    waiting = setting.get("waiting");
  }

  @Override
  public boolean ready() throws Exception {
    if (left < waiting) {
      fill(QUEUE, waiting - left);
      left = waiting;
    }
    return true;
  }

  @Override
  public Done turn(double seconds) throws Exception {
    LongAdder received = new LongAdder();
    List<Stall> stalls;
    long begin = System.nanoTime();
    try (StallWatch watch = new StallWatch(received);
        Connection connection = broker().clients().createConnection()) {
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      new Receiver(session, List.of(session.createQueue(QUEUE)), received, 1, 0);
      connection.start();
      Receiver.await(received, 1);
      awaitEnd(received, begin + (long) (seconds * 1e9));
      stalls = watch.found();
    }
    double took = (System.nanoTime() - begin) / 1e9;
    left -= received.sum();
    return Done.of(received.sum(), took, 0).stalling(stalls);
  }

  private void awaitEnd(LongAdder received, long endNanos) throws InterruptedException {
    int messages = setting().get("messages", 0);
    Receiver.await(received, Math.min(messages, waiting));
    while (messages == 0 && received.sum() < waiting && System.nanoTime() < endNanos) {
      Thread.sleep(1);
    }
  }
}
