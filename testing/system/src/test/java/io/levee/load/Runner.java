package io.levee.load;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.load.Comparison.Finding;
import io.levee.load.StockBroker.Build;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs a seed on both builds. {@code options} are those of the command that repeats it. */
record Runner(Build reference, Build candidate, Duration timeout, Path directory, String options) {

  /** ActiveMQ has races of its own, so a finding must hold against this many more runs of it. */
  private static final int CONFIRMATIONS = 2;

  record Result(List<Finding> findings, String summary, String details) {}

  /** Keeps the brokers' logs if it finds a fault. */
  Result compare(long seed) throws Exception {
    Scenario scenario = Generator.scenario(seed);
    Path home = Files.createTempDirectory(directory, "load-" + seed + "-");
    var expected = run(scenario, reference, home.resolve("reference"), Map.of());
    var actual = run(scenario, candidate, home.resolve("candidate"), expected);
    Comparison comparison = new Comparison(expected, actual);
    List<Finding> suspected = comparison.findings();
    List<Finding> findings = suspected;
    for (int i = 0; i < CONFIRMATIONS && !findings.isEmpty(); i++) {
      var again = run(scenario, reference, home.resolve("confirmation" + i), Map.of());
      findings =
          findings.stream().filter(new Comparison(again, actual).findings()::contains).toList();
    }
    List<Outcome> items = expected.values().stream().flatMap(List::stream).toList();
    String summary =
        "seed %d: %s (backlog %d %%, expiry scan each %d s; the reference completed %d of %d items%s)"
            .formatted(
                seed,
                !findings.isEmpty()
                    ? "FAILED " + faults(findings)
                    : suspected.isEmpty()
                        ? "ok"
                        : "ok, the reference varies in " + faults(suspected),
                scenario.backlogPercent(),
                scenario.scanMillis() / 1000,
                items.stream().filter(item -> item.completed).count(),
                scenario.all(Scenario.Work.class).count(),
                items.stream().anyMatch(item -> item.brokerDied) ? " and died" : "");
    String details = comparison.describe(scenario, findings);
    if (findings.isEmpty()) {
      DurableFiles.deleteTree(home);
    } else {
      details +=
          "  Logs: %s%n  Repeat: scripts/differential --load --seed %d --count 1%s%n"
              .formatted(home, seed, options);
    }
    return new Result(findings, summary, details);
  }

  private static List<Comparison.Fault> faults(List<Finding> findings) {
    return findings.stream().map(Finding::fault).distinct().toList();
  }

  private Map<Integer, List<Outcome>> run(
      Scenario scenario, Build build, Path data, Map<Integer, List<Outcome>> expected)
      throws Exception {
    try (StockBroker broker = new StockBroker(build, scenario, Files.createDirectory(data))) {
      return new Run(scenario, broker, timeout, expected).execute();
    } finally {
      DurableFiles.deleteTree(data);
    }
  }
}
