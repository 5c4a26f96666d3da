package io.levee.perf.contest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.tuple;

import io.levee.perf.result.Environment;
import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Spread;
import io.levee.perf.result.Turn;
import io.levee.perf.result.Verdict;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("harnesses")
class GoalTest {

  private static final List<Result> RESULTS =
      List.of(result(1, 100, 50), result(16, 1000, 100), result(64, 3000, 200));

  private static Result result(long threads, double ours, double theirs) {
    return new Result(
        "store",
        new Setting(Map.of("threads", threads)),
        Map.of("levee", turns(ours), "kahadb", turns(theirs)));
  }

  private static List<Turn> turns(double... perSecond) {
    return DoubleStream.of(perSecond)
        .mapToObj(value -> new Turn(Map.of(Turn.PER_SECOND, value), "", List.of(), Map.of()))
        .toList();
  }

  private static Goal goal(String to, Map<String, Long> when, Map<String, Long> against) {
    return new Goal("goal{threads}", null, "levee", to, when, against, 5.0, null, "nobody knows");
  }

  @Test
  void withoutSettingsItIsAboutAllOfThem() {
    List<Verdict> verdicts = goal("kahadb", null, null).judge(RESULTS);

    assertThat(verdicts).extracting(Verdict::name).containsExactly("goal1", "goal16", "goal64");
    assertThat(verdicts).extracting(verdict -> verdict.value().median()).contains(2.0, 10.0, 15.0);
    assertThat(verdicts).extracting(Verdict::held).containsExactly(false, true, true);
  }

  @Test
  void aGoalIsJudgedApartFromTheRequiredFigure() {
    Goal goal =
        new Goal(
            "goal", null, "levee", "kahadb", null, null, 5.0, null, null, 12.0, null, null, null,
            null);

    assertThat(goal.judge(RESULTS))
        .extracting(Verdict::held, Verdict::goalMet)
        .containsExactly(tuple(false, false), tuple(true, false), tuple(true, true));
  }

  @Test
  void theBetterPeerIsChosenByItsMedianForAllRounds() {
    Result result = flow(turns(400, 400, 400), turns(100, 800, 100), turns(200, 200, 200));

    Verdict higherIsBetter = againstTheBetter(1.0, null).judge(List.of(result)).get(0);
    Verdict lowerIsBetter = againstTheBetter(null, 1.0).judge(List.of(result)).get(0);

    assertThat(higherIsBetter.reference()).isEqualTo("steady");
    assertThat(higherIsBetter.value()).isEqualTo(new Spread(2, 2, 2));
    assertThat(higherIsBetter.medians()).containsEntry("erratic", 100.0).hasSize(3);
    assertThat(lowerIsBetter.reference()).isEqualTo("erratic");
  }

  @Test
  void theBetterPeerIsChosenByTheRoundsThatBothRan() {
    Result machineSpeedsUp = flow(turns(400, 1200, 1200), turns(100, 300, 300), turns(200));

    assertThat(againstTheBetter(1.0, null).judge(List.of(machineSpeedsUp)))
        .extracting(Verdict::reference)
        .containsExactly("steady");
  }

  @Test
  void theBetterPeerIsTheOneWithTheWorseRatio() {
    Result result = flow(turns(100, 200, 400), turns(50, 250, 260), turns(100, 200, 400));

    assertThat(againstTheBetter(1.0, null).judge(List.of(result)))
        .extracting(Verdict::reference)
        .containsExactly("steady");
  }

  @Test
  void theBetterPeerMustBeInTheTrial() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> trial(againstTheBetter(1.0, null)))
        .withMessageContaining("names a peer that is not in the trial");
  }

  private static Result flow(List<Turn> levee, List<Turn> erratic, List<Turn> steady) {
    return new Result(
        "flow",
        new Setting(Map.of()),
        Map.of("levee", levee, "erratic", erratic, "steady", steady));
  }

  private static Goal againstTheBetter(Double atLeast, Double atMost) {
    List<String> peers = List.of("erratic", "steady");
    return new Goal(
        "best", null, "levee", null, null, null, atLeast, atMost, null, null, null, peers, null,
        null);
  }

  @Test
  void itIsAboutTheSettingsThatItNames() {
    assertThat(goal("kahadb", Map.of("threads", 16L), null).judge(RESULTS))
        .extracting(Verdict::name)
        .containsExactly("goal16");
  }

  @Test
  void settingsAreComparedWithOneOfThem() {
    List<Verdict> verdicts = goal(null, null, Map.of("threads", 1L)).judge(RESULTS);

    assertThat(verdicts).extracting(Verdict::name).containsExactly("goal16", "goal64");
    assertThat(verdicts).extracting(verdict -> verdict.value().median()).contains(10.0, 30.0);
  }

  @Test
  void comparedSettingsAreMeasuredSideBySide() {
    Goal compares = goal(null, null, Map.of("threads", 1L));
    Goal doesNot = goal("kahadb", null, null);

    assertThat(trial(compares).groups()).hasSize(1);
    assertThat(trial(doesNot).groups()).hasSize(3);
  }

  private static Trial trial(Goal goal) {
    Map<String, List<Long>> threads = Map.of("threads", List.of(1L, 16L, 64L));
    return trial("store-sends", threads, null, List.of(goal));
  }

  private static Trial trial(
      String work, Map<String, List<Long>> choices, Trial.Between between, List<Goal> goals) {
    List<String> peers = List.of("levee", "kahadb");
    return new Trial("store", work, choices, peers, between, goals, null, false, false, null);
  }

  @Test
  void aKeptRunIsJudgedByWhatItsOwnWorkloadAsksByNow() {
    List<Trial> trials = List.of(trial(goal("kahadb", null, null)));
    Workload workload =
        new Workload("Ours", "", 1, 1, 0, 0, 0, trials, null, false, null, null, null);

    assertThat(workload.explain(unjudged("Ours")).verdicts())
        .extracting(Verdict::held)
        .containsExactly(false, true, true);
    assertThat(workload.explain(unjudged("Of somebody else")).verdicts()).isEmpty();
  }

  private static Run unjudged(String title) {
    return new Run("store", title, "", "", new Environment(Map.of()), RESULTS, List.of());
  }

  @Test
  void aGoalAboutWhatWasNotMeasuredDoesNotVanish() {
    Goal goal = new Goal("goal", "speed", "levee", null, null, null, 5.0, null, null);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> goal.judge(RESULTS))
        .withMessageContainingAll("'speed'", "per_second");
  }

  @Test
  void workThatOpensNothingIsNotGivenToANewProcess() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> trial("sends", null, Trial.Between.KILLED, null))
        .withMessageContaining("restarts");
  }

  @Test
  void nobodyIsJudgedWhoDoesNotTakePart() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> trial(goal("somebody", null, null)))
        .withMessageContaining("names a peer that is not in the trial");
  }
}
