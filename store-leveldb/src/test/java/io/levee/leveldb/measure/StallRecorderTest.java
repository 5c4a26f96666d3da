package io.levee.leveldb.measure;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.Stall;
import io.levee.store.Stall.Activity;
import io.levee.store.Stall.Cause;
import io.levee.store.StoreMetrics.StallTime;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StallRecorderTest {

  private final AtomicLong nowMillis = new AtomicLong(1_000);
  private final ActivityTracker tracker = new ActivityTracker();
  private final LongestStalls longest =
      new LongestStalls(() -> Instant.ofEpochMilli(nowMillis.get()));
  private final StallRecorder stalls =
      new StallRecorder(
          Cause.QUEUE_FULL, longest, tracker, () -> TimeUnit.MILLISECONDS.toNanos(nowMillis.get()));

  @Test
  void timePassesOnceHoweverManyWait() {
    tracker.committing(Activity.SYNCING);
    tracker.compactionBegins();
    stalls.begin();
    nowMillis.addAndGet(10);
    tracker.committing(Activity.PLANNING);
    stalls.begin();
    nowMillis.addAndGet(10);
    stalls.end();
    assertThat(stalls.time()).isEqualTo(new StallTime(1, 20, true));
    nowMillis.addAndGet(10);
    stalls.end();
    nowMillis.addAndGet(10);

    assertThat(stalls.time()).isEqualTo(new StallTime(1, 30, false));
    assertThat(longest.all())
        .containsExactly(
            new Stall(Cause.QUEUE_FULL, Set.of(Activity.SYNCING, Activity.COMPACTING), 1_000, 30));
  }

  @Test
  void theTenLongestAreKept() {
    for (int millis = 0; millis < 100; millis++) {
      stalls.begin();
      nowMillis.addAndGet((millis * 37) % 100);
      stalls.end();
    }

    assertThat(stalls.time().count()).isEqualTo(100);
    assertThat(longest.all())
        .extracting(Stall::lastedMillis)
        .containsExactly(99L, 98L, 97L, 96L, 95L, 94L, 93L, 92L, 91L, 90L);
  }
}
