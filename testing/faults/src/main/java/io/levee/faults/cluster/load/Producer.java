package io.levee.faults.cluster.load;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Sends persistent messages to random targets, singly or in transactions. */
final class Producer extends Client {

  private static final int MAX_TRANSACTION_SIZE = 5;

  private final boolean transacted;
  private final History history;
  private final SplittableRandom random;
  private long sequence;
  private int maxPauseMillis = Load.THROTTLED_PAUSE_MILLIS;
  private volatile boolean stopping;

  Producer(String name, String url, boolean transacted, History history, SplittableRandom random)
      throws JMSException {
    super(name, url);
    this.transacted = transacted;
    this.history = history;
    this.random = random;
  }

  @Override
  void run(Connection connection) throws JMSException, InterruptedException {
    Session session =
        connection.createSession(
            transacted ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE);
    MessageProducer producer = session.createProducer(null);
    while (!stopping) {
      send(session, producer);
      pause();
    }
  }

  @SuppressWarnings("WaitNotInLoop") // an early wake-up only shortens a random pause
  private synchronized void pause() throws InterruptedException {
    if (maxPauseMillis > 0) {
      wait(1L + random.nextInt(maxPauseMillis));
    }
  }

  private void send(Session session, MessageProducer producer) throws JMSException {
    List<Target> targets = new ArrayList<>();
    List<Item> items = new ArrayList<>();
    int size = transacted ? 1 + random.nextInt(MAX_TRANSACTION_SIZE) : 1;
    for (int index = 0; index < size; index++) {
      Target target = Target.OF_PRODUCERS.get(random.nextInt(Target.OF_PRODUCERS.size()));
      targets.add(target);
      items.addAll(Payloads.items(target, name(), sequence + index));
    }
    int number = history.beginSend(items);
    for (Target target : targets) {
      producer.send(target.destination(), Payloads.create(session, name(), sequence++));
    }
    history.endSend(number, transacted ? commit(session) : confirmed());
  }

  synchronized void pauseUpTo(int millis) {
    maxPauseMillis = millis;
    notifyAll();
  }

  void stop() {
    stopping = true;
  }
}
