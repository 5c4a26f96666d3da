package io.levee.conformance;

import io.levee.conformance.TestOutcome.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The program behind {@code scripts/activemq-conformance}. */
@Command(
    name = "activemq-conformance",
    description = "Runs ActiveMQ's own test classes, unmodified, on KahaDB and on Levee.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Exit status:",
      "  0  every test that passes on KahaDB passes on Levee",
      "  1  a test fails only on Levee, or a class never opened a Levee store",
      "  2  invalid command line",
      "  3  the classes could not be run"
    })
final class Main implements Callable<Integer> {

  @Parameters(
      paramLabel = "CLASS",
      description =
          "Run only classes whose name contains one of these strings (default: all listed).")
  private List<String> wanted = List.of();

  @Option(names = "--quick", description = "Run only the classes marked quick.")
  private boolean quick;

  @Option(
      names = "--on",
      paramLabel = "STORE",
      description =
          "Run on one store only, kahadb or levee, and reuse the other's saved results."
              + " If KahaDB has none, they are read from the report.")
  private List<Store> stores = List.of(Store.values());

  @Option(
      names = "--jobs",
      paramLabel = "N",
      description = "Number of classes to run in parallel (default: one per processor).")
  private int jobs = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--limit",
      paramLabel = "MINUTES",
      defaultValue = "15",
      description = "Timeout per class (default: ${DEFAULT-VALUE}).")
  private int limitMinutes;

  @Option(
      names = "--results",
      paramLabel = "DIR",
      defaultValue = "testing/conformance/target/results",
      description = "Directory for saved results (default: ${DEFAULT-VALUE}).")
  private Path results;

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description = "Markdown report to update with the classes that were run.")
  private Path report;

  @Option(
      names = "--report-only",
      description = "Run no tests; update the report from saved results.")
  private boolean reportOnly;

  @Option(
      names = "--commit",
      paramLabel = "ID",
      description = "Levee commit to record in the report. Set by the script.")
  private String commit = LeveeCommits.UNKNOWN;

  private Main() {}

  /** The program. */
  public static void main(String[] args) {
    Runtime.getRuntime().addShutdownHook(new Thread(Main::endProcesses));
    System.exit(run(args));
  }

  /** Returns the exit status. */
  static int run(String... args) {
    return new CommandLine(new Main())
        .setExpandAtFiles(false)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExitCodeExceptionMapper(failure -> 3)
        .execute(args);
  }

  /** Whoever breaks off the run shall not leave brokers behind. */
  private static void endProcesses() {
    ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    ClassList list = ClassList.load();

    ClassRunner runner =
        new ClassRunner(results, Network.ofThisMachine(), Duration.ofMinutes(limitMinutes), commit);
    List<ListedClass> chosen = list.classes().stream().filter(this::isChosen).toList();
    if (!reportOnly) {
      runner.runAll(chosen, stores, jobs, Main::print);
    }
    List<Comparison> comparisons = new ArrayList<>();
    for (ListedClass test : chosen) {
      comparisons.add(
          new Comparison(test, runner.last(test, Store.KAHADB), runner.last(test, Store.LEVEE)));
    }
    Report document = new Report(list);
    if (report != null) {
      renew(document, comparisons, runner);
    }
    return judge(document, comparisons);
  }

  private void renew(Report document, List<Comparison> comparisons, ClassRunner runner)
      throws IOException {
    document.read(report);
    for (Comparison comparison : comparisons) {
      document.renew(comparison);
      if (comparison.levee().isPresent()) {
        document.ranAt(comparison.test().name(), runner.lastCommit(comparison.test()));
      }
    }
    Files.write(report, document.lines());
  }

  private boolean isChosen(ListedClass test) {
    return (!quick || test.quick())
        && (wanted.isEmpty() || wanted.stream().anyMatch(test.name()::contains));
  }

  private static void print(ListedClass test, Store store, ClassResult result) {
    System.out.printf(
        "%-8s %-60s %3d of %3d passed in %3d s%n",
        store.id(),
        test.name(),
        result.count(Kind.PASSED),
        result.tests().size(),
        result.seconds());
  }

  private static int judge(Report document, List<Comparison> comparisons) {
    boolean bad = false;
    for (Comparison comparison : comparisons) {
      for (TestOutcome worse : document.worse(comparison)) {
        System.out.printf(
            "WORSE    %s %s: %s%n", comparison.test().name(), worse.name(), worse.reason());
        bad = true;
      }
      if (comparison.isVacuous()) {
        System.out.printf("VACUOUS  %s: never opened a Levee store%n", comparison.test().name());
        bad = true;
      }
    }
    return bad ? 1 : 0;
  }
}
