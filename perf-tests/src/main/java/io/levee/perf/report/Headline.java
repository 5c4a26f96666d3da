package io.levee.perf.report;

import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Spread;
import io.levee.perf.result.Turn;
import io.levee.perf.result.Verdict;
import java.util.List;
import java.util.Optional;

/** One run of the {@link #WORKLOADS}, by row, phase and rival. Any of them may be missing. */
record Headline(Run run) {

  static final String EVERYDAY = "headline-everyday";
  static final List<String> WORKLOADS = List.of(EVERYDAY, "headline-stock");
  static final String LEVEE = "levee";

  /** Follows a value whose warm-up did not end with a quiet JIT. */
  static final String NOT_WARM = "†";

  /**
   * {@code coldTrial} is empty for a row that has no first minute. A {@code figure} other than the
   * rate is a latency.
   */
  record Row(String trial, String coldTrial, String label, String figure) {

    Row(String trial, String coldTrial, String label) {
      this(trial, coldTrial, label, Turn.PER_SECOND);
    }

    boolean isLatency() {
      return !figure.equals(Turn.PER_SECOND);
    }
  }

  /** Ends the label of a row that needs {@link #KEEPS_UP_NOTE}. */
  static final String KEEPS_UP = "*";

  static final String KEEPS_UP_NOTE =
      KEEPS_UP
          + " Needs consumers that keep up: a message that is acknowledged before its write is not written.";

  static final List<Row> ROWS =
      List.of(
          new Row("single", "", "One sender, a listener" + KEEPS_UP),
          new Row("durable", "", "A topic with 8 durable subscribers"),
          new Row("spread", "", "100 queues, transacted"),
          new Row("scheduled", "", "Messages delayed by 100 ms"),
          new Row("virtual", "", "A virtual topic with 8 queues, transacted"),
          new Row("virtual64k", "", "The same with 64 KiB"),
          new Row("large", "", "Messages of 256 KiB, transacted"),
          new Row("latency", "", "p99 to delivery at 200/s, transacted", "delivery_p99_ms"),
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

  /** {@code mark} is {@link #NOT_WARM} or empty. A ratio of latencies is {@code inverted}. */
  record Ratio(Verdict verdict, String mark, boolean inverted) {

    /** Above 1, Levee is faster. */
    double median() {
      return inverted ? 1 / verdict.value().median() : verdict.value().median();
    }
  }

  static List<Headline> of(List<Run> runs) {
    return runs.stream()
        .filter(run -> WORKLOADS.contains(run.workload()))
        .map(Headline::new)
        .toList();
  }

  /** Returns Levee's ratio to a rival. */
  Optional<Ratio> ratio(Row row, Phase phase, Rival rival) {
    String trial = phase.trial(row);
    String name = trial + (row.isLatency() ? "-" + row.figure() : "") + rival.suffix;
    return result(trial)
        .flatMap(result -> ratio(run, result, name, LEVEE))
        .map(found -> new Ratio(found.verdict(), found.mark(), row.isLatency()));
  }

  /** Returns the verdict with this name, which compares {@code peer} in {@code result}. */
  static Optional<Ratio> ratio(Run run, Result result, String name, String peer) {
    return run.verdicts().stream()
        .filter(each -> each.name().equals(run.syncDelay().qualifyName(name)))
        .filter(each -> Double.isFinite(each.value().median()))
        .findFirst()
        .map(each -> new Ratio(each, mark(result, peer, each.reference()), false));
  }

  /** Returns a peer's rate or latency with its mark; empty if it did not run. */
  String value(Row row, Phase phase, String peer) {
    return result(phase.trial(row))
        .map(result -> value(result, peer, row.figure(), row.isLatency() ? " ms" : ""))
        .orElse("");
  }

  static String rate(Result result, String peer) {
    return value(result, peer, Turn.PER_SECOND, "");
  }

  private static String value(Result result, String peer, String figure, String unit) {
    return result
        .figure(peer, figure)
        .map(value -> Tables.number(value.median()) + unit + mark(result, peer))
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
