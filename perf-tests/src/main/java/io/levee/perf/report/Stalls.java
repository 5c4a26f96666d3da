package io.levee.perf.report;

import io.levee.perf.report.Block.Grid;
import io.levee.perf.result.Result;
import io.levee.perf.result.Stall;
import io.levee.perf.result.Turn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The stalls of a trial, longest first. */
final class Stalls {

  private static final int SHOWN = 20;

  /** A stall, with the peer and setting in which it happened. */
  private record Found(String contestant, String setting, int round, Stall stall) {

    List<String> row() {
      String where = setting.isEmpty() ? "" : setting + ", ";
      String after = Tables.number(stall.atSeconds());
      return List.of(
          contestant,
          Tables.number(stall.millis()),
          "%sround %d, after %s s".formatted(where, round, after),
          stall.doing());
    }
  }

  private final List<Found> found = new ArrayList<>();

  Stalls(Sweep sweep, Map<String, Contestant> contestants) {
    for (Result result : sweep.results()) {
      String setting = sweep.varied(result);
      result.turns().forEach((who, turns) -> add(contestants.get(who).title(), setting, turns));
    }
    found.sort(Comparator.comparingDouble((Found each) -> each.stall().millis()).reversed());
  }

  private void add(String contestant, String setting, List<Turn> turns) {
    for (int turn = 0; turn < turns.size(); turn++) {
      for (Stall stall : turns.get(turn).stalls()) {
        found.add(new Found(contestant, setting, turn + 1, stall));
      }
    }
  }

  /** Empty when there were none. */
  Optional<Grid> table() {
    if (found.isEmpty()) {
      return Optional.empty();
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("Peer", "Duration (ms)", "When", "Running threads"));
    found.stream().limit(SHOWN).forEach(each -> rows.add(each.row()));
    String most = found.size() > SHOWN ? "; the longest " + SHOWN : "";
    return Optional.of(
        new Grid("Stalls longer than 100 ms (%d)%s".formatted(found.size(), most), rows, true));
  }
}
