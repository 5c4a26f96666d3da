package io.levee.perf.report;

import io.levee.perf.report.Block.Drawing;
import io.levee.perf.report.Block.Grid;
import io.levee.perf.report.Block.Heading;
import io.levee.perf.report.Block.Text;
import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Spread;
import io.levee.perf.result.Turn;
import io.levee.perf.result.Verdict;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The sections of a report, in order. */
final class Contents {

  /** The mark of a goal that is met. */
  static final String HOLDS = "✓ met";

  /** The mark of a goal that is missed. */
  static final String FAILS = "✗ not met";

  private final Map<String, Contestant> contestants;
  private final List<Block> blocks = new ArrayList<>();

  private Contents(List<Run> runs) {
    contestants = contestants(runs);
  }

  /** Returns the peers of these runs, by name. */
  static Map<String, Contestant> contestants(List<Run> runs) {
    Set<String> names = new LinkedHashSet<>();
    runs.forEach(run -> run.results().forEach(result -> names.addAll(result.turns().keySet())));
    return Contestant.all(names);
  }

  /** Returns the blocks of a report on these runs. */
  static List<Block> of(List<Run> runs) {
    Contents contents = new Contents(runs);
    contents.introduce();
    contents.goals(runs);
    contents.whoIsWho();
    runs.forEach(contents::run);
    return contents.blocks;
  }

  private void introduce() {
    blocks.add(new Heading(1, "Levee benchmark report"));
    blocks.add(
        new Text(
            "Levee and its peers run the same workloads on one machine, in interleaved rounds. Each"
                + " value is the median of the rounds, followed by their range, and for a ratio by its standard error. Peers differ in"
                + " durability: see the table of peers. Compare peers only within one workload,"
                + " because warm-up times differ between workloads. `./levee perf run` measures,"
                + " and `./levee perf report` writes this report."));
    blocks.add(
        new Text(
            "Clients run in their broker's JVM and count towards its CPU time and memory, unless a"
                + " workload's environment says that they run in another process. Fsyncs"
                + " are counted for the whole disk. Background work after a round, such as"
                + " compaction, counts towards CPU time and bytes written, but not towards"
                + " throughput. The sustainable rate is between the throughput with and without"
                + " that work."));
  }

  private void goals(List<Run> runs) {
    List<Verdict> all = runs.stream().flatMap(run -> run.verdicts().stream()).toList();
    List<Verdict> titled = all.stream().filter(each -> !each.title().isEmpty()).toList();
    if (!titled.isEmpty()) {
      blocks.add(new Heading(2, "Results"));
      String title = "Operations per second, unless the row gives a unit";
      blocks.add(new Grid(title, ResultTable.rows(titled, contestants), false));
    }
    List<Verdict> asked = all.stream().filter(Verdict::isAsked).toList();
    if (!asked.isEmpty()) {
      blocks.add(new Heading(2, "Goals"));
      blocks.add(new Text(Tables.tally(asked)));
      addUnlessEmpty("Goals and results", verdicts(runs, true));
      asked.stream().filter(each -> !each.held() || !each.goalMet()).forEach(this::explain);
    }
    List<List<String>> others = verdicts(runs, false);
    if (others.size() > 1) {
      blocks.add(new Heading(2, "Summary"));
      blocks.add(new Grid("Ratios and key metrics", others, false));
    }
  }

  private void addUnlessEmpty(String title, List<List<String>> rows) {
    if (rows.size() > 1) {
      blocks.add(new Grid(title, rows, false));
    }
  }

  private void explain(Verdict failed) {
    if (!failed.why().isEmpty()) {
      String what = Words.verdict(failed.about(), contestants);
      blocks.add(new Text("Not met: %s. %s".formatted(what, failed.why())));
    }
  }

  private List<List<String>> verdicts(List<Run> runs, boolean asked) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        asked
            ? List.of("Metric", "Measured", "Required", "Goal", "Result", "Run")
            : List.of("Metric", "Measured", "Run"));
    for (Run run : runs) {
      run.verdicts().stream()
          .filter(each -> each.title().isEmpty() && each.isAsked() == asked)
          .forEach(each -> rows.add(row(each, run)));
    }
    return rows;
  }

  private List<String> row(Verdict verdict, Run run) {
    List<String> row = new ArrayList<>();
    row.add(Words.verdict(verdict.about(), contestants));
    row.add(Tables.measured(verdict));
    if (verdict.isAsked()) {
      row.addAll(ResultTable.judgement(verdict));
    }
    row.add(run.label());
    return row;
  }

  private void whoIsWho() {
    blocks.add(new Heading(2, "Peers"));
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("Peer", "Description"));
    contestants.values().forEach(each -> rows.add(List.of(each.title(), each.about())));
    blocks.add(new Grid("Stores and brokers measured", rows, false));
  }

  private void run(Run run) {
    blocks.add(new Heading(2, run.syncDelay().qualifyTitle(run.title())));
    String day = run.startedAt().substring(0, "2026-01-01".length());
    boolean uniform =
        run.results().stream()
            .allMatch(result ->
                result.turns().values().stream().anyMatch(all -> all.size() == run.rounds()));
    String rounds = (uniform ? "" : "up to ") + Words.setting("rounds", run.rounds());
    blocks.add(
        new Text(
            "Workload `%s`, measured on %s in %s. %s"
                .formatted(run.workload(), day, rounds, run.about())
                .strip()));
    busyJits(run);
    List<Sweep> trials = Sweep.of(run);
    for (Sweep trial : trials) {
      if (trials.size() > 1) {
        blocks.add(new Heading(3, trial.title()));
      }
      trial(trial);
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("Item", "Value"));
    run.environment().facts().forEach((name, value) -> rows.add(List.of(Words.fact(name), value)));
    blocks.add(new Heading(3, "Environment"));
    blocks.add(new Grid("Machine and versions", rows, false));
  }

  private void busyJits(Run run) {
    List<String> busy = new ArrayList<>();
    for (Result result : run.results()) {
      for (String peer : result.turns().keySet()) {
        if (result.figure(peer, Turn.WARMED_UP).filter(each -> each.min() < 1).isPresent()) {
          busy.add("%s in `%s`".formatted(contestants.get(peer).title(), result.trial()));
        }
      }
    }
    if (!busy.isEmpty()) {
      blocks.add(
          new Text(
              "The warm-up reached its cap before the JIT was quiet: %s."
                  .formatted(String.join(", ", busy.stream().distinct().toList()))));
    }
  }

  private void trial(Sweep sweep) {
    if (!sweep.fixed().isEmpty()) {
      blocks.add(new Text("With " + Words.settings(sweep.fixed()) + "."));
    }
    Charts.of(sweep).forEach(chart -> blocks.add(new Drawing(chart)));
    for (Result result : sweep.results()) {
      String setting = sweep.varied(result);
      String title = setting.isEmpty() ? "All metrics" : "All metrics with " + setting;
      blocks.add(new Grid(title, figures(result), true));
    }
    new Stalls(sweep, contestants).table().ifPresent(blocks::add);
  }

  private List<List<String>> figures(Result result) {
    List<List<String>> rows = new ArrayList<>();
    List<String> head = new ArrayList<>(List.of("Metric"));
    result.turns().keySet().forEach(who -> head.add(contestants.get(who).title()));
    rows.add(head);
    for (String figure : new Sweep(List.of(result)).figures()) {
      List<String> row = new ArrayList<>(List.of(Words.figure(figure)));
      result
          .turns()
          .keySet()
          .forEach(
              who -> row.add(result.figure(who, figure).map(s -> Tables.spread(s, "")).orElse("")));
      rows.add(row);
    }
    Charts.series(result).forEach(name -> rows.add(overTime(result, name)));
    return rows;
  }

  private static List<String> overTime(Result result, String name) {
    List<String> row = new ArrayList<>(List.of(Words.figure(name) + " over time"));
    for (List<Turn> turns : result.turns().values()) {
      double[] values = Charts.last(turns, name).stream().mapToDouble(Chart.Point::y).toArray();
      row.add(
          Spread.of(values)
              .map(all ->
                  "start %s, end %s, peak %s"
                      .formatted(
                          Tables.number(values[0]),
                          Tables.number(values[values.length - 1]),
                          Tables.number(all.max())))
              .orElse(""));
    }
    return row;
  }
}
