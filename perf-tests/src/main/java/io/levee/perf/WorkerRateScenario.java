package io.levee.perf;

import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.database.PostgresServer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares the rate of queue workers with that of another release, each in its own JVM. */
@Command(name = "worker-rate", description = "Measures queue workers against another release.")
final class WorkerRateScenario extends Scenario {

  private static final double MIN_RATIO = 0.95;

  @Option(
      names = "--baseline",
      paramLabel = "DIR",
      description = "Directory with the other release's levee-*.jar files.",
      defaultValue = "testing/compatibility/src/test/resources/jars/6d14cc1")
  private Path baseline;

  @Option(names = "--messages", description = "Jobs per round.", defaultValue = "10000")
  private int messages;

  @Option(names = "--rounds", description = "Rounds after as many to warm up.", defaultValue = "40")
  private int rounds;

  @Option(
      names = "--xa",
      description =
          "Each job inserts a row under XA, in a private server from Debian's postgresql.")
  private boolean xa;

  @Override
  void measure(Workplace workplace) throws IOException {
    require(messages > 0 && rounds > 1, "--messages must be positive, and --rounds at least 2");
    if (!xa) {
      compare(workplace, WorkerRound.class);
      return;
    }
    try (PostgresServer server =
        PostgresServer.create(workplace.fresh("postgresql"), "max_prepared_transactions=100")) {
      server.sql(XaWorkerRound.CREATE_TABLE);
      compare(workplace, XaWorkerRound.class, server.url(PostgresServer.ADMIN));
    }
  }

  private void compare(Workplace workplace, Class<?> main, String... arguments) throws IOException {
    String own = System.getProperty("java.class.path");
    String other = baselineJars() + File.pathSeparator + own;
    List<Double> ratios = new ArrayList<>();
    try (ChildProcess now = start(own, main, workplace.fresh("now"), arguments);
        ChildProcess before = start(other, main, workplace.fresh("before"), arguments)) {
      for (int round = -rounds; round < rounds; round++) {
        boolean nowFirst = round % 2 == 0;
        double first = nanos(nowFirst ? now : before);
        double second = nanos(nowFirst ? before : now);
        if (round >= 0) {
          ratios.add(nowFirst ? second / first : first / second);
        }
      }
    }
    double mean = ratios.stream().mapToDouble(Math::log).sum() / rounds;
    double squares = ratios.stream().mapToDouble(r -> Math.pow(Math.log(r) - mean, 2)).sum();
    print("16 workers with synced acknowledgements, geometric mean of %d rounds:", rounds);
    atLeast("worker_rate_to_baseline", Math.exp(mean), MIN_RATIO, "times");
    metric("worker_rate_standard_error", 100 * Math.sqrt(squares / (rounds - 1) / rounds), "%");
  }

  private String baselineJars() throws IOException {
    require(Files.isDirectory(baseline), "--baseline is not a directory: " + baseline);
    try (Stream<Path> files = Files.list(baseline)) {
      String jars =
          files
              .filter(jar ->
                  jar.getFileName().toString().matches("levee-(store-|dtx|narayana).*\\.jar"))
              .map(Path::toString)
              .collect(Collectors.joining(File.pathSeparator));
      require(!jars.isEmpty(), "--baseline has no levee-store-*.jar: " + baseline);
      require(
          !xa || jars.contains("levee-narayana"),
          "--xa needs a --baseline with levee-narayana, such as a checkout's examples/target/lib");
      return jars;
    }
  }

  private static ChildProcess start(
      String classPath, Class<?> main, Path store, String... arguments) throws IOException {
    return Launcher.java(classPath, List.of("-Xmx512m"), main)
        .arguments(store.toString())
        .arguments(arguments)
        .start();
  }

  /** Skips the lines of the store's log. */
  private double nanos(ChildProcess child) throws IOException {
    child.sendLine(Integer.toString(messages));
    StringBuilder log = new StringBuilder();
    for (String line = child.readLine(); line != null; line = child.readLine()) {
      if (line.matches("\\d+")) {
        return Long.parseLong(line);
      }
      log.append('\n').append(line);
    }
    throw new IOException("a worker process ended:" + log);
  }
}
