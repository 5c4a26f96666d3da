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

/** What a report says, in its order, for somebody who sees one for the first time. */
final class Contents {

  /** How a goal that holds is marked. */
  static final String HOLDS = "✓ holds";

  /** How one is that does not. */
  static final String FAILS = "✗ does not hold";

  private final Map<String, Contestant> contestants;
  private final List<Block> blocks = new ArrayList<>();

  private Contents(List<Run> runs) {
    contestants = contestants(runs);
  }

  /** All who took part, by their names. */
  static Map<String, Contestant> contestants(List<Run> runs) {
    Set<String> names = new LinkedHashSet<>();
    runs.forEach(run -> run.results().forEach(result -> names.addAll(result.turns().keySet())));
    return Contestant.all(names);
  }

  /** That of a report on these runs. */
  static List<Block> of(List<Run> runs) {
    Contents contents = new Contents(runs);
    contents.introduce();
    contents.goals(runs);
    contents.whoIsWho();
    runs.forEach(contents::run);
    return contents.blocks;
  }

  private void introduce() {
    blocks.add(new Heading(1, "How fast Levee is"));
    blocks.add(
        new Text(
            "Levee keeps messages safe on the disk. Here it does the same work as the stores that"
                + " one could take instead, on the same machine, in turn and round after round. A"
                + " figure is the median of the rounds; behind it stand the lowest and the highest."
                + " Some do less than others by default: \"Who is who\" says what."
                + " Speeds differ from machine to machine, so what counts is how the contestants"
                + " compare, and that within a workload: those with many sizes have turns of a"
                + " second, after which a broker is not as fast yet as in longer ones."
                + " `./levee perf run goals goals-long` measures the goals again, `./levee perf run all`"
                + " everything, and `./levee perf report` makes this report of it; with `--html`, in charts."));
    blocks.add(
        new Text(
            "Clients run in the process of their broker, and count in its processor time and memory."
                + " Waits for the disk are those of the whole machine. A store may go on to rewrite its"
                + " files after a turn: that counts in processor time and bytes written, and not in the"
                + " operations a second. What it can keep up lies between these and the operations a second"
                + " until it is at rest."));
  }

  private void goals(List<Run> runs) {
    List<Verdict> all = runs.stream().flatMap(run -> run.verdicts().stream()).toList();
    List<Verdict> asked = all.stream().filter(Verdict::isAsked).toList();
    if (!asked.isEmpty()) {
      blocks.add(new Heading(2, "Goals"));
      blocks.add(
          new Text(
              "%d of %d goals hold."
                  .formatted(asked.stream().filter(Verdict::held).count(), asked.size())));
      blocks.add(new Grid("What must hold", verdicts(runs, true), false));
      asked.stream().filter(each -> !each.held()).forEach(this::explain);
    }
    if (asked.size() < all.size()) {
      blocks.add(new Heading(2, "At a glance"));
      blocks.add(new Grid("How the contestants compare", verdicts(runs, false), false));
    }
  }

  private void explain(Verdict failed) {
    if (!failed.why().isEmpty()) {
      String what = Words.verdict(failed.about(), contestants);
      blocks.add(new Text("%s does not hold. %s".formatted(what, failed.why())));
    }
  }

  private List<List<String>> verdicts(List<Run> runs, boolean asked) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        asked
            ? List.of("What", "Found", "Asked", "Result", "Run")
            : List.of("What", "Found", "Run"));
    for (Run run : runs) {
      run.verdicts().stream()
          .filter(each -> each.isAsked() == asked)
          .forEach(each -> rows.add(row(each, run)));
    }
    return rows;
  }

  private List<String> row(Verdict verdict, Run run) {
    List<String> row = new ArrayList<>();
    row.add(Words.verdict(verdict.about(), contestants));
    row.add(Tables.spread(verdict.value(), verdict.unit().equals("x") ? "×" : ""));
    if (verdict.isAsked()) {
      row.add(verdict.bound().replace(">=", "at least").replace("<=", "at most"));
      row.add(verdict.held() ? HOLDS : FAILS);
    }
    row.add(run.label());
    return row;
  }

  private void whoIsWho() {
    blocks.add(new Heading(2, "Who is who"));
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("Contestant", "What it is"));
    contestants.values().forEach(each -> rows.add(List.of(each.title(), each.about())));
    blocks.add(new Grid("The contestants", rows, false));
  }

  private void run(Run run) {
    blocks.add(new Heading(2, run.title()));
    String day = run.startedAt().substring(0, "2026-01-01".length());
    String rounds = Words.setting("rounds", run.rounds());
    blocks.add(
        new Text(
            "Workload `%s`, measured on %s in %s. %s"
                .formatted(run.workload(), day, rounds, run.about())
                .strip()));
    List<Sweep> trials = Sweep.of(run);
    for (Sweep trial : trials) {
      if (trials.size() > 1) {
        blocks.add(new Heading(3, trial.title()));
      }
      trial(trial);
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("Part", "What it is"));
    run.environment().facts().forEach((name, value) -> rows.add(List.of(name, value)));
    blocks.add(new Heading(3, "Where it was measured"));
    blocks.add(new Grid("Machine and versions", rows, false));
  }

  private void trial(Sweep sweep) {
    if (!sweep.fixed().isEmpty()) {
      blocks.add(new Text("With " + Words.settings(sweep.fixed()) + "."));
    }
    Charts.of(sweep).forEach(chart -> blocks.add(new Drawing(chart)));
    for (Result result : sweep.results()) {
      String setting = sweep.varied(result);
      String title = setting.isEmpty() ? "All figures" : "All figures with " + setting;
      blocks.add(new Grid(title, figures(result), true));
    }
    new Stalls(sweep, contestants).table().ifPresent(blocks::add);
  }

  private List<List<String>> figures(Result result) {
    List<List<String>> rows = new ArrayList<>();
    List<String> head = new ArrayList<>(List.of("Figure"));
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
              .map(
                  all ->
                      "%s at first, %s at last, at most %s"
                          .formatted(
                              Tables.number(values[0]),
                              Tables.number(values[values.length - 1]),
                              Tables.number(all.max())))
              .orElse(""));
    }
    return row;
  }
}
