package io.levee.cli.cluster;

import io.levee.cli.console.Exit;
import io.levee.cli.console.Stopwatch;
import io.levee.cli.console.Subcommand;
import io.levee.cli.option.Counts;
import io.levee.store.StoreException;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.ClusterStatus;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code levee cluster status}. */
@Command(
    name = "status",
    description = {
      "Shows the role, term, lag and version of every node.",
      "The cluster is healthy if it has a leader, and every other member follows that leader"
          + " and is at most "
          + StatusReport.MAX_LAG
          + " log entries behind. Every member must also apply the leader's last commit within "
          + StatusCommand.APPLY_SECONDS
          + " s, and none may be damaged or stalled."
    },
    footer = {
      "",
      "Examples:",
      "  levee cluster status --peers a=mq1:61700,b=mq2:61700",
      "  levee cluster status --timeout 300 && echo all members are up to date",
      "",
      "Exit status:",
      "  0  the cluster is healthy",
      "  1  there is no leader, or a member is down, failed, damaged, stalled or catching up",
      "  2  invalid command line",
      "  3  no node answered, or the command could not run"
    })
final class StatusCommand extends Subcommand {

  private static final long POLL_MILLIS = 250;
  static final int APPLY_SECONDS = 5;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Counts.OrNone.class,
      description = "Wait this long for the cluster to become healthy (default: ask once).")
  private int timeoutSeconds;

  @Mixin private Connection connection;

  @Override
  public Integer call() throws IOException, InterruptedException {
    StatusReport report;
    try (ClusterAdmin admin = connection.open()) {
      report = awaitHealth(admin);
    }
    output.print(report, report::print);
    return report.healthy() ? Exit.DONE : Exit.BAD;
  }

  /** One answer cannot tell a node that is about to apply an entry from one that never will. */
  private static StatusReport fetchStatus(ClusterAdmin admin) throws InterruptedException {
    ClusterStatus first = admin.status();
    StatusReport report = StatusReport.of(first);
    if (!report.healthy()) {
      return report;
    }
    long due = first.leader().orElseThrow().commitIndex();
    report = StatusReport.of(first, due);
    Stopwatch waited = new Stopwatch();
    while (!report.healthy() && waited.seconds() < APPLY_SECONDS) {
      Thread.sleep(POLL_MILLIS);
      report = StatusReport.of(admin.status(), due);
    }
    return report;
  }

  private StatusReport awaitHealth(ClusterAdmin admin) throws InterruptedException {
    Stopwatch waited = new Stopwatch();
    while (true) {
      try {
        StatusReport report = fetchStatus(admin);
        if (report.healthy() || waited.seconds() >= timeoutSeconds) {
          return report;
        }
      } catch (StoreException e) {
        if (e.code() != StoreException.Code.CLUSTER_UNAVAILABLE
            || waited.seconds() >= timeoutSeconds) {
          throw e;
        }
      }
      Thread.sleep(POLL_MILLIS);
    }
  }
}
