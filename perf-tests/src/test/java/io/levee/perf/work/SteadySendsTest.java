package io.levee.perf.work;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("harnesses")
class SteadySendsTest {

  @Test
  void whoKeepsUpIsMeasuredByItsOwnMedian() {
    assertThat(SteadySends.tail(took(2, 2, 40), took(5))).isEqualTo(20);
  }

  @Test
  void fallingBehindDoesNotShortenTheTail() {
    assertThat(SteadySends.tail(took(2, 900, 1_000), took(5))).isEqualTo(200);
  }

  private static Histogram took(long... nanos) {
    Histogram histogram = Clients.histogram();
    Arrays.stream(nanos).forEach(histogram::recordValue);
    return histogram;
  }
}
