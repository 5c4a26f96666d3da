package io.levee.leveldb.measure;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.Latency;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LatencyRecorderTest {

  private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

  private final AtomicLong now = new AtomicLong(-3 * MINUTE); // nanoTime may be negative
  private final LatencyRecorder recorder = new LatencyRecorder(now::get);

  @Test
  void nothingMeasuredIsNothing() {
    assertThat(recorder.latency()).isEqualTo(Latency.NONE);
  }

  @Test
  void percentilesAreAtMostAnEighthTooHigh() {
    for (long micros = 1; micros <= 10_000; micros++) {
      record(micros * 1_000);
    }
    Latency latency = recorder.latency();
    assertThat(latency.count()).isEqualTo(10_000);
    assertThat(latency.totalNanos()).isEqualTo(10_000L * 10_001 / 2 * 1_000);
    assertThat(latency.maxNanos()).isEqualTo(10_000_000);
    assertThat(latency.p50Nanos()).isBetween(5_000_000L, 5_000_000L * 9 / 8);
    assertThat(latency.p99Nanos()).isBetween(9_900_000L, 10_000_000L);
    assertThat(latency.p999Nanos()).isBetween(9_990_000L, 10_000_000L);
  }

  @Test
  void everyTimeLiesInItsBucketAndInNoOther() {
    LongStream.iterate(1, nanos -> nanos < TimeUnit.HOURS.toNanos(1), nanos -> nanos * 5 / 4 + 1)
        .forEach(nanos -> {
          int bucket = LatencyRecorder.bucket(nanos);
          assertThat(nanos).isLessThan(LatencyRecorder.endNanos(bucket));
          if (bucket > 0) {
            assertThat(nanos).isGreaterThanOrEqualTo(LatencyRecorder.endNanos(bucket - 1));
          }
        });
  }

  @Test
  void whatIsLongerThanAnHourCountsAsLong() {
    record(TimeUnit.DAYS.toNanos(1));

    assertThat(recorder.latency().maxNanos()).isEqualTo(TimeUnit.DAYS.toNanos(1));
    assertThat(recorder.latency().p50Nanos()).isGreaterThanOrEqualTo(TimeUnit.HOURS.toNanos(1));
  }

  @Test
  void percentilesForgetAfterFiveMinutesAndTotalsDoNot() {
    record(1_000_000_000);
    now.addAndGet(2 * MINUTE);
    record(1_000_000);

    assertThat(recorder.latency().maxNanos()).isEqualTo(1_000_000_000);
    now.addAndGet(3 * MINUTE);
    assertThat(recorder.latency().maxNanos()).isEqualTo(1_000_000);
    now.addAndGet(2 * MINUTE);
    assertThat(recorder.latency()).isEqualTo(new Latency(2, 1_001_000_000, 0, 0, 0, 0));
  }

  private void record(long nanos) {
    recorder.record(nanos, now.get());
  }
}
