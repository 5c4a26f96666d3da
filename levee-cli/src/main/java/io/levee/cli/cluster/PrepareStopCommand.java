package io.levee.cli.cluster;

import io.levee.cli.console.Exit;
import io.levee.cli.console.Stopwatch;
import io.levee.cli.console.Subcommand;
import io.levee.cli.option.Counts;
import io.levee.cli.option.NameConverter;
import io.levee.store.StoreException;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.StopCheck;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code levee cluster prepare-stop}. */
@Command(
    name = "prepare-stop",
    description = {
      "Says whether the majority can spare a node, and if so hands over its leadership.",
      "It does not stop the node, and reserves nothing, so take one node at a time."
    },
    footer = {
      "",
      "Example:",
      "  levee cluster prepare-stop b --wait --timeout 300 && systemctl stop activemq",
      "",
      "Exit status:",
      "  0  the node can be stopped",
      "  1  the other members would have no healthy majority",
      "  2  invalid command line",
      "  3  no node answered, the node is unknown, or the handover timed out"
    })
final class PrepareStopCommand extends Subcommand {

  private static final long POLL_MILLIS = 500;

  @Parameters(paramLabel = "ID", converter = NameConverter.class, description = "The node to stop.")
  private String nodeId;

  @Option(names = "--dry-run", description = "Only check; leave the leadership where it is.")
  private boolean dryRun;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Counts.class,
      description =
          "How long to wait for an election, for running members to catch up, and for the handover"
              + " (default: ${DEFAULT-VALUE}).")
  private int timeoutSeconds = 30;

  @Option(
      names = "--wait",
      description = "Within the timeout, also wait for members that are down.")
  private boolean waitForDown;

  @Mixin private Connection connection;

  @Override
  public Integer call() throws IOException, InterruptedException {
    StopReport report;
    try (ClusterAdmin admin = connection.open()) {
      report = StopReport.of(awaitSafety(admin));
    }
    output.print(report, report::print);
    return report.safe() ? Exit.DONE : Exit.BAD;
  }

  private StopCheck awaitSafety(ClusterAdmin admin) throws InterruptedException {
    Stopwatch waited = new Stopwatch();
    while (true) {
      Duration left = Duration.ofSeconds(Math.max(1, timeoutSeconds - (long) waited.seconds()));
      try {
        StopCheck check = dryRun ? admin.checkStop(nodeId, left) : admin.prepareStop(nodeId, left);
        if (check.safe() || isLastTry(waited)) {
          return check;
        }
      } catch (StoreException e) {
        if (e.code() != StoreException.Code.CLUSTER_UNAVAILABLE || isLastTry(waited)) {
          throw e;
        }
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private boolean isLastTry(Stopwatch waited) {
    return !waitForDown || waited.seconds() >= timeoutSeconds;
  }
}
