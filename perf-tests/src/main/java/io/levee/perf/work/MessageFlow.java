package io.levee.perf.work;

import io.levee.perf.peer.QueuePolicy;
import io.levee.perf.result.Setting;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Producers that send persistent messages, each the next when the last is confirmed, while
 * consumers receive them. An operation is a send. A round ends when every copy has arrived.
 *
 * <p>Settings: {@code threads} that send; {@code together}, the messages in a transaction, none
 * without; {@code messages} in a round, instead of its time; {@code leadInSeconds} of unmeasured
 * load before each round, so that the round pays for work that trails the load; {@code
 * delayMillis}, for which the broker's scheduler holds each message; {@code perSecond}, a fixed
 * rate of operations, at which the times to delivery are measured.
 */
abstract class MessageFlow extends BrokerWork {

  private final LongAdder received = new LongAdder();
  private final List<Sender> producers = new ArrayList<>();
  private final DeliveryTimes times = new DeliveryTimes();
  private int copies;
  private long sentBefore;

  MessageFlow(String contestant, Path directory, Setting setting) {
    super(contestant, directory, setting);
  }

  /**
   * Starts the consumers, which count each message in {@code received}.
   *
   * @return how many times each message will be received
   */
  abstract int startConsumers(LongAdder received) throws Exception;

  /** The destinations that each producer sends to in turn. */
  abstract List<? extends Destination> destinations(Session session) throws JMSException;

  @Override
  public final void prepare() throws Exception {
    super.prepare();
    copies = startConsumers(received);
    for (int number = 0; number < setting().get("threads"); number++) {
      Session session = session(acknowledgeMode());
      Sender sender = new Sender(session, destinations(session), payload(), together());
      sender.delayBy(setting().get(QueuePolicy.DELAY, 0));
      if (perSecond() > 0) {
        sender.stampMessages();
      }
      producers.add(sender);
    }
  }

  /** Starts a receiver whose messages count for the round. */
  final void receive(Session session, List<? extends Destination> destinations, int refuseOneIn)
      throws JMSException {
    Receiver receiver = new Receiver(session, destinations, received, together(), refuseOneIn);
    if (perSecond() > 0) {
      receiver.recordIn(times);
    }
  }

  private int perSecond() {
    return setting().get("perSecond", 0);
  }

  final int together() {
    return setting().get("together", 0);
  }

  final int acknowledgeMode() {
    return together() > 0 ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE;
  }

  /** The messages after which a round ends early; 0 for no limit. */
  long backlogLimit() {
    return 0;
  }

  final boolean hasSent() {
    return sentBefore > 0;
  }

  /** The deliveries of all rounds so far. */
  final long received() {
    return received.sum();
  }

  @Override
  public final void leadIn() throws Exception {
    int seconds = setting().get("leadInSeconds", 0);
    if (seconds > 0) {
      turn(seconds);
    }
  }

  @Override
  public final Done turn(double seconds) throws Exception {
    int messages = setting().get("messages", 0);
    Plan plan =
        messages > 0 ? Plan.messages(messages) : Plan.seconds(seconds).atMost(backlogLimit());
    return perSecond() > 0 ? times.addTo(turn(plan.atRate(perSecond()))) : turn(plan);
  }

  private Done turn(Plan plan) throws Exception {
    long begin = System.nanoTime();
    Done sent = Clients.run(producers, plan, bodyBytes());
    sentBefore += sent.operations();
    if (copies == 0) {
      return sent;
    }
    Receiver.await(received, sentBefore * copies);
    return sent.lasting((System.nanoTime() - begin) / 1e9);
  }
}
