package io.levee.perf.work;

import io.levee.perf.peer.BrokerMode;
import io.levee.perf.peer.BrokerPeers;
import io.levee.perf.result.Setting;
import jakarta.jms.Connection;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Moves a backlog of {@code waiting} messages to another queue with one JMX call. An operation is a
 * moved message. Between rounds, the target is drained and the source is refilled.
 */
final class Moves extends BrokerWork {

  private static final String SOURCE = "parked";
  private static final String TARGET = "orders";

  private final int waiting;
  private long inSource;
  private long inTarget;

  Moves(String contestant, Path directory, Setting setting) {
    super(contestant, directory, setting);
    BrokerPeers.requireActiveMq(contestant, "a JMX move");
    waiting = setting.get("waiting");
    if (waiting < 1) {
      throw new IllegalArgumentException("a move needs 'waiting' of at least 1, not " + waiting);
    }
  }

  @Override
  BrokerMode mode() {
    return BrokerMode.JMX;
  }

  @Override
  public boolean ready() throws Exception {
    drainTarget();
    inSource += fill(SOURCE, waiting - inSource);
    return true;
  }

  private void drainTarget() throws Exception {
    try (Connection connection = broker().clients().createConnection()) {
      LongAdder received = new LongAdder();
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      new Receiver(session, List.of(session.createQueue(TARGET)), received, 1, 0);
      connection.start();
      Receiver.await(received, inTarget);
      inTarget = 0;
    }
  }

  @Override
  public Done turn(double seconds) throws Exception {
    long begin = System.nanoTime();
    int moved = broker().moveAll(SOURCE, TARGET);
    double took = (System.nanoTime() - begin) / 1e9;
    if (moved != inSource) {
      throw new IllegalStateException("moved %d of %d messages".formatted(moved, inSource));
    }
    inSource = 0;
    inTarget += moved;
    return Done.of(moved, took, (long) moved * bodyBytes());
  }
}
