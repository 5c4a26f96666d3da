package io.levee.faults.cluster.load;

import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Workload.Pace;
import io.levee.faults.history.Event;
import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Sends persistent messages to random targets, singly or in transactions. */
final class Producer extends Client {
  enum Kind {
    PLAIN(0, 0),
    TRANSACTED(1, 5),
    /** Bodies of 10 to 100 MB, sent singly. */
    LARGE_MESSAGES(0, 0),
    /** The same, one or two to a transaction. */
    LARGE_MESSAGES_TRANSACTED(1, 2),
    LARGE_TRANSACTIONS(2_000, 20_000);

    private final int least;
    private final int most;

    /** The size of its transactions; 0 if it has none. */
    Kind(int least, int most) {
      this.least = least;
      this.most = most;
    }
  }

  private final Kind kind;
  private final SplittableRandom random;
  private long sequence;
  private Pace pace = Pace.LIGHT;
  private volatile boolean stopping;

  Producer(Kind kind, int number, String url, History history, SplittableRandom random)
      throws JMSException {
    super(Fault.label(kind) + "-" + number, url, history);
    this.kind = kind;
    this.random = random;
  }

  /** Returns whether it sends too much for every round to wait for several of its commits. */
  boolean isHeavy() {
    return kind != Kind.PLAIN && kind != Kind.TRANSACTED;
  }

  @Override
  void run(Connection connection) throws JMSException, InterruptedException {
    Session session =
        connection.createSession(
            kind.most > 0 ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE);
    MessageProducer producer = session.createProducer(null);
    while (!stopping) {
      send(session, producer);
      pause();
    }
  }

  @SuppressWarnings("WaitNotInLoop") // an early wake-up only shortens a random pause
  private synchronized void pause() throws InterruptedException {
    if (pace != Pace.FULL) {
      wait(1L + random.nextInt(pace == Pace.IDLE ? 1_500 : 250) * (isHeavy() ? 40L : 1));
    }
  }

  private void send(Session session, MessageProducer producer) throws JMSException {
    List<Target> targets = new ArrayList<>();
    List<Item> items = new ArrayList<>();
    int size = Math.max(1, random.nextInt(kind.least, kind.most + 1));
    for (int index = 0; index < size; index++) {
      // Only a little of a heavy load stays in the backlogs.
      boolean any = !isHeavy() || random.nextInt(5) == 0;
      Target target =
          any ? Target.OF_PRODUCERS.get(random.nextInt(Target.OF_PRODUCERS.size())) : Target.ORDERS;
      targets.add(target);
      items.addAll(Payloads.items(target, name, sequence + index));
    }
    String transaction = history.begin(name, Event.SEND, items);
    for (Target target : targets) {
      producer.send(target.destination(), Payloads.create(session, name, sequence++));
    }
    history.end(name, transaction, kind.most > 0 ? commit(session) : Event.COMMITTED);
  }

  /** Also ends the current pause. */
  synchronized void setPace(Pace next) {
    pace = next;
    notifyAll();
  }

  void stop() {
    stopping = true;
    setPace(Pace.FULL);
  }
}
