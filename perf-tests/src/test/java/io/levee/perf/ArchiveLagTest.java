package io.levee.perf;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ArchiveLagTest {

  private static final long SECOND = 1_000_000_000;

  @Test
  void eachCommitCountsFromTheLastSampleWithoutItToTheFirstListingWithIt() {
    ArchiveLag lag = new ArchiveLag();
    lag.confirmed(0, 500);
    lag.confirmed(SECOND, 510);
    lag.archived(SECOND, 400);
    lag.confirmed(2 * SECOND, 600);
    lag.archived(3 * SECOND, 590); // 10 commits after 3 s, and 80 after 2 s
    assertThat(lag.hasCaughtUp()).isFalse();

    lag.confirmed(4 * SECOND, 600);
    lag.archived(6 * SECOND, 600); // 10 commits after 5 s

    assertThat(lag.hasCaughtUp()).isTrue();
    assertThat(lag.commits()).isEqualTo(100);
    assertThat(Stream.of(79, 85, 99).map(percentile -> Math.round(lag.secondsAt(percentile))))
        .containsExactly(2L, 3L, 5L);
  }
}
