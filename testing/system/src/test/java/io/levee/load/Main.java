package io.levee.load;

import io.levee.Checkout;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.load.Runner.Result;
import io.levee.load.StockBroker.Build;
import io.levee.system.TestBroker.Store;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The program behind {@code scripts/differential --load}. */
@Command(
    name = "differential --load",
    description = "Checks that Levee completes the work that KahaDB completes in a small heap.",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    exitCodeOnExecutionException = 3,
    footer = "%nExit status: 0 no fault, 1 a fault, 2 invalid command line, 3 could not run.")
final class Main implements Callable<Integer> {

  @Option(
      names = "--seed",
      split = ",",
      paramLabel = "N",
      description = "The first seed, or several.")
  private List<Long> firstSeeds = List.of(1L);

  @Option(names = "--count", paramLabel = "N", description = "Consecutive seeds to run from each.")
  private int count = 200;

  @Option(names = "--jobs", paramLabel = "N", description = "Scenarios to run in parallel.")
  private int jobs = 4;

  @Option(names = "--self-check", description = "Compare KahaDB with KahaDB.")
  private boolean selfCheck;

  @Option(names = "--release", paramLabel = "COMMIT", description = "Test a release's stored jars.")
  private String release;

  @Option(
      names = "--levee",
      split = ":",
      paramLabel = "PATH",
      description = "Test these jars, directories of jars or class directories.")
  private List<Path> levee = new ArrayList<>();

  @Option(names = "--jvm-option", paramLabel = "OPTION", description = "For the tested broker.")
  private List<String> jvmOptions = new ArrayList<>();

  @Option(names = "--timeout", paramLabel = "SECONDS", description = "Idle time that is a stall.")
  private int timeout = Run.STALL_SECONDS;

  @Option(names = "--verbose", description = "Also print the scenarios that pass.")
  private boolean verbose;

  @Option(names = "--directory", paramLabel = "DIR", description = "Where the brokers keep data.")
  private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

  public static void main(String[] arguments) {
    System.getProperties()
        .putIfAbsent(
            "log4j2.loggerContextFactory",
            "org.apache.logging.log4j.simple.SimpleLoggerContextFactory");
    System.exit(new CommandLine(new Main()).setExpandAtFiles(false).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (count < 1 || jobs < 1 || timeout < 1) {
      System.err.println("--count, --jobs and --timeout must be at least 1.");
      return 2;
    }
    long start = System.nanoTime();
    Path shared = Files.createTempDirectory(Files.createDirectories(directory), "load-classes-");
    ExecutorService pool = Executors.newFixedThreadPool(jobs);
    try {
      Runner runner = runner(shared.toAbsolutePath());
      Map<Long, Future<Boolean>> verdicts = new TreeMap<>();
      for (long first : firstSeeds) {
        for (int i = 0; i < count; i++) {
          verdicts.computeIfAbsent(first + i, seed -> pool.submit(() -> fails(runner, seed)));
        }
      }
      List<Long> failed = new ArrayList<>();
      for (var verdict : verdicts.entrySet()) {
        if (verdict.getValue().get()) {
          failed.add(verdict.getKey());
        }
      }
      System.out.printf(
          "scenarios=%d failed=%d %s seconds=%d%n",
          verdicts.size(),
          failed.size(),
          failed,
          Duration.ofNanos(System.nanoTime() - start).toSeconds());
      return failed.isEmpty() ? 0 : 1;
    } finally {
      pool.shutdownNow();
      DurableFiles.deleteTree(shared);
    }
  }

  private Runner runner(Path shared) throws Exception {
    StringBuilder repeat = new StringBuilder(selfCheck ? " --self-check" : "");
    levee.forEach(entry -> repeat.append(" --levee ").append(entry));
    jvmOptions.forEach(option -> repeat.append(" --jvm-option=").append(option));
    List<Path> tested = new ArrayList<>(levee);
    if (release != null) {
      repeat.append(" --release ").append(release);
      tested.add(Checkout.file("testing/compatibility/src/test/resources/jars/" + release));
    }
    String current = ClassPaths.with(List.of());
    List<String> options = new ArrayList<>(List.of("-cp", ClassPaths.with(tested)));
    String archive = "-XX:SharedArchiveFile=" + archiveClasses(current, shared);
    options.add(archive);
    options.addAll(jvmOptions);
    return new Runner(
        new Build(Store.KAHADB, List.of("-cp", current, archive)),
        new Build(selfCheck ? Store.KAHADB : Store.LEVEE, options),
        Duration.ofSeconds(timeout),
        directory.toAbsolutePath(),
        repeat.toString());
  }

  /** Class loading is most of a broker's start, and the starts are much of a seed's CPU time. */
  private static Path archiveClasses(String classPath, Path shared) throws Exception {
    Path list = shared.resolve("classes.list");
    Build listing =
        new Build(Store.KAHADB, List.of("-cp", classPath, "-XX:DumpLoadedClassList=" + list));
    Scenario sample = Generator.sample();
    try (StockBroker broker = new StockBroker(listing, sample, shared.resolve("sample"))) {
      new Run(sample, broker, Duration.ofSeconds(Run.STALL_SECONDS), Map.of()).execute();
      broker.stop();
    }
    Path archive = shared.resolve("classes.jsa");
    ClassPaths.archive(list, archive);
    return archive;
  }

  private boolean fails(Runner runner, long seed) throws Exception {
    Result result = runner.compare(seed);
    boolean failed = !result.findings().isEmpty();
    System.out.print(result.summary() + "\n" + (failed || verbose ? result.details() : ""));
    return failed;
  }
}
