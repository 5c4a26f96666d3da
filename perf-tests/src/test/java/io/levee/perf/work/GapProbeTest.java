package io.levee.perf.work;

import static java.time.Instant.ofEpochSecond;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("harnesses")
class GapProbeTest {

  @Test
  void theGapOfAnEarlierRoundDoesNotCount() {
    List<Instant> confirmations =
        LongStream.of(0, 20, 21, 23, 28, 29).mapToObj(Instant::ofEpochSecond).toList();

    GapProbe.Gap gap = GapProbe.longestGapAfter(ofEpochSecond(22), confirmations);

    assertThat(gap).isEqualTo(new GapProbe.Gap(ofEpochSecond(23), ofEpochSecond(28)));
    assertThat(gap.seconds()).isEqualTo(5);
  }
}
