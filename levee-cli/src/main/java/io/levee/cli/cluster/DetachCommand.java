package io.levee.cli.cluster;

import io.levee.cli.admin.RootGuard;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.console.Exit;
import io.levee.cli.console.Plural;
import io.levee.cli.console.Subcommand;
import io.levee.cli.option.StoreConverter;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.cluster.Cluster;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.store.PlainText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code levee cluster detach}. */
@Command(
    name = "detach",
    description = {
      "Turns the directory of a stopped node into a single store.",
      "It applies the rest of the node's Raft log and deletes the Raft files. This cannot be"
          + " undone. Use the last leader, because another node may lack confirmed commits, and"
          + " do not start the other nodes again."
    },
    footer = {
      "",
      "Example:",
      "  levee cluster detach data/levee",
      "",
      "Exit status:",
      "  0  the directory holds a single store",
      "  1  it does, but confirmed commits may be lost (only with --accept-loss)",
      "  2  invalid command line",
      "  3  refused, or the command could not finish; it can be run again"
    })
final class DetachCommand extends Subcommand {

  record Report(String directory, long appliedEntries, List<String> possibleLosses) {}

  @Parameters(
      paramLabel = "DIR",
      converter = StoreConverter.class,
      description = "The node's directory, which contains 'store'.")
  private Path directory;

  @Option(
      names = "--accept-loss",
      description = "Go on even if the Raft log may have lost its last confirmed commits.")
  private boolean acceptsLoss;

  @Override
  public Integer call() throws IOException {
    StorePlace.in(directory, output::warn).requireNoBackup();
    RootGuard.requireOwn(directory);
    List<String> losses = new ArrayList<>();
    long applied =
        acceptsLoss
            ? Cluster.detach(directory, StoreOptions.DEFAULT, losses::add)
            : Cluster.detach(directory, StoreOptions.DEFAULT);
    String text =
        hasStore()
            ? "Applied %s of the Raft log. %s is now the directory of a single store."
                .formatted(Plural.of(applied, "entry", "entries"), directory)
            : "%s is no longer a node's directory. It has no store, because the node never joined."
                .formatted(directory);
    output.print(
        new Report(directory.toString(), applied, losses),
        out -> {
          out.println(PlainText.of(text));
          losses.forEach(loss -> out.println(PlainText.of("Commits may be lost: " + loss + ".")));
          out.println("Before you start it, remove all replication properties, TLS included.");
        });
    return losses.isEmpty() ? Exit.DONE : Exit.BAD;
  }

  /** The argument can be the node's directory or its store. */
  private boolean hasStore() {
    return Files.exists(directory.resolve(BrokerLayout.STORE))
        || StoreDirectory.hasIndex(directory);
  }
}
