package io.levee.faults.restart;

import io.levee.faults.cluster.load.QueueClients;
import io.levee.faults.history.History;
import io.levee.system.TestBroker;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.command.ActiveMQQueue;

/** Stops and starts a broker in this JVM under {@link CompetingConsumers}, and only counts. */
public final class InProcessRestarts {

  /**
   * The end of a run.
   *
   * @param deadLettered in the dead-letter queue
   * @param left still in the queue
   */
  public record Result(Counts counts, long deadLettered, long left) {}

  private final TestBroker broker;
  private final Path directory;
  private final PrintStream out;

  /** The caller deletes {@code directory}. {@code out} receives progress lines. */
  public InProcessRestarts(TestBroker.Store store, Path directory, PrintStream out) {
    this.directory = directory;
    this.out = out;
    broker =
        new TestBroker(store, directory)
            .with(service -> {
              service.setBrokerName("restarts");
              service.setUseShutdownHook(false);
            });
  }

  /** With {@code clientAudit}, the clients filter duplicates, as they do by default. */
  public Result run(int restarts, Duration uptime, int clients, boolean clientAudit)
      throws Exception {
    String url = "failover:(" + broker.url() + ")?maxReconnectDelay=100";
    try (broker;
        History history = new History(Files.createDirectories(directory).resolve("history.txt"));
        CompetingConsumers load = new CompetingConsumers(history, url, clients, clientAudit)) {
      broker.start();
      load.start();
      for (int restart = 1; restart <= restarts; restart++) {
        Thread.sleep(uptime.toMillis());
        broker.stop();
        broker.start();
        if (restart % 20 == 0) {
          Counts counts = Counts.of(history);
          out.printf(
              "  %d restarts, %d sent, %d received%n", restart, counts.sent(), counts.received());
        }
      }
      load.finish();
      load.consumeRest(() -> waiting(CompetingConsumers.QUEUE));
      return new Result(
          Counts.of(history),
          waiting(QueueClients.DEAD_LETTERS),
          waiting(CompetingConsumers.QUEUE));
    }
  }

  private long waiting(String queue) throws Exception {
    Destination found =
        broker.service().getBroker().getDestinationMap().get(new ActiveMQQueue(queue));
    return found == null ? 0 : found.getDestinationStatistics().getMessages().getCount();
  }
}
