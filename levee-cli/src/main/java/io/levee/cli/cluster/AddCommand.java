package io.levee.cli.cluster;

import io.levee.cli.console.Exit;
import io.levee.cli.console.ProgressBar;
import io.levee.cli.console.Subcommand;
import io.levee.cli.option.Counts;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.Peer;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code levee cluster add}. */
@Command(
    name = "add",
    description = {
      "Makes a running node a member.",
      "Start the node first, on an empty directory and with a peer list that includes it. The command waits until the node has copied the store."
    },
    footer = {
      "",
      "Example:",
      "  levee cluster add d=mq4:61700 --peers a=mq1:61700,b=mq2:61700",
      "",
      "Exit status:",
      "  0  the node is a member",
      "  2  invalid command line",
      "  3  refused, or timed out; after a timeout it may still take effect"
    })
final class AddCommand extends Subcommand {

  record Report(String added, String address) {}

  @Parameters(
      paramLabel = "ID=HOST:PORT",
      converter = PeerConverter.class,
      description = "The new node, as in its own peer list.")
  private Peer peer;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Counts.class,
      description = "How long to keep trying (default: ${DEFAULT-VALUE}).")
  private int timeoutSeconds = 600;

  @Mixin private Connection connection;

  @Override
  public Integer call() throws IOException {
    try (ClusterAdmin admin = connection.open();
        ProgressBar bar = output.progressBar()) {
      bar.progress("Waiting for node " + peer.id() + " to join", 0, 0);
      admin.add(peer, Duration.ofSeconds(timeoutSeconds));
    }
    output.print(
        new Report(peer.id(), peer.address()),
        out -> out.println("Node " + peer + " is a member."));
    return Exit.DONE;
  }

  static final class PeerConverter implements ITypeConverter<Peer> {
    @Override
    public Peer convert(String text) {
      try {
        return Peer.parse(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }
}
