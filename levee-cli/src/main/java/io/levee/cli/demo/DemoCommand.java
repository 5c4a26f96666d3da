package io.levee.cli.demo;

import io.levee.cli.console.Exit;
import io.levee.cli.console.Subcommand;
import io.levee.cli.option.BodySizes;
import io.levee.cli.option.Counts;
import io.levee.cli.option.IndexConverter;
import io.levee.engine.IndexType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "demo",
    description = {
      "Kills a broker under load, restarts it, and counts lost and duplicated messages.",
      "The last line of output is 'sent=<n> received=<n> lost=<n> duplicated=<n>'."
    },
    footer = {
      "",
      "Example:",
      "  levee demo --messages 20000 --kills 3",
      "  levee demo --replicas 3",
      "",
      "Exit status:",
      "  0  no message was lost or duplicated, and the store is intact",
      "  1  messages were lost or duplicated, or the store is damaged",
      "  2  invalid command line",
      "  3  the demo could not run"
    })
public final class DemoCommand extends Subcommand {

  private static final int MIN_REPLICAS = 3;
  private static final int MAX_REPLICAS = 7;

  @Option(
      names = "--messages",
      converter = Counts.class,
      defaultValue = "100000",
      description = "Number of persistent messages to send (default: ${DEFAULT-VALUE}).")
  private int messages;

  @Option(
      names = "--size",
      converter = BodySizes.class,
      defaultValue = "1kb",
      description = "Body size of each message (default: ${DEFAULT-VALUE}).")
  private int size;

  @Option(
      names = "--producers",
      converter = Counts.class,
      defaultValue = "16",
      description = "Number of concurrent producers (default: ${DEFAULT-VALUE}).")
  private int producers;

  @Option(
      names = "--consumers",
      converter = Counts.class,
      defaultValue = "4",
      description = "Number of concurrent consumers (default: ${DEFAULT-VALUE}).")
  private int consumers;

  @Option(
      names = "--kills",
      converter = Counts.OrNone.class,
      defaultValue = "1",
      description = "Number of times to kill the broker (default: ${DEFAULT-VALUE}).")
  private int kills;

  @Option(
      names = "--replicas",
      converter = Counts.class,
      defaultValue = "1",
      description =
          "Number of brokers: 1, or 3 to 7 on a replicated store, whose leader is killed"
              + " (default: ${DEFAULT-VALUE}).")
  private int replicas;

  @Option(
      names = "--directory",
      paramLabel = "DIR",
      description =
          "New or empty data directory, kept after the run (default: a temporary directory).")
  private Path directory;

  @Option(
      names = "--index",
      paramLabel = "INDEX",
      converter = IndexConverter.class,
      description =
          "Index of a new store: leveldb or rocksdb (default: leveldb on a local Linux disk).")
  private IndexType index;

  @Override
  public Integer call() throws Exception {
    if (replicas != 1 && (replicas < MIN_REPLICAS || replicas > MAX_REPLICAS)) {
      throw usage(
          "--replicas must be 1 or between %d and %d, but is %d%s"
              .formatted(
                  MIN_REPLICAS,
                  MAX_REPLICAS,
                  replicas,
                  replicas < MIN_REPLICAS
                      ? ": the one node left after a kill is no majority"
                      : ""));
    }
    try (Workspace workspace =
        directory == null ? Workspace.temporary() : Workspace.in(directory)) {
      return run(workspace, brokers(workspace));
    }
  }

  private Brokers brokers(Workspace workspace) throws IOException {
    List<String> options = index == null ? List.of() : List.of("--index", index.id());
    return replicas == 1
        ? new SingleBroker(workspace, options)
        : new ReplicatedBrokers(workspace, replicas, options);
  }

  private int run(Workspace workspace, Brokers brokers) throws Exception {
    DemoPlan plan = new DemoPlan(messages, size, producers, consumers, kills);
    DemoReport report;
    try {
      report = new Demo(plan, workspace.directory(), brokers, output).run();
    } catch (Exception e) {
      if (workspace.isCancelled()) {
        return Exit.FAILED; // the signal caused the exception, and sets the exit status
      }
      workspace.keep();
      throw e;
    }
    output.print(report, report::print);
    if (!report.passed()) {
      workspace.keep();
      return Exit.BAD;
    }
    return Exit.DONE;
  }
}
