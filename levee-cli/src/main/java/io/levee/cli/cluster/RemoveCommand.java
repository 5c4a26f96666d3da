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

/** {@code levee cluster remove}. */
@Command(
    name = "remove",
    description = {
      "Removes a member, which need not be running.",
      "A leader first hands its role to another node. The removed node can come back only with an empty directory."
    },
    footer = {
      "",
      "Example:",
      "  levee cluster remove c --peers a=mq1:61700,b=mq2:61700",
      "",
      "Exit status:",
      "  0  the node is no longer a member",
      "  2  invalid command line",
      "  3  refused, or timed out; after a timeout it may still take effect"
    })
final class RemoveCommand extends Subcommand {

  record Report(String removed) {}

  @Parameters(
      paramLabel = "ID",
      converter = NameConverter.class,
      description = "The node to remove.")
  private String nodeId;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Counts.class,
      description = "How long to keep trying (default: ${DEFAULT-VALUE}).")
  private int timeoutSeconds = 60;

  @Mixin private Connection connection;

  @Override
  public Integer call() throws IOException {
    try (ClusterAdmin admin = connection.open()) {
      admin.remove(nodeId, Duration.ofSeconds(timeoutSeconds));
    }
    output.print(
        new Report(nodeId),
        out ->
            out.println(
                "Node "
                    + nodeId
                    + " is no longer a member. Stop it if it is running. To add it again, empty its directory first."));
    return Exit.DONE;
  }
}
