package io.levee.faults.cluster.load;

import io.levee.faults.cluster.Brokers;
import io.levee.faults.harness.Option;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import io.levee.faults.history.Operation;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Clients with ActiveMQ's defaults on one queue. Half of them send single messages as fast as they
 * can, and half compete for those in transactions.
 */
public final class CompetingConsumers extends QueueClients {
  public static final Option CLIENTS = Option.count("--clients", 16, "half send, and half receive");
  public static final Option WITHOUT_CLIENT_AUDIT =
      Option.flag("--without-client-audit", "turns off the clients' duplicate filter");

  private static final String QUEUE = "orders";
  private static final Duration IDLE_LIMIT = Duration.ofSeconds(5);

  private final Run run;
  private final Brokers brokers;
  private final String url;
  private final int pairs;

  public CompetingConsumers(Run run, Brokers brokers) throws IOException {
    super(run.history(), 0);
    this.run = run;
    this.brokers = brokers;
    url =
        brokers.url()
            + USUAL_REDELIVERIES
            + (run.options().flag(WITHOUT_CLIENT_AUDIT) ? UNFILTERED : "");
    pairs = run.options().number(CLIENTS) / 2;
  }

  @Override
  public void start() throws JMSException, InterruptedException {
    run.watch(this::requireNoError);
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
    run.progressesTo(
        IDLE_LIMIT, () -> -outstanding(history).size(), () -> outstanding(history).isEmpty());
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
}
