package io.levee.faults.restart;

import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.load.QueueClients;
import io.levee.faults.harness.Option;
import io.levee.faults.harness.Options;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * Clients with ActiveMQ's defaults on one queue. Half of them send single messages as fast as they
 * can, and half compete for those in transactions.
 */
public class CompetingConsumers extends QueueClients {
  public static final Option CLIENTS = Option.count("--clients", 16, "half send, and half receive");
  public static final Option WITHOUT_CLIENT_AUDIT =
      Option.flag("--without-client-audit", "turns off the clients' duplicate filter");

  static final String QUEUE = "orders";

  private final String url;
  private final int pairs;

  CompetingConsumers(History history, String failoverUrl, int clients, boolean clientAudit) {
    super(history, 0);
    url = failoverUrl + USUAL_REDELIVERIES + (clientAudit ? "" : UNFILTERED);
    pairs = clients / 2;
  }

  /** Returns the workload of a campaign, which empties the queues at its end. */
  public static Workload on(Run run, Brokers brokers) throws IOException {
    Options options = run.options();
    CompetingConsumers load =
        new CompetingConsumers(
            run.history(),
            brokers.url(),
            options.number(CLIENTS),
            !options.flag(WITHOUT_CLIENT_AUDIT)) {
          @Override
          public void finish() throws Exception {
            super.finish();
            history.consumed("drain", drain(brokers.cluster(), QUEUE));
            history.report(
                Finding.DEAD_LETTERED, DEAD_LETTERS, drain(brokers.cluster(), DEAD_LETTERS));
          }
        };
    run.watch(load::requireNoError);
    return load;
  }

  @Override
  public final void start() throws JMSException, InterruptedException {
    for (int pair = 0; pair < pairs; pair++) {
      startSender(url, List.of(QUEUE), 0, Gate.OPEN);
      startReceiver(url, QUEUE, Gate.OPEN);
    }
  }

  /** A broker that is stopping can refuse a commit with any error. */
  @Override
  protected final Event commit(Session session) {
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
    awaitZero(() -> Counts.of(history).lost());
    stopReceivers();
  }

  /** Has one more receiver consume what the last commits of the others have rolled back. */
  final void consumeRest(Callable<Long> waiting) throws Exception {
    startReceiver(url, QUEUE, Gate.OPEN);
    awaitZero(waiting);
    stopReceivers();
  }

  /** Gives up when the count has not fallen for 5 s. */
  private static void awaitZero(Callable<Long> count) throws Exception {
    long lowest = count.call();
    long fell = System.nanoTime();
    while (lowest > 0 && System.nanoTime() - fell < TimeUnit.SECONDS.toNanos(5)) {
      Thread.sleep(20);
      long now = count.call();
      if (now < lowest) {
        lowest = now;
        fell = System.nanoTime();
      }
    }
  }
}
