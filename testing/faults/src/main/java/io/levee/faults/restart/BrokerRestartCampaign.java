package io.levee.faults.restart;

import io.levee.faults.cluster.load.Deliveries;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.store.PersistenceAdapter;

/** Stops and starts a broker repeatedly while clients send and receive over {@code failover:}. */
public final class BrokerRestartCampaign {

  /**
   * Message counts at the end of a run.
   *
   * @param sent sends that the broker confirmed
   * @param inDoubt received only in a commit whose reply was lost
   * @param receivedTwice received in two confirmed commits
   * @param lost sent and never received
   * @param deadLettered in the dead-letter queue
   * @param left still in the queue
   */
  public record Counts(
      long sent, long inDoubt, long receivedTwice, long lost, long deadLettered, long left) {}

  private static final long ARRIVES_WITHIN_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long POLL_MILLIS = 20;

  private final Supplier<PersistenceAdapter> stores;
  private final Path directory;
  private final boolean clientAudit;
  private final PrintStream out;

  /**
   * Prepares a campaign.
   *
   * @param stores creates the adapter for each start of the broker
   * @param directory holds the broker's data; the caller deletes it
   * @param clientAudit whether clients filter duplicates, as they do by default
   * @param out receives progress lines
   */
  public BrokerRestartCampaign(
      Supplier<PersistenceAdapter> stores, Path directory, boolean clientAudit, PrintStream out) {
    this.stores = stores;
    this.directory = directory;
    this.clientAudit = clientAudit;
    this.out = out;
  }

  /** Runs the campaign. Half of the clients send, and half receive. */
  public Counts run(int restarts, int clients, Duration uptime) throws Exception {
    BrokerService broker = start(0);
    int port = broker.getTransportConnectors().get(0).getConnectUri().getPort();
    String url = url(port);
    Deliveries ledger = new Deliveries();
    List<RestartClient> senders = new ArrayList<>();
    List<RestartClient> receivers = new ArrayList<>();
    for (int number = 0; number < clients / 2; number++) {
      senders.add(RestartClient.sender(url, number, ledger));
      receivers.add(RestartClient.receiver(url, ledger));
    }
    for (int restart = 1; restart <= restarts; restart++) {
      TimeUnit.MILLISECONDS.sleep(uptime.toMillis());
      broker.stop();
      broker.waitUntilStopped();
      broker = start(port);
      if (restart % 20 == 0) {
        out.printf(
            "  %d restarts, %d sent, %d received%n",
            restart, ledger.counts().sent(), ledger.received());
      }
    }
    finish(senders);
    awaitAll(ledger);
    finish(receivers);
    // One more receiver consumes what the last commits of the others rolled back.
    RestartClient next = RestartClient.receiver(url, ledger);
    awaitEmpty(broker);
    next.finish();
    Counts counts =
        new Counts(
            ledger.counts().sent(),
            ledger.inDoubt(),
            (long) ledger.counts().duplicated() + ledger.counts().redelivered(),
            ledger.counts().lost(),
            waiting(broker, "ActiveMQ.DLQ"),
            waiting(broker, RestartClient.QUEUE));
    broker.stop();
    return counts;
  }

  private String url(int port) {
    String broker = "failover:(tcp://127.0.0.1:" + port + ")?maxReconnectDelay=100";
    return clientAudit ? broker : broker + "&jms.checkForDuplicates=false";
  }

  private static void finish(List<RestartClient> clients) throws Exception {
    for (RestartClient client : clients) {
      client.finish();
    }
  }

  /** Waits until every message has arrived, or arrivals have stopped. */
  private static void awaitAll(Deliveries ledger) throws InterruptedException {
    long missing = ledger.counts().lost();
    long lastArrival = System.nanoTime();
    while (missing > 0 && System.nanoTime() - lastArrival < ARRIVES_WITHIN_NANOS) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      long before = missing;
      missing = ledger.counts().lost();
      if (missing < before) {
        lastArrival = System.nanoTime();
      }
    }
  }

  private static void awaitEmpty(BrokerService broker) throws Exception {
    long end = System.nanoTime() + ARRIVES_WITHIN_NANOS;
    while (waiting(broker, RestartClient.QUEUE) > 0 && System.nanoTime() < end) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  private BrokerService start(int port) throws Exception {
    PersistenceAdapter adapter = stores.get();
    adapter.setDirectory(directory.resolve("data").toFile());
    BrokerService broker = new BrokerService();
    broker.setBrokerName("restarts");
    broker.setDataDirectoryFile(directory.toFile());
    broker.setPersistenceAdapter(adapter);
    broker.setUseJmx(false);
    broker.setUseShutdownHook(false);
    TransportConnector connector = broker.addConnector("tcp://127.0.0.1:" + port);
    connector.setName("clients");
    broker.start();
    broker.waitUntilStarted();
    return broker;
  }

  private static long waiting(BrokerService broker, String queue) throws Exception {
    Destination found = broker.getBroker().getDestinationMap().get(new ActiveMQQueue(queue));
    return found == null ? 0 : found.getDestinationStatistics().getMessages().getCount();
  }
}
