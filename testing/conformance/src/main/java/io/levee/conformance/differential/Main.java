package io.levee.conformance.differential;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The program behind {@code scripts/differential}. */
@Command(
    name = "differential",
    description = "Compares what clients observe on KahaDB and on Levee in random scenarios.",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    exitCodeOnExecutionException = 3,
    footer =
        "%nExit status: 0 no difference, 1 a difference, 2 invalid command line, 3 could not run.")
final class Main implements Callable<Integer> {

  @Option(
      names = "--seed",
      split = ",",
      paramLabel = "N",
      description = "The first seed, or several.")
  private List<Long> firstSeeds = List.of(1L);

  @Option(names = "--count", paramLabel = "N", description = "Consecutive seeds to run from each.")
  private int count = 500;

  @Option(names = "--jobs", paramLabel = "N", description = "Scenarios to run in parallel.")
  private int jobs = 8;

  @Option(names = "--shrink", description = "Reduce each differing scenario before printing it.")
  private boolean shrink;

  @Option(names = "--self-check", description = "Compare KahaDB with KahaDB.")
  private boolean selfCheck;

  @Option(
      names = "--directory",
      paramLabel = "DIR",
      description = "Where the brokers keep their data.")
  private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

  private final AtomicInteger intended = new AtomicInteger();

  public static void main(String[] arguments) {
    System.getProperties()
        .putIfAbsent("log4j2.configurationFile", "log4j2-differential.properties");
    System.exit(new CommandLine(new Main()).setExpandAtFiles(false).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (count < 1 || jobs < 1) {
      System.err.println(
          "--count and --jobs must be at least 1, but are " + count + " and " + jobs + ".");
      return 2;
    }
    Runner runner =
        new Runner(
            Files.createDirectories(directory), selfCheck ? StoreSetup::kahaDb : StoreSetup::levee);
    long start = System.nanoTime();
    ExecutorService pool = Executors.newFixedThreadPool(jobs);
    Map<Long, Future<Boolean>> verdicts = new TreeMap<>();
    for (long first : firstSeeds) {
      for (int i = 0; i < count; i++) {
        verdicts.computeIfAbsent(first + i, seed -> pool.submit(() -> differs(runner, seed)));
      }
    }
    pool.shutdown();
    List<Long> different = new ArrayList<>();
    for (var verdict : verdicts.entrySet()) {
      if (verdict.getValue().get()) {
        different.add(verdict.getKey());
      }
    }
    System.out.printf(
        "scenarios=%d intended=%d different=%d %s seconds=%d%n",
        verdicts.size(),
        intended.get(),
        different.size(),
        different,
        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start));
    return different.isEmpty() ? 0 : 1;
  }

  private boolean differs(Runner runner, long seed) throws IOException, InterruptedException {
    Result result = runner.compare(Generator.scenario(seed));
    if (result.differs()) {
      System.out.println((shrink ? runner.shrink(result) : result).report() + "\n");
    }
    result
        .intended()
        .ifPresent(kind -> {
          intended.incrementAndGet();
          System.out.printf(
              "Intended difference in seed %d at step %d: %s%n",
              seed, result.firstDifference(), kind);
        });
    return result.differs();
  }
}
