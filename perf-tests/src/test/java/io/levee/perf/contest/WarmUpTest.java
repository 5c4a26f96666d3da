package io.levee.perf.contest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("harnesses")
final class WarmUpTest {

  private final List<Double> windows = new ArrayList<>();

  @Test
  void endsWithTheFirstWindowBelowFivePercentOfACore() throws Exception {
    assertThat(WarmUp.untilQuiet(load(1.5, 0.1, 0.09, 0), 2, 60)).isEqualTo(new WarmUp(6, true));
    assertThat(windows).containsExactly(2.0, 2.0, 2.0);
  }

  @Test
  void aBusyJitEndsItAtTheCap() throws Exception {
    assertThat(WarmUp.untilQuiet(load(1, 1, 1, 0), 2, 6)).isEqualTo(new WarmUp(6, false));
  }

  @Test
  void onlyTheEndOfALongMinimumIsJudged() throws Exception {
    assertThat(WarmUp.untilQuiet(load(30, 0), 40, 60)).isEqualTo(new WarmUp(40, true));
    assertThat(windows).containsExactly(38.0, 2.0);
  }

  private WarmUp.Load load(double... compilerSeconds) {
    return seconds -> {
      windows.add(seconds);
      return new WarmUp.Window(seconds, compilerSeconds[windows.size() - 1]);
    };
  }
}
