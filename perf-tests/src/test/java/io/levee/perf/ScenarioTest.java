package io.levee.perf;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("harnesses")
class ScenarioTest {
  private final Scenario scenario = new Reclaim();

  @Test
  void oneMissedLimitFailsTheScenario() {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = System.out;
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      scenario.atLeast("speed", 6, 5, "times");
      assertThat(scenario.allHeld()).isTrue();
      scenario.atMost("wait", 2, 1, "ms");
      scenario.atMost("rest", 1, 1, "ms");
    } finally {
      System.setOut(out);
    }

    assertThat(scenario.allHeld()).isFalse();
    assertThat(printed.toString(StandardCharsets.UTF_8))
        .containsSubsequence("speed", ": met", "wait", ": NOT MET", "rest", ": met");
  }

  @Test
  void metricsAreAJsonObject() {
    scenario.metric("speed", 6.5, "times");
    scenario.metric("never", Double.NaN, "s");

    assertThat(scenario.json()).isEqualTo("{\n  \"speed\": 6.5,\n  \"never\": null\n}\n");
  }

  /** No JVM starts with this heap. */
  @Test
  void aFailedChildFailsTheScenario() {
    assertThat(Main.run("delayed-jobs", "--heap=1k")).isEqualTo(Scenario.NOT_HELD);
  }
}
