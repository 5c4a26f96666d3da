package io.levee.perf.result;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("harnesses")
class ResultTest {

  @Test
  void everyCombinationIsASetting() {
    Map<String, List<Long>> choices = new LinkedHashMap<>();
    choices.put("threads", List.of(1L, 16L));
    choices.put("bytes", List.of(10L, 20L));

    assertThat(Setting.combinations(choices))
        .map(Setting::toString)
        .containsExactly(
            "threads=1 bytes=10",
            "threads=1 bytes=20",
            "threads=16 bytes=10",
            "threads=16 bytes=20");
  }

  @Test
  void aSettingSaysWhatIsMissing() {
    assertThatThrownBy(() -> new Setting(Map.of("bytes", 10L)).get("threads"))
        .hasMessageContaining("'threads'")
        .hasMessageContaining("bytes=10");
  }

  @Test
  void aRatioIsTakenRoundByRound() {
    Result result =
        new Result(
            "store",
            new Setting(Map.of()),
            Map.of("ours", turns(10, 100, 30), "theirs", turns(5, 25, 30)));

    assertThat(result.ratio("ours", "theirs", Turn.PER_SECOND)).contains(new Spread(1, 2, 4));
    assertThat(result.ratio("ours", "nobody", Turn.PER_SECOND)).isEmpty();
  }

  @Test
  void theErrorIsThatOfTheMedianOfTheLogarithms() {
    Result result =
        new Result(
            "store",
            new Setting(Map.of()),
            Map.of(
                "ours", turns(100, 110, 121),
                "theirs", turns(1, 1, 1),
                "once", turns(1),
                "idle", turns(0, 1, 1)));

    // The standard deviation is ln 1.1, and a median's error is 1.2533 times that of a mean.
    assertThat(result.errorPercent("ours", result, "theirs", Turn.PER_SECOND).orElseThrow())
        .isCloseTo(6.897, within(0.001));
    assertThat(result.errorPercent("ours", result, "once", Turn.PER_SECOND)).isEmpty();
    assertThat(result.errorPercent("ours", result, "idle", Turn.PER_SECOND)).isEmpty();
  }

  private static List<Turn> turns(double... perSecond) {
    return java.util.Arrays.stream(perSecond)
        .mapToObj(value -> new Turn(Map.of(Turn.PER_SECOND, value), "", List.of(), Map.of()))
        .toList();
  }
}
