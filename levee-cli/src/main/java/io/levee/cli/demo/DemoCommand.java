package io.levee.cli.demo;

import io.levee.cli.console.Exit;
import io.levee.cli.console.Output;
import io.levee.cli.option.BodySizes;
import io.levee.cli.option.Counts;
import io.levee.cli.option.IndexConverter;
import io.levee.engine.IndexType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "demo",
    description = {
      "Kills a broker under load, restarts it, and counts lost and duplicated messages.",
      "The last line of output is 'sent=<n> received=<n> lost=<n> duplicated=<n>'."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Example:",
      "  levee demo --messages 20000 --kills 3",
      "",
      "Exit status:",
      "  0  no message was lost or duplicated, and the store is intact",
      "  1  messages were lost or duplicated, or the store is damaged",
      "  2  invalid command line",
      "  3  the demo could not run"
    })
public final class DemoCommand implements Callable<Integer> {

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
          "Index of a new store: leveldb or rocksdb (default: leveldb where its library loads).")
  private IndexType index;

  @Mixin private Output output;

  @Override
  public Integer call() throws Exception {
    DemoPlan plan = new DemoPlan(messages, size, producers, consumers, kills);
    Path place = directory == null ? Files.createTempDirectory("levee-demo-") : prepare(directory);
    List<String> brokerOptions = index == null ? List.of() : List.of("--index", index.id());
    DemoReport report = new Demo(plan, place, brokerOptions, output).run();
    output.print(report, report::print);
    boolean good = report.passed();
    if (good && directory == null) {
      delete(place);
    }
    return good ? Exit.DONE : Exit.BAD;
  }

  /** What lies in the store already would be received too. */
  private static Path prepare(Path directory) throws IOException {
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw new IOException(directory + " is not a directory");
    }
    Files.createDirectories(directory);
    try (Stream<Path> files = Files.list(directory)) {
      if (files.findAny().isPresent()) {
        throw new IOException(directory + " is not empty. Choose a new or empty directory.");
      }
    }
    return directory;
  }

  private static void delete(Path directory) throws IOException {
    List<Path> files;
    try (Stream<Path> walk = Files.walk(directory)) {
      files = walk.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path file : files) {
      Files.delete(file);
    }
  }
}
