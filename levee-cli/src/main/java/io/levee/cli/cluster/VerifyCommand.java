package io.levee.cli.cluster;

import io.levee.cli.console.Exit;
import io.levee.cli.console.ProgressBar;
import io.levee.cli.console.Subcommand;
import io.levee.cli.option.Counts;
import io.levee.store.cluster.ClusterAdmin;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code levee cluster verify}. */
@Command(
    name = "verify",
    description = {
      "Compares the contents of all replicas at one log index.",
      "Each member reads and hashes its whole store, while the cluster keeps working."
    },
    footer = {
      "",
      "Example:",
      "  levee cluster verify --peers a=mq1:61700,b=mq2:61700",
      "",
      "Exit status:",
      "  0  all replicas are equal",
      "  1  replicas differ, or a member delivered no hash",
      "  2  invalid command line",
      "  3  there is no leader, or the command could not run"
    })
final class VerifyCommand extends Subcommand {

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Counts.class,
      description = "How long to wait for the hashes (default: ${DEFAULT-VALUE}).")
  private int timeoutSeconds = 600;

  @Mixin private Connection connection;

  @Override
  public Integer call() throws IOException {
    VerifyReport report;
    try (ClusterAdmin admin = connection.open();
        ProgressBar bar = output.progressBar()) {
      bar.progress("Waiting for the hashes", 0, 0);
      report = VerifyReport.of(admin.verify(Duration.ofSeconds(timeoutSeconds)));
    }
    output.print(report, report::print);
    return report.equal() ? Exit.DONE : Exit.BAD;
  }
}
