package io.levee.faults.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.faults.ShortCampaign;
import io.levee.faults.history.HistoryCase;
import io.levee.faults.jobs.Steps.Step;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobsTest extends HistoryCase {
  private Steps steps;

  @BeforeEach
  void open() {
    steps = new Steps(history, 100);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"worker-kill --rounds=3", "job-kill --rounds=5", "job-power-cut --rounds=2"})
  @Tag("slow")
  @Tag("harnesses")
  void aFewRoundsAreGood(String command) throws Exception {
    assertThat(ShortCampaign.runScript(command)).contains("done=");
  }

  @Test
  void aStartBeforeTheDueTimeIsEarly() {
    Steps.write(history, Step.DUE, 5, 0, 1_000);
    Steps.write(history, Step.STARTS, 5, 1, 999);

    assertThatThrownBy(() -> steps.follow(false)).hasMessageEndingWith("1 ms before it was due");
  }

  @Test
  void aRetryWaitsForItsBackoffUnlessALeaseExpired() {
    Steps.write(history, Step.FAILS, 1, 1, 1_000);
    Steps.write(history, Step.STARTS, 1, 2, 1_001);
    steps.follow(true);
    Steps.write(history, Step.FAILS, 1, 2, 2_000);
    Steps.write(history, Step.STARTS, 1, 3, 2_099);

    assertThatThrownBy(() -> steps.follow(false))
        .hasMessage("Attempt 3 at job 1 started 1 ms before the end of its backoff");
  }

  @Test
  void aJobMayKillTheProcessOnlyAFewTimes() {
    for (int kill = 0; kill <= Steps.MAX_KILLS; kill++) {
      Steps.write(history, Step.KILLS, 10, 1, 0);
    }

    assertThatThrownBy(() -> steps.follow(false)).hasMessageEndingWith("the process 8 times");
  }
}
