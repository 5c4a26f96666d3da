package io.levee.perf.contest;

import io.levee.perf.result.Result;
import io.levee.perf.result.Spread;
import io.levee.perf.result.SyncDelay;
import io.levee.perf.result.Turn;
import io.levee.perf.result.Verdict;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A metric that is judged or only reported at the end of a run.
 *
 * @param name a short name; {@code {threads}} is replaced with the setting's value
 * @param figure the metric of a round; by default the operations per second
 * @param of the measured peer
 * @param to the peer to divide by; without one, the metric itself is judged
 * @param when restricts it to the settings that have these values
 * @param against divides by the metric in the setting that has these values instead
 * @param atLeast the required lower bound, if any
 * @param atMost the required upper bound, if any
 * @param why an explanation that reports show if it is missed
 * @param goalAtLeast a lower bound that is aimed for; missing it does not fail the run
 * @param goalAtMost an upper bound that is aimed for
 * @param toBestOf instead of {@code to}: the one of these peers with the best median. That is the
 *     lowest if there is an upper bound, and otherwise the highest
 * @param title if set, the label of its row in the report's table of results
 * @param bySyncDelay bounds that replace those above in a run with that sync delay
 */
public record Goal(
    String name,
    String figure,
    String of,
    String to,
    Map<String, Long> when,
    Map<String, Long> against,
    Double atLeast,
    Double atMost,
    String why,
    Double goalAtLeast,
    Double goalAtMost,
    List<String> toBestOf,
    String title,
    Map<SyncDelay, Bounds> bySyncDelay) {

  /** The required bounds and the goals for one sync delay; each may be null. */
  public record Bounds(Double atLeast, Double atMost, Double goalAtLeast, Double goalAtMost) {}

  public Goal {
    figure = figure == null ? Turn.PER_SECOND : figure;
    when = when == null ? Map.of() : Map.copyOf(when);
    against = against == null ? Map.of() : Map.copyOf(against);
    why = why == null ? "" : why;
    toBestOf = toBestOf == null ? List.of() : List.copyOf(toBestOf);
    title = title == null ? "" : title;
    bySyncDelay = bySyncDelay == null ? Map.of() : Map.copyOf(bySyncDelay);
    if (name == null || of == null) {
      throw new IllegalArgumentException("a goal needs 'name' and 'of'");
    }
    if (to != null && !toBestOf.isEmpty()) {
      throw new IllegalArgumentException(
          "goal '%s' has both 'to' and 'toBestOf'; remove one".formatted(name));
    }
  }

  /** A goal with required bounds only. */
  public Goal(
      String name,
      String figure,
      String of,
      String to,
      Map<String, Long> when,
      Map<String, Long> against,
      Double atLeast,
      Double atMost,
      String why) {
    this(name, figure, of, to, when, against, atLeast, atMost, why, null, null, null, null, null);
  }

  /** All peers that it names. */
  List<String> peers() {
    return Stream.concat(Stream.of(of, to), toBestOf.stream()).filter(Objects::nonNull).toList();
  }

  /** Whether it has a required bound or a goal. */
  boolean hasBound() {
    return atLeast != null
        || atMost != null
        || goalAtLeast != null
        || goalAtMost != null
        || !bySyncDelay.isEmpty();
  }

  /** Returns it with the bounds, name and title for a run with this sync delay. */
  Goal at(SyncDelay delay) {
    Bounds bounds =
        bySyncDelay.getOrDefault(delay, new Bounds(atLeast, atMost, goalAtLeast, goalAtMost));
    return new Goal(
        delay.qualifyName(name),
        figure,
        of,
        to,
        when,
        against,
        bounds.atLeast(),
        bounds.atMost(),
        why,
        bounds.goalAtLeast(),
        bounds.goalAtMost(),
        toBestOf,
        delay.qualifyTitle(title),
        null);
  }

  /** Returns it for a trial that has only these peers; empty if it needs another one. */
  Optional<Goal> among(List<String> present) {
    List<String> rivals = toBestOf.stream().filter(present::contains).toList();
    Goal reduced =
        new Goal(
            name,
            figure,
            of,
            to,
            when,
            against,
            atLeast,
            atMost,
            why,
            goalAtLeast,
            goalAtMost,
            rivals,
            title,
            bySyncDelay);
    return present.containsAll(reduced.peers()) && rivals.isEmpty() == toBestOf.isEmpty()
        ? Optional.of(reduced)
        : Optional.empty();
  }

  /** Returns a verdict for each matching setting in which all its peers have run. */
  List<Verdict> judge(List<Result> results) {
    results.forEach(this::requireMeasured);
    return results.stream()
        .filter(result -> result.setting().has(when))
        .filter(result -> against.isEmpty() || !result.setting().has(against))
        .map(result -> judge(result, results))
        .flatMap(Optional::stream)
        .toList();
  }

  /** Refuses a metric that the peer's rounds lack, because the goal would silently pass. */
  private void requireMeasured(Result result) {
    boolean asked = hasBound() && result.setting().has(when);
    if (asked && result.turns().containsKey(of) && result.figure(of, figure).isEmpty()) {
      throw new IllegalArgumentException(
          "goal '%s' uses the metric '%s', which was not measured; available: %s"
              .formatted(name, figure, result.turns().get(of).get(0).figures().keySet()));
    }
  }

  private Optional<Verdict> judge(Result result, List<Result> all) {
    if (to == null && toBestOf.isEmpty() && against.isEmpty()) {
      return result.figure(of, figure).map(value -> verdict(result, "", value, null));
    }
    return all.stream()
        .filter(other -> other.setting().equals(result.setting().with(against)))
        .findFirst()
        .flatMap(other -> ratio(result, other));
  }

  private Optional<Verdict> ratio(Result result, Result other) {
    String reference =
        toBestOf.isEmpty() ? Objects.requireNonNullElse(to, "") : best(result, other);
    String divisor = reference.isEmpty() ? of : reference;
    Double error = result.errorPercent(of, other, divisor, figure).orElse(null);
    return result
        .ratio(of, other, divisor, figure)
        .map(value -> verdict(result, reference, value, error));
  }

  /**
   * The peer against which the ratio is worst. It is one peer for all rounds, because the best of
   * each round would favour the peers' noise.
   */
  private String best(Result result, Result other) {
    Comparator<String> ascending =
        Comparator.comparingDouble(
            peer -> result.ratio(of, other, peer, figure).orElseThrow().median());
    return toBestOf.stream()
        .filter(peer -> result.ratio(of, other, peer, figure).isPresent())
        .min(atMost != null || goalAtMost != null ? ascending.reversed() : ascending)
        .orElse(toBestOf.get(0));
  }

  private Map<String, Double> medians(Result result) {
    Map<String, Double> medians = new LinkedHashMap<>();
    for (String peer : result.turns().keySet()) {
      result.figure(peer, figure).ifPresent(value -> medians.put(peer, value.median()));
    }
    return medians;
  }

  private Verdict verdict(Result result, String reference, Spread value, Double error) {
    String measure =
        (reference.isEmpty() ? "" : " to " + reference)
            + (against.isEmpty() ? "" : " to " + against);
    return new Verdict(
        result.setting().fill(name),
        "%s: %s of %s%s".formatted(result.title(), figure, of, measure),
        value,
        measure.isEmpty() ? "" : "x",
        bound(atLeast, atMost),
        isWithin(value, atLeast, atMost),
        why,
        bound(goalAtLeast, goalAtMost),
        isWithin(value, goalAtLeast, goalAtMost),
        result.setting().fill(title),
        reference,
        medians(result),
        error);
  }

  private static String bound(Double lower, Double upper) {
    return lower != null ? ">= " + lower : upper != null ? "<= " + upper : "";
  }

  private static boolean isWithin(Spread value, Double lower, Double upper) {
    return (lower == null || value.median() >= lower) && (upper == null || value.median() <= upper);
  }
}
