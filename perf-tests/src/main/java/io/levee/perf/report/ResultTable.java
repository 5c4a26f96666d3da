package io.levee.perf.report;

import io.levee.perf.result.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * The titled verdicts in one table: each peer's median, the ratio, and the bounds it is held to.
 */
final class ResultTable {

  private final List<Contestant> peers;
  private final Map<String, Contestant> contestants;

  private ResultTable(List<Verdict> verdicts, Map<String, Contestant> contestants) {
    this.contestants = contestants;
    peers =
        contestants.values().stream()
            .filter(
                peer -> verdicts.stream().anyMatch(row -> row.medians().containsKey(peer.name())))
            .toList();
  }

  /** The header and one row per verdict. Further ratios of the same values do not repeat them. */
  static List<List<String>> rows(List<Verdict> verdicts, Map<String, Contestant> contestants) {
    ResultTable table = new ResultTable(verdicts, contestants);
    List<List<String>> rows = new ArrayList<>(List.of(table.header()));
    List<String> previous = List.of();
    for (Verdict verdict : verdicts) {
      List<String> values = table.values(verdict);
      List<String> row =
          new ArrayList<>(
              values.equals(previous) ? Collections.nCopies(values.size(), "") : values);
      row.add(table.reference(verdict));
      row.add(Tables.measured(verdict));
      row.addAll(judgement(verdict));
      rows.add(row);
      previous = values;
    }
    return rows;
  }

  /** The cells below "Required", "Goal" and "Result". */
  static List<String> judgement(Verdict verdict) {
    return List.of(inWords(verdict.bound()), inWords(verdict.goal()), result(verdict));
  }

  private static String inWords(String bound) {
    return bound.replace(">=", "at least").replace("<=", "at most");
  }

  private static String result(Verdict verdict) {
    if (!verdict.isAsked()) {
      return "";
    }
    if (!verdict.held()) {
      return Contents.FAILS;
    }
    if (verdict.goalMet()) {
      return Contents.HOLDS;
    }
    return verdict.bound().isEmpty() ? "goal missed" : "required met, goal missed";
  }

  private List<String> header() {
    List<String> header = new ArrayList<>(List.of("Workload"));
    peers.forEach(peer -> header.add(peer.title()));
    header.addAll(List.of("Against", "Ratio (range)", "Required", "Goal", "Result"));
    return header;
  }

  private List<String> values(Verdict verdict) {
    List<String> cells = new ArrayList<>(List.of(verdict.title()));
    for (Contestant peer : peers) {
      Double median = verdict.medians().get(peer.name());
      cells.add(median == null ? "" : Tables.number(median));
    }
    return cells;
  }

  private String reference(Verdict verdict) {
    Contestant peer = contestants.get(verdict.reference());
    return peer == null ? verdict.reference() : peer.title();
  }
}
