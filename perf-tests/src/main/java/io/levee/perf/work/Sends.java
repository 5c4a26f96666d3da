package io.levee.perf.work;

import io.levee.perf.result.Setting;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * Producers that send persistent messages, each the next when the last is confirmed, while
 * consumers take them. A turn ends when everything that was sent has arrived.
 *
 * <p>Settings: {@code threads} that send; {@code consumers}, without which the messages stay;
 * {@code queues} that all send to in turn; {@code together}, the messages in a transaction, none
 * without; {@code refuseOneIn} that end as dead letters; {@code messages} in a turn, instead of its
 * time; {@code waiting} in another queue, whose consumer is slow.
 */
final class Sends extends BrokerWork {

  private static final String SLOW_QUEUE = "slow";
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final LongAdder received = new LongAdder();
  private final List<Sender> producers = new ArrayList<>();
  private final int consumers;
  private final int together;
  private long sentBefore;

  Sends(String contestant, Path directory, Setting setting) {
    super(contestant, directory, setting);
    consumers = setting.get("consumers", 1);
    together = setting.get("together", 0);
  }

  @Override
  public void prepare() throws Exception {
    super.prepare();
    if (setting().get("waiting", 0) > 0) {
      addSlowQueue();
    }
    int mode = together > 0 ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE;
    for (int number = 0; number < consumers; number++) {
      Session session = session(mode);
      int refuseOneIn = setting().get("refuseOneIn", 0);
      new Receiver(session, queues(session), received, together, refuseOneIn);
    }
    for (int number = 0; number < setting().get("threads"); number++) {
      Session session = session(mode);
      producers.add(new Sender(session, queues(session), payload(), together));
    }
  }

  private List<Queue> queues(Session session) throws JMSException {
    List<Queue> queues = new ArrayList<>();
    for (int number = 0; number < setting().get("queues", 1); number++) {
      queues.add(session.createQueue("orders." + number));
    }
    return queues;
  }

  private void addSlowQueue() throws Exception {
    fill(SLOW_QUEUE, setting().get("waiting"));
    Session session = session(Session.AUTO_ACKNOWLEDGE);
    session.createConsumer(session.createQueue(SLOW_QUEUE)).setMessageListener(Sends::takeSlowly);
  }

  private static void takeSlowly(Message message) {
    LockSupport.parkNanos(SLOW_NANOS);
  }

  @Override
  public Done turn(double seconds) throws Exception {
    int messages = setting().get("messages", 0);
    return turn(messages > 0 ? Plan.messages(messages) : Plan.seconds(seconds));
  }

  @Override
  public boolean rests() {
    return setting().get("waiting", 0) == 0;
  }

  Done turn(Plan plan) throws Exception {
    long begin = System.nanoTime();
    Done sent = Clients.run(producers, plan, bodyBytes());
    if (consumers == 0) {
      return sent;
    }
    sentBefore += sent.operations();
    Receiver.await(received, sentBefore);
    return sent.lasting((System.nanoTime() - begin) / 1e9);
  }
}
