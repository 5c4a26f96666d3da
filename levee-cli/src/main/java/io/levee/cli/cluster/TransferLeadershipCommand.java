package io.levee.cli.cluster;

import io.levee.cli.console.Exit;
import io.levee.cli.console.Subcommand;
import io.levee.cli.option.Counts;
import io.levee.cli.option.NameConverter;
import io.levee.store.cluster.ClusterAdmin;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code levee cluster transfer}. */
@Command(
    name = "transfer",
    description = {
      "Makes a node the leader.",
      "The broker on the former leader becomes a standby, and its clients fail over."
    },
    footer = {
      "",
      "Example:",
      "  levee cluster transfer b --peers a=mq1:61700,b=mq2:61700",
      "",
      "Exit status:",
      "  0  the node is the leader",
      "  2  invalid command line",
      "  3  refused, or timed out; after a timeout it may still take effect"
    })
final class TransferLeadershipCommand extends Subcommand {

  record Report(String leader) {}

  @Parameters(paramLabel = "ID", converter = NameConverter.class, description = "The new leader.")
  private String nodeId;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Counts.class,
      description = "How long to keep trying (default: ${DEFAULT-VALUE}).")
  private int timeoutSeconds = 30;

  @Mixin private Connection connection;

  @Override
  public Integer call() throws IOException {
    try (ClusterAdmin admin = connection.open()) {
      admin.transfer(nodeId, Duration.ofSeconds(timeoutSeconds));
    }
    output.print(new Report(nodeId), out -> out.println("Node " + nodeId + " is the leader."));
    return Exit.DONE;
  }
}
