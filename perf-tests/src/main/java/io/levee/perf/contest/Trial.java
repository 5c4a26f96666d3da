package io.levee.perf.contest;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.levee.perf.peer.Participation;
import io.levee.perf.result.Result;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Verdict;
import io.levee.perf.work.Works;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One kind of work in some settings, and who does it.
 *
 * @param name what it is called in reports
 * @param work the {@linkplain io.levee.perf.work.Works kind of work}
 * @param choices what is varied, by name; every combination is measured
 * @param contestants who takes part, in their order
 * @param between what happens to a contestant's process between its turns
 * @param goals what must hold, and what is only told
 * @param lengths those that differ from the workload's
 * @param peak the reference rate of a paced trial; without one, each peer uses its own peak
 */
public record Trial(
    String name,
    String work,
    @JsonProperty("settings") Map<String, List<Long>> choices,
    List<String> contestants,
    Between between,
    List<Goal> goals,
    Lengths lengths,
    Peak peak) {

  /** What happens to a contestant's process between its turns. */
  public enum Between {
    /** It goes on. */
    @JsonProperty("nothing")
    NOTHING,
    /** It is closed, and another one opens what it stored. */
    @JsonProperty("closed")
    CLOSED,
    /** It is killed when it has come to rest, and another one opens what it stored. */
    @JsonProperty("killed")
    KILLED,
    /** It works on, is killed at some moment, and another one opens what it stored. */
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
    if (peak != null && !work.equals(Works.PACED)) {
      throw new IllegalArgumentException(
          "work '%s' does not support 'peak'; only %s does".formatted(work, Works.PACED));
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

  /** A trial with the workload's lengths, and without a reference rate. */
  public Trial(
      String name,
      String work,
      Map<String, List<Long>> choices,
      List<String> contestants,
      Between between,
      List<Goal> goals) {
    this(name, work, choices, contestants, between, goals, null, null);
  }

  Trial withLengths(Lengths others) {
    return new Trial(name, work, choices, contestants, between, goals, others, peak);
  }

  /** The contestants that can take part here. */
  List<String> present() {
    return contestants.stream().filter(each -> Participation.obstacle(each).isEmpty()).toList();
  }

  /** Every combination of what is varied. */
  List<Setting> settings() {
    return Setting.combinations(choices);
  }

  /** What its goals make of those results that are its own. */
  List<Verdict> judge(List<Result> results) {
    List<Result> own = results.stream().filter(each -> each.trial().equals(name)).toList();
    return goals.stream().flatMap(goal -> goal.judge(own).stream()).toList();
  }

  /**
   * The settings that are measured side by side: all of them when a goal compares them, and else
   * each by itself.
   */
  List<List<Setting>> groups() {
    return goals.stream().anyMatch(goal -> !goal.against().isEmpty())
        ? List.of(settings())
        : settings().stream().map(List::of).toList();
  }
}
