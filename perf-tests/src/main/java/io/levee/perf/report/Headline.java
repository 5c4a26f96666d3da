package io.levee.perf.report;

import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Spread;
import io.levee.perf.result.Turn;
import io.levee.perf.result.Verdict;
import java.util.List;
import java.util.Optional;

/** One run of {@code headline-stock}, by row, phase and rival. Any of them may be missing. */
record Headline(Run run) {

  static final String WORKLOAD = "headline-stock";
  static final String LEVEE = "levee";

  /** Follows a value whose warm-up did not end with a quiet JIT. */
  static final String NOT_WARM = "†";

  /** {@code coldTrial} is empty for a row that has no first minute. */
  record Row(String trial, String coldTrial, String label) {}

  static final List<Row> ROWS =
      List.of(
          new Row("stored", "cold", "A commit per message, 16 + 16 clients"),
          new Row("one", "cold-one", "A commit per message, 1 + 1 clients"),
          new Row("batch", "cold-batch", "Transactions of 100 messages"),
          new Row("flow", "cold-flow", "16 producers, consumers that keep up"),
          new Row("xa", "cold-xa", "XA transactions"),
          new Row("fill", "cold-fill", "16 producers, no consumers"),
          new Row("drain", "", "Draining 100 interleaved queues"));

  enum Phase {
    FIRST_MINUTE("first minute"),
    STEADY("steady");

    final String label;

    Phase(String label) {
      this.label = label;
    }

    String trial(Row row) {
      return this == STEADY ? row.trial() : row.coldTrial();
    }
  }

  enum Rival {
    KAHADB("", "KahaDB"),
    BARE_JOURNAL("-bare", "the bare journal"),
    BASELINE("-baseline", "the baseline"),
    VARIANT("-variant", "the variant"),
    ARTEMIS("-artemis", "Artemis");

    /** What follows the trial in the name of the verdict. */
    private final String suffix;

    final String label;

    Rival(String suffix, String label) {
      this.suffix = suffix;
      this.label = label;
    }
  }

  /** {@code mark} is {@link #NOT_WARM} or empty. */
  record Ratio(Verdict verdict, String mark) {

    double median() {
      return verdict.value().median();
    }
  }

  static List<Headline> of(List<Run> runs) {
    return runs.stream().filter(run -> run.workload().equals(WORKLOAD)).map(Headline::new).toList();
  }

  /** Returns Levee's ratio to a rival. */
  Optional<Ratio> ratio(Row row, Phase phase, Rival rival) {
    String trial = phase.trial(row);
    return result(trial).flatMap(result -> ratio(run, result, trial + rival.suffix, LEVEE));
  }

  /** Returns the verdict with this name, which compares {@code peer} in {@code result}. */
  static Optional<Ratio> ratio(Run run, Result result, String name, String peer) {
    return run.verdicts().stream()
        .filter(each -> each.name().equals(run.syncDelay().qualifyName(name)))
        .filter(each -> Double.isFinite(each.value().median()))
        .findFirst()
        .map(each -> new Ratio(each, mark(result, peer, each.reference())));
  }

  /** Returns a peer's rate with its mark; empty if it did not run. */
  String rate(Row row, Phase phase, String peer) {
    return result(phase.trial(row)).map(result -> rate(result, peer)).orElse("");
  }

  static String rate(Result result, String peer) {
    return result
        .figure(peer, Turn.PER_SECOND)
        .map(rate -> Tables.number(rate.median()) + mark(result, peer))
        .orElse("");
  }

  /** Returns what KahaDB stands for, which depends on the settings that ran. */
  String kahaDb() {
    var peers = Contents.contestants(List.of(run));
    if (peers.containsKey("kahadb") && peers.containsKey("kahadb-serial")) {
      return "the better KahaDB setting";
    }
    return peers.containsKey("kahadb-serial") ? "tuned KahaDB" : "default KahaDB";
  }

  private Optional<Result> result(String trial) {
    return run.results().stream().filter(each -> each.trial().equals(trial)).findFirst();
  }

  /** A result from before the warm-up rule has no evidence of a quiet JIT, and is marked too. */
  private static String mark(Result result, String... peers) {
    for (String peer : peers) {
      if (result.figure(peer, Turn.WARMED_UP).map(Spread::min).orElse(0.0) < 1) {
        return NOT_WARM;
      }
    }
    return "";
  }
}
