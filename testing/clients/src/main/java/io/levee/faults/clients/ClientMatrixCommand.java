package io.levee.faults.clients;

import io.levee.faults.CampaignCommand;
import io.levee.faults.CommandLine;
import io.levee.faults.Main;
import io.levee.faults.OtherCheckout;
import io.levee.faults.clients.model.Disruption;
import io.levee.faults.clients.model.Stack;
import io.levee.faults.clients.model.Store;
import io.levee.faults.clients.oracle.Finding;
import io.levee.faults.clients.oracle.Outcome;
import io.levee.faults.clients.oracle.Table;
import io.levee.faults.clients.oracle.Verdict;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code scripts/client-matrix}, whose header explains the options. */
public final class ClientMatrixCommand implements CampaignCommand {

  private static final int PRINTED_WIDTH = 200;

  private final Map<Store, Outcome> outcomes = new EnumMap<>(Store.class);
  private Settings settings;
  private List<Store> stores;
  private boolean keep;
  private int finishedRuns;

  @Override
  public void parse(List<String> words) throws IOException {
    CommandLine line = new CommandLine(words, Set.of("--keep"));
    List<Stack> stacks = select(line, "--stacks", Stack.values());
    List<Disruption> events = select(line, "--events", Disruption.values());
    stores = select(line, "--stores", Store.values());
    int seeds = line.number("--seeds", 1).orElse(5);
    long seed = line.seed();
    keep = line.flag("--keep");
    Optional<OtherCheckout> checkout =
        line.value("--checkout").map(Path::of).map(OtherCheckout::new);
    line.requireNoMore(0);
    String levee = checkout.isPresent() ? ClassPaths.broker(checkout.get()) : ClassPaths.OWN;
    settings = new Settings(stacks, events, seed, seeds, levee);
  }

  /** Returns the constants that a list names, or all if the option is missing. */
  private static <E> List<E> select(CommandLine line, String option, E[] constants) {
    List<String> known = Stream.of(constants).map(Object::toString).toList();
    List<String> names =
        line.values(option).stream().flatMap(list -> Stream.of(list.split(",", -1))).toList();
    for (String name : names) {
      if (!known.contains(name)) {
        throw new IllegalArgumentException(
            "%s needs some of %s, not '%s'".formatted(option, known, name));
      }
    }
    return Stream.of(constants)
        .filter(e -> names.isEmpty() || names.contains(e.toString()))
        .toList();
  }

  @Override
  public void printUsage(String problem, PrintStream out, PrintStream err) {
    err.println("client-matrix: " + problem);
    err.println("See scripts/client-matrix --help.");
  }

  @Override
  public int run(PrintStream out, PrintStream err) throws IOException {
    List<MatrixRun> runs =
        stores.stream()
            .flatMap(
                store ->
                    Stream.of(false, true).map(leader -> new MatrixRun(settings, store, leader)))
            .filter(run -> !settings.rounds(run.leader()).isEmpty())
            .toList();
    for (MatrixRun run : runs) {
      CampaignCommand.runInDirectory(
          "levee-client-matrix-",
          run.name(),
          keep,
          out,
          err,
          directory -> runIn(directory, run, out));
    }
    List<Finding> counting =
        Verdict.against(
            outcomes.getOrDefault(Store.LEVEE, Outcome.NONE),
            outcomes.getOrDefault(Store.KAHADB, Outcome.NONE));
    outcomes.forEach((store, outcome) -> printFirstOfEachCell(store, outcome, counting, out));
    new Table(settings.stacks(), settings.events(), outcomes, counting)
        .lines()
        .forEach(out::println);
    boolean good = counting.isEmpty() && finishedRuns == runs.size();
    out.printf(
        "client-matrix: %s. %d of %d runs finished, and %d findings count against Levee.%n",
        good ? "passed" : "FAILED", finishedRuns, runs.size(), counting.size());
    return good ? Main.GOOD : Main.BAD;
  }

  private boolean runIn(Path directory, MatrixRun run, PrintStream out) throws Exception {
    out.printf("%s: with --seed %d in %s%n", run.name(), settings.firstSeed(), directory);
    Outcome outcome = run.run(directory, out);
    outcomes.merge(run.store(), outcome, Outcome::plus);
    finishedRuns++;
    if (!outcome.findings().isEmpty()) {
      List<String> lines = outcome.findings().stream().map(Finding::toString).toList();
      Path file = Files.write(directory.resolve("findings.txt"), lines);
      out.printf("%s: %d findings in %s%n", run.name(), lines.size(), file);
    }
    return outcome.findings().isEmpty();
  }

  private void printFirstOfEachCell(
      Store store, Outcome outcome, List<Finding> counting, PrintStream out) {
    Set<List<Object>> printed = new HashSet<>();
    for (Finding finding : outcome.findings()) {
      if (printed.add(List.of(finding.client(), finding.round().event(), finding.kind()))) {
        String mark = store == Store.LEVEE && counting.contains(finding) ? "! " : "  ";
        String rounds =
            outcomes.entrySet().stream()
                .map(other -> other.getKey() + " " + Verdict.badRounds(other.getValue(), finding))
                .collect(Collectors.joining(", "));
        String line = "%s%s [bad rounds: %s] %s".formatted(mark, store, rounds, finding);
        out.println(line.substring(0, Math.min(line.length(), PRINTED_WIDTH)));
      }
    }
  }
}
