package io.levee.perf;

import io.levee.faults.restart.Counts;
import io.levee.faults.restart.InProcessRestarts;
import io.levee.system.TestBroker;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command line of {@link InProcessRestarts}. */
@Command(
    name = "broker-restarts",
    description = "Restarts a broker under load and counts lost and duplicated messages.")
final class BrokerRestarts extends Scenario {

  enum Store {
    LEVEE,
    KAHADB
  }

  @Option(names = "--restarts", description = "Number of restarts.", defaultValue = "200")
  private int restarts;

  @Option(
      names = "--clients",
      description = "Number of clients. Half send, and half receive.",
      defaultValue = "16")
  private int clients;

  @Option(names = "--up", description = "Seconds between restarts.", defaultValue = "1")
  private double upSeconds;

  @Option(names = "--store", description = "levee or kahadb.", defaultValue = "levee")
  private Store store;

  @Option(
      names = "--without-client-audit",
      description = "Turns off the clients' duplicate detection.")
  private boolean withoutClientAudit;

  @Override
  void measure(Workplace workplace) throws Exception {
    InProcessRestarts.Result result =
        new InProcessRestarts(
                TestBroker.Store.valueOf(store.name()), workplace.fresh("broker"), System.out)
            .run(
                restarts,
                Duration.ofMillis((long) (upSeconds * 1_000)),
                clients,
                !withoutClientAudit);
    Counts counts = result.counts();
    metric("restarts", restarts, "times");
    metric("sent", (double) counts.sent(), "messages");
    metric("received_in_doubt", (double) counts.inDoubt(), "messages");
    atMost("received_twice", (double) counts.receivedTwice(), 0, "messages");
    atMost("lost", (double) counts.lost(), 0, "messages");
    atMost("dead_lettered", (double) result.deadLettered(), 0, "messages");
    atMost("left", (double) result.left(), 0, "messages");
  }
}
