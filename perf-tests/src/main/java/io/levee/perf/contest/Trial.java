package io.levee.perf.contest;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.levee.perf.result.Result;
import io.levee.perf.result.Setting;
import io.levee.perf.result.SyncDelay;
import io.levee.perf.result.Turn;
import io.levee.perf.result.Verdict;
import io.levee.perf.work.Works;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One kind of work, with its settings and peers.
 *
 * @param name its name in reports
 * @param work the {@linkplain io.levee.perf.work.Works kind of work}
 * @param choices the values of each setting, by name; every combination is measured
 * @param contestants the peers, in order
 * @param between what happens to a peer's process between its rounds
 * @param goals the metrics to judge or report
 * @param lengths those that differ from the workload's
 * @param cold whether it measures new stock brokers, in one round. Its warm-up is for the clients
 *     only
 * @param continues whether a cold trial follows the cold trial before it at once, on the same
 *     broker
 * @param baselineAtLeast the required ratio of Levee's rate to the baseline's, if any
 */
public record Trial(
    String name,
    String work,
    @JsonProperty("settings") Map<String, List<Long>> choices,
    List<String> contestants,
    Between between,
    List<Goal> goals,
    Lengths lengths,
    boolean cold,
    boolean continues,
    Double baselineAtLeast) {

  /** The peer that is {@code levee} of another build. */
  public static final String BASELINE = "baseline";

  /** The peer that is {@code levee} with more JVM options. */
  public static final String VARIANT = "variant";

  /** The peer that is the build under test. */
  public static final String LEVEE = "levee";

  /** What happens to a peer's process between its rounds. */
  public enum Between {
    /** It keeps running. */
    @JsonProperty("nothing")
    NOTHING,
    /** It shuts down, and a new process opens its store. */
    @JsonProperty("closed")
    CLOSED,
    /** It is killed once it is idle, and a new process opens its store. */
    @JsonProperty("killed")
    KILLED,
    /** It is killed under load, and a new process opens its store. */
    @JsonProperty("killed-at-work")
    KILLED_AT_WORK
  }

  public Trial {
    choices = choices == null ? Map.of() : new LinkedHashMap<>(choices);
    if (name == null || work == null || contestants == null) {
      throw new IllegalArgumentException("a trial needs 'name', 'work' and 'contestants'");
    }
    contestants = List.copyOf(contestants);
    between = between == null ? Between.NOTHING : between;
    if (between != Between.NOTHING && !Works.REOPENING.contains(work)) {
      throw new IllegalArgumentException(
          "work '%s' does not support 'between'; only %s do".formatted(work, Works.REOPENING));
    }
    if (continues && (!cold || Setting.combinations(choices).size() != 1)) {
      throw new IllegalArgumentException(
          "trial '%s' has 'continues', which needs 'cold' and one value per setting"
              .formatted(name));
    }
    lengths = lengths == null ? Lengths.NONE : lengths;
    goals = goals == null ? List.of() : List.copyOf(goals);
    for (Goal goal : goals) {
      if (!contestants.containsAll(goal.peers())) {
        throw new IllegalArgumentException(
            "goal '%s' names a peer that is not in the trial; its peers are %s"
                .formatted(goal.name(), contestants));
      }
    }
  }

  Trial withLengths(Lengths others) {
    return new Trial(
        name, work, choices, contestants, between, goals, others, cold, continues, baselineAtLeast);
  }

  /** Returns the name that a peer has in its own JVM. */
  static String implementation(String peer) {
    return peer.equals(BASELINE) || peer.equals(VARIANT) ? LEVEE : peer;
  }

  /** Returns it with {@link #BASELINE} or {@link #VARIANT} after {@code levee}, if it has that. */
  Trial withOtherLevee(String other) {
    List<String> peers = new ArrayList<>(contestants);
    if (peers.contains(LEVEE) && !peers.contains(other)) {
      peers.add(peers.indexOf(LEVEE) + 1, other);
    }
    return withPeers(peers);
  }

  /** Returns it with other peers, and without the goals that need a missing one. */
  Trial withPeers(List<String> peers) {
    List<Goal> left = goals.stream().flatMap(goal -> goal.among(peers).stream()).toList();
    return new Trial(
        name, work, choices, peers, between, left, lengths, cold, continues, baselineAtLeast);
  }

  /** Returns every combination of the choices. */
  List<Setting> settings() {
    return Setting.combinations(choices);
  }

  /** Applies its goals to the results of this trial. */
  List<Verdict> judge(List<Result> results, SyncDelay delay) {
    List<Result> own = results.stream().filter(each -> each.trial().equals(name)).toList();
    return allGoals().flatMap(goal -> goal.at(delay).judge(own).stream()).toList();
  }

  /**
   * Returns the peers that need another round, because a ratio of their rates is not precise yet.
   * Ratios are taken round by round, so a peer that has skipped a round gets no more.
   */
  Set<String> imprecise(Result result, int rounds) {
    Set<String> peers = new HashSet<>();
    for (Goal goal : allGoals().filter(each -> each.figure().equals(Turn.PER_SECOND)).toList()) {
      for (String other : goal.peers()) {
        List<String> pair = List.of(goal.of(), other);
        if (!other.equals(goal.of())
            && pair.stream()
                .allMatch(peer -> result.turns().getOrDefault(peer, List.of()).size() == rounds)
            && result
                .errorPercent(goal.of(), result, other, Turn.PER_SECOND)
                .filter(error -> error < Caps.ERROR_PERCENT)
                .isEmpty()) {
          peers.addAll(pair);
        }
      }
    }
    return peers;
  }

  private Stream<Goal> allGoals() {
    return Stream.concat(goals.stream(), Stream.of(BASELINE, VARIANT).flatMap(this::goalsAgainst));
  }

  /** Throughput and each goal's metric against another Levee; no verdicts in a run without it. */
  private Stream<Goal> goalsAgainst(String other) {
    String varied =
        choices.keySet().stream()
            .filter(key -> choices.get(key).size() > 1)
            .map(key -> "-" + key + "{" + key + "}")
            .collect(Collectors.joining());
    return Stream.concat(Stream.of(Turn.PER_SECOND), goals.stream().map(Goal::figure))
        .distinct()
        .map(figure -> {
          String metric = figure.equals(Turn.PER_SECOND) ? "" : "-" + figure;
          return new Goal(
              name + varied + metric + "-" + other,
              figure,
              LEVEE,
              other,
              null,
              null,
              metric.isEmpty() && other.equals(BASELINE) ? baselineAtLeast : null,
              null,
              null);
        });
  }

  /**
   * Groups the settings that are measured side by side: all together if a goal compares them, and
   * otherwise each alone.
   */
  List<List<Setting>> groups() {
    return goals.stream().anyMatch(goal -> !goal.against().isEmpty())
        ? List.of(settings())
        : settings().stream().map(List::of).toList();
  }
}
