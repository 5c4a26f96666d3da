package io.levee.faults.cluster.load;

import io.levee.faults.cluster.Brokers;
import io.levee.faults.harness.Option;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import io.levee.faults.history.Operation;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Clients with ActiveMQ's defaults on one queue. Half of them send single messages as fast as they
 * can, and half compete for those in transactions.
 */
public final class CompetingConsumers extends QueueClients {
  public static final Option CLIENTS = Option.count("--clients", 16, "half send, and half receive");
  public static final Option WITHOUT_CLIENT_AUDIT =
      Option.flag("--without-client-audit", "turns off the clients' duplicate filter");

  private static final String QUEUE = "orders";

  private final Brokers brokers;
  private final String url;
  private final int pairs;

  private CompetingConsumers(Run run, Brokers brokers) throws IOException {
    super(run.history(), 0);
    this.brokers = brokers;
    url =
        brokers.url()
            + USUAL_REDELIVERIES
            + (run.options().flag(WITHOUT_CLIENT_AUDIT) ? UNFILTERED : "");
    pairs = run.options().number(CLIENTS) / 2;
  }

  /** Returns the workload of a campaign, which empties the queues at its end. */
  public static Workload on(Run run, Brokers brokers) throws IOException {
    CompetingConsumers load = new CompetingConsumers(run, brokers);
    run.watch(load::requireNoError);
    return load;
  }

  @Override
  public void start() throws JMSException, InterruptedException {
    for (int pair = 0; pair < pairs; pair++) {
      startSender(url, List.of(QUEUE), 0, Gate.OPEN);
      startReceiver(url, QUEUE, Gate.OPEN);
    }
  }

  /** A broker that is stopping can refuse a commit with any error. */
  @Override
  protected Event commit(Session session) {
    try {
      return super.commit(session);
    } catch (JMSException e) {
      history.note("A commit failed: " + History.describe(e));
      return Event.UNKNOWN;
    }
  }

  /** Stops the receivers when every message has arrived, or arrivals have stopped. */
  @Override
  public void finish() throws Exception {
    stopSenders();
    awaitArrivals();
    stopReceivers();
    history.consumed("drain", drain(brokers.cluster(), QUEUE));
    history.report(Finding.DEAD_LETTERED, DEAD_LETTERS, drain(brokers.cluster(), DEAD_LETTERS));
  }

  /**
   * Returns the confirmed sends that no receiver has had, not even in a commit that is in doubt.
   */
  static Set<Item> outstanding(History history) {
    List<Operation> operations = history.operations();
    Set<Item> items = new HashSet<>();
    operations.stream().filter(Operation::isCommitted).forEach(each -> items.addAll(each.sends()));
    operations.forEach(each -> each.receives().forEach(items::remove));
    return items;
  }

  /** Gives up when nothing has arrived for 5 s. */
  private void awaitArrivals() throws InterruptedException {
    long lowest = outstanding(history).size();
    long fell = System.nanoTime();
    while (lowest > 0 && System.nanoTime() - fell < TimeUnit.SECONDS.toNanos(5)) {
      Thread.sleep(20);
      long now = outstanding(history).size();
      if (now < lowest) {
        lowest = now;
        fell = System.nanoTime();
      }
    }
  }
}
