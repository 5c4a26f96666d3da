package io.levee.perf;

import io.levee.perf.contest.Goal;
import io.levee.perf.contest.Lengths;
import io.levee.perf.contest.Trial;
import io.levee.perf.contest.Workload;
import io.levee.perf.result.Setting;
import io.levee.perf.work.EmbeddedReclaims;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Applies the options of {@link BaselineCommand} to {@code baseline.json}, whose goals are rows.
 */
final class BaselineWorkloads {
  /** So that each queue and each set of survivors has a message. */
  private static final long MIN_MESSAGES = 1_000;

  private BaselineWorkloads() {}

  /**
   * Returns one workload for each trial that is needed, so that a failure affects only its rows.
   *
   * @param only the names of the rows; empty for all
   * @param scale the factor for message counts and durations
   */
  static List<Workload> select(List<String> only, int rounds, double scale) throws IOException {
    if (rounds < 1) {
      throw new IllegalArgumentException("The number of rounds must be at least 1, not " + rounds);
    }
    if (!(scale > 0) || Double.isInfinite(scale)) {
      throw new IllegalArgumentException("The scale must be a positive number, not " + scale);
    }
    Workload all = Workload.bundled("baseline");
    List<String> known =
        all.trials().stream().flatMap(trial -> trial.goals().stream()).map(Goal::name).toList();
    for (String name : only) {
      if (!known.contains(name)) {
        throw new IllegalArgumentException(
            "Unknown row '" + name + "'. The rows are: " + String.join(", ", known));
      }
    }
    List<Workload> selected = new ArrayList<>();
    for (Trial trial : all.trials()) {
      List<Goal> rows =
          trial.goals().stream()
              .filter(row -> only.isEmpty() || only.contains(row.name()))
              .toList();
      if (!rows.isEmpty()) {
        Lengths own = trial.lengths().or(new Lengths(rounds, all.seconds(), all.warmUpSeconds()));
        selected.add(
            new Workload(
                all.title(),
                all.about(),
                own.rounds(),
                own.seconds() * scale,
                own.warmUpSeconds() * scale,
                all.restSeconds(),
                0,
                List.of(scaled(trial, rows, scale, own.seconds() * scale))));
      }
    }
    return selected;
  }

  /** Returns the peer in a row's reference column, or null if it has none. */
  static String reference(Trial trial, Goal row) {
    if (row.to() != null) {
      return row.of().equals(Trial.LEVEE) ? row.to() : row.of();
    }
    if (!row.against().isEmpty()) {
      return Trial.LEVEE;
    }
    return trial.contestants().contains(Trial.BASELINE) ? Trial.BASELINE : null;
  }

  private static Trial scaled(Trial trial, List<Goal> rows, double scale, double roundSeconds) {
    Map<String, List<Long>> choices = new LinkedHashMap<>(trial.choices());
    choices.replaceAll((name, values) ->
        name.toLowerCase(Locale.ROOT).endsWith("messages")
            ? values.stream().map(count -> scaled(count, scale)).toList()
            : values);
    if (scale > 1) { // a round must not be cut short like a pass of the warm-up
      choices.put("passSeconds", List.of((long) Math.ceil(roundSeconds)));
    }
    List<String> references = rows.stream().map(row -> reference(trial, row)).toList();
    List<String> peers =
        trial.contestants().stream()
            .filter(peer -> peer.equals(Trial.LEVEE) || references.contains(peer))
            .toList();
    Setting setting = Setting.combinations(choices).get(0);
    List<Goal> goals =
        choices.containsKey("keepOneIn")
            ? rows.stream().map(row -> withDiskLimits(row, setting)).toList()
            : rows;
    return new Trial(trial.name(), trial.work(), choices, peers, trial.between(), goals);
  }

  private static long scaled(long messages, double scale) {
    return messages == 0 ? 0 : Math.max(MIN_MESSAGES, Math.round(messages * scale));
  }

  private static Goal withDiskLimits(Goal row, Setting setting) {
    double live = EmbeddedReclaims.liveMegabytes(setting);
    String title = String.format(Locale.ROOT, "%s, %,.1f MB live", row.title(), live);
    return row.withUpperBounds(3 * live + 96, 2 * live + 64, title);
  }
}
