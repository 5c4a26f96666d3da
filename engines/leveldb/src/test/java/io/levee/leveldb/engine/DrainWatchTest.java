package io.levee.leveldb.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class DrainWatchTest {

  private final DrainWatch watch = new DrainWatch(100, 10);

  @Test
  void aDrainBeginsAtItsSecondFallAndEndsWhenItPauses() {
    assertThat(watch.firstToCollect(1000, 7, 0, true)).isZero();
    assertThat(watch.firstToCollect(900, 7, 1, true)).isZero();
    assertThat(watch.firstToCollect(800, 8, 2, true)).isEqualTo(8);
    assertThat(watch.firstToCollect(750, 9, 11, false)).isEqualTo(8);
    assertThat(watch.firstToCollect(750, 9, 12, false)).isZero();
  }

  @Test
  void burstsDoNotProlongADrain() {
    watch.firstToCollect(1000, 7, 0, true);
    watch.firstToCollect(900, 7, 1, true);
    watch.firstToCollect(800, 7, 2, true);

    for (int time = 3; time < 12; time++) {
      assertThat(watch.firstToCollect(time % 2 == 0 ? 800 : 1000, 7, time, false)).isEqualTo(7);
    }

    assertThat(watch.firstToCollect(800, 7, 12, false)).isZero();
  }

  @Test
  void aCollectorThatIsBehindIsNotStopped() {
    for (int time = 0; time < 9; time++) {
      assertThat(watch.firstToCollect(1000 - 100L * time, 7, time, false)).isZero();
    }
  }

  @Test
  void whatTheCollectorMovesIsNoDrain() {
    for (int time = 0; time < 9; time++) {
      assertThat(watch.firstToCollect(1000 - 100L * time, 7, time, true)).isZero();
      watch.moved(100);
    }
  }
}
