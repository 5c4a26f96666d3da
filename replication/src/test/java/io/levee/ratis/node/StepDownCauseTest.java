package io.levee.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StepDownCauseTest {

  private static final String LATER_TERM = "another node has begun a later term";

  private long now = -5_000;
  private final StepDownCause cause = new StepDownCause(Duration.ofSeconds(1), () -> now);

  @Test
  void namesTheSilentFollowersIfNoMajorityIsLeft() {
    cause.sample(1, Map.of("b", 60_000L, "c", 1_400L, "d", 20L, "e", 1_500L));
    now += 150;
    cause.sample(1, Map.of());

    assertThat(cause.describe(1))
        .isEqualTo(
            "it has lost its majority: no reply from node b for 60150 ms, node c for 1550 ms,"
                + " node e for 1650 ms");
  }

  @Test
  void doesNotBlameASilentMinority() {
    cause.sample(1, Map.of("b", 60_000L, "c", 400L));
    assertThat(cause.describe(1)).isEqualTo(LATER_TERM);
  }

  @Test
  void ignoresTheSampleOfAnEarlierTerm() {
    cause.sample(1, Map.of("b", 10L, "c", 10L));
    now += 60_000;
    assertThat(cause.describe(3)).isEqualTo(LATER_TERM);
  }

  @Test
  void aShortPauseDoesNotHideALostMajority() {
    cause.sample(1, Map.of("b", 900L, "c", 900L));
    cause.beforeSleep(200);
    now += 800;
    assertThat(cause.describe(1)).contains("lost its majority", "also paused for 600 ms");
  }

  @Test
  void blamesOnlyARecentPauseWhicheverThreadWakesFirst() {
    cause.sample(1, Map.of("b", 10L, "c", 10L));
    cause.beforeSleep(200);
    now += 4_200;
    assertThat(cause.describe(1)).isEqualTo("its process was paused for 4000 ms");
    cause.afterSleep();
    now += 100;
    assertThat(cause.describe(1)).isEqualTo("its process was paused for 4000 ms");

    now += 60_000;
    cause.sample(1, Map.of("b", 10L, "c", 10L));
    assertThat(cause.describe(1)).isEqualTo(LATER_TERM);
  }
}
