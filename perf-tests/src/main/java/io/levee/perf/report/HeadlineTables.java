package io.levee.perf.report;

import io.levee.perf.report.Headline.Phase;
import io.levee.perf.report.Headline.Ratio;
import io.levee.perf.report.Headline.Rival;
import io.levee.perf.report.Headline.Row;
import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Spread;
import io.levee.perf.result.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tables of {@code docs/performance.md}, without the rows and columns that were not measured.
 */
public final class HeadlineTables {

  private static final String EMBEDDED = "headline-embedded";
  private static final List<String> LOWER_IS_BETTER = List.of("headline-restart", "headline-disk");
  private static final String BACKLOG = "deep-backlog";

  private record Column<R>(String title, Function<R, String> cell) {}

  private HeadlineTables() {}

  /**
   * Returns them as Markdown.
   *
   * @throws IllegalArgumentException if no run has one
   */
  public static String of(List<Run> runs) {
    List<String> tables = new ArrayList<>();
    Headline.of(runs).forEach(run -> tables.add(stock(run)));
    runs.stream()
        .filter(run -> run.workload().startsWith(BACKLOG))
        .forEach(run -> tables.add(backlog(run)));
    runs.stream()
        .filter(run -> run.workload().equals(EMBEDDED))
        .forEach(run -> tables.add(embedded(run)));
    tables.add(
        lowerIsBetter(
            runs.stream().filter(run -> LOWER_IS_BETTER.contains(run.workload())).toList()));
    tables.removeIf(String::isEmpty);
    if (tables.isEmpty()) {
      throw new IllegalArgumentException(
          "none of the results belongs to the headline; run 'levee perf run headline' or 'levee perf deep-backlog' first");
    }
    return String.join("\n", tables);
  }

  private static String stock(Headline run) {
    List<Column<Row>> columns = new ArrayList<>();
    String disk = run.run().syncDelay().disk();
    String title = run.run().workload().equals(Headline.EVERYDAY) ? disk + ", everyday" : disk;
    columns.add(new Column<>(title, row -> "`" + row.trial() + "`"));
    for (Phase phase : Phase.values()) {
      columns.add(
          new Column<>("Levee, " + phase.label, row -> run.value(row, phase, Headline.LEVEE)));
    }
    for (Rival rival : Rival.values()) {
      for (Phase phase : Phase.values()) {
        columns.add(
            new Column<>(
                "Against %s, %s".formatted(rival.label, phase.label),
                row -> ratio(run.ratio(row, phase, rival), rival != Rival.BARE_JOURNAL)));
      }
    }
    // The others have no ratio, and without Levee no peer has one.
    Map<String, Contestant> peers = Contents.contestants(List.of(run.run()));
    for (Contestant peer : peers.values()) {
      if (!peers.containsKey(Headline.LEVEE)
          || List.of("memory", "raw-log").contains(peer.name())) {
        for (Phase phase : Phase.values()) {
          columns.add(
              new Column<>(
                  peer.title() + ", " + phase.label, row -> run.value(row, phase, peer.name())));
        }
      }
    }
    return table(columns, Headline.ROWS);
  }

  /** A limit is not meant to be beaten, so a ratio to one is not {@code boldIfBehind}. */
  private static String ratio(Optional<Ratio> ratio, boolean boldIfBehind) {
    return ratio
        .map(each ->
            ratio(each.median(), each.verdict(), boldIfBehind && each.median() < 1, each.mark()))
        .orElse("");
  }

  private static String ratio(double value, Verdict verdict, boolean bold, String mark) {
    return (bold ? "**%s**" : "%s").formatted(Tables.number(value)) + mark + Tables.error(verdict);
  }

  private static String embedded(Run run) {
    String store = "levee-store";
    return table(
        List.of(
            new Column<>(
                run.syncDelay().qualifyTitle("Embedded store"),
                (Result result) -> Words.setting("threads", result.setting().get("threads"))),
            new Column<>("Levee", result -> Headline.rate(result, store)),
            new Column<>("Plain file", result -> Headline.rate(result, "raw-log")),
            new Column<>(
                "Against the plain file",
                result ->
                    ratio(
                        Headline.ratio(
                            run, result, result.setting().fill("embedded{threads}"), store),
                        false))),
        run.results());
  }

  /** A row for each title, whose verdicts have the same medians and different references. */
  private static String lowerIsBetter(List<Run> runs) {
    List<Verdict> verdicts =
        runs.stream()
            .flatMap(run -> run.verdicts().stream())
            .filter(each -> !each.title().isEmpty())
            .toList();
    Map<String, Contestant> peers = Contents.contestants(runs);
    List<Column<String>> columns = new ArrayList<>();
    columns.add(new Column<>("Lower is better", title -> title));
    for (Contestant peer : peers.values()) {
      columns.add(
          new Column<>(
              peer.title(),
              title ->
                  verdicts.stream()
                      .filter(each -> each.title().equals(title))
                      .filter(each -> each.medians().containsKey(peer.name()))
                      .map(each -> Tables.number(each.medians().get(peer.name())))
                      .findFirst()
                      .orElse("")));
    }
    for (Contestant peer : peers.values()) {
      columns.add(
          new Column<>(
              "Against " + peer.title(),
              title ->
                  verdicts.stream()
                      .filter(each -> each.title().equals(title))
                      .filter(each -> each.reference().equals(peer.name()))
                      .map(
                          each -> ratio(each.value().median(), each, each.value().median() > 1, ""))
                      .findFirst()
                      .orElse("")));
    }
    return table(columns, verdicts.stream().map(Verdict::title).distinct().toList());
  }

  private record BacklogRow(String label, Function<String, String> cell) {}

  /** The first of two results is the reference. */
  private static String backlog(Run run) {
    List<Result> results = run.results();
    List<BacklogRow> rows = new ArrayList<>();
    for (Contestant peer : Contents.contestants(List.of(run)).values()) {
      String name = peer.name();
      for (Result result : results) {
        boolean failed = result.figure(name, "completed").map(Spread::median).orElse(0.0) < 1;
        rows.add(
            new BacklogRow(
                "%s, %s%s"
                    .formatted(
                        peer.title(),
                        Words.setting("messages", result.setting().get("messages")),
                        failed ? " (**failed**)" : ""),
                metric ->
                    result
                        .figure(name, metric)
                        .map(value -> Words.value(metric, Math.round(value.median())))
                        .orElse("")));
      }
      if (results.size() == 2) {
        rows.add(
            new BacklogRow(
                peer.title() + ", ratio",
                metric ->
                    results
                        .get(1)
                        .ratio(name, results.get(0), name, metric)
                        .filter(_ -> !List.of("gap_ms", "blocked_sends").contains(metric))
                        .map(value -> Tables.number(value.median()))
                        .orElse("")));
      }
    }
    var setting = results.get(0).setting();
    String title =
        Words.setting("queues", setting.get("queues"))
            + (setting.get("cold", 0) == 1 ? ", cold" : "")
            + (setting.get("allAtOnce", 0) == 1 ? ", all at once" : "");
    return table(
        List.of(
            new Column<>(title, BacklogRow::label),
            new Column<>("Fill", row -> row.cell().apply("filled_per_second")),
            new Column<>("Drain", row -> row.cell().apply("drained_per_second")),
            new Column<>("Restart (ms)", row -> row.cell().apply("first_delivery_ms")),
            new Column<>("Longest gap (ms)", row -> row.cell().apply("gap_ms")),
            new Column<>("Blocked sends", row -> row.cell().apply("blocked_sends"))),
        rows);
  }

  /** The first column names the rows. Cells are not padded, as in the manual's other tables. */
  private static <R> String table(List<Column<R>> columns, List<R> rows) {
    List<Column<R>> shown = new ArrayList<>(columns.subList(1, columns.size()));
    shown.removeIf(column -> rows.stream().map(column.cell()).allMatch(String::isEmpty));
    if (shown.isEmpty()) {
      return "";
    }
    StringBuilder text = new StringBuilder();
    text.append(line(columns.get(0).title(), shown.stream().map(Column::title).toList()));
    text.append("|---|").append("--:|".repeat(shown.size())).append('\n');
    for (R row : rows) {
      List<String> cells = shown.stream().map(column -> column.cell().apply(row)).toList();
      if (!cells.stream().allMatch(String::isEmpty)) {
        text.append(line(columns.get(0).cell().apply(row), cells));
      }
    }
    return text.toString();
  }

  private static String line(String first, List<String> others) {
    return Stream.concat(Stream.of(first), others.stream())
        .map(cell -> cell.isEmpty() ? " " : " " + cell.replace("|", "\\|") + " ")
        .collect(Collectors.joining("|", "|", "|\n"));
  }
}
