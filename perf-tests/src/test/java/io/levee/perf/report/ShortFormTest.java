package io.levee.perf.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Turn;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("harnesses")
class ShortFormTest {

  @Test
  void itsTablesAreThoseOfTheWholeRun() {
    Run run = Runs.of("store", "levee", "kahadb");

    assertThat(Markdown.of(List.of(ShortForm.of(run)), "report"))
        .isEqualTo(Markdown.of(List.of(run), "report"));
  }

  @Test
  void latenciesAreThoseOfAllRoundsTogether() {
    List<Turn> turns = List.of(turn(1_000_000), turn(4_000_000));
    Run whole = Runs.of("store", "levee", "kahadb");
    Result result = new Result("store", whole.results().get(0).setting(), Map.of("levee", turns));
    Run run =
        new Run("own", "", "", whole.startedAt(), whole.environment(), List.of(result), List.of());

    List<Turn> shorter = ShortForm.of(run).results().get(0).turns().get("levee");

    assertThat(shorter.get(1).latencies()).isEmpty();
    assertThat(Latencies.curve(shorter).get(0).y()).isCloseTo(1, within());
    assertThat(Latencies.curve(shorter))
        .last()
        .satisfies(p -> assertThat(p.y()).isGreaterThan(3.9));
  }

  private static org.assertj.core.data.Percentage within() {
    return org.assertj.core.data.Percentage.withPercentage(1);
  }

  /** Returns a round of a hundred operations with this latency. */
  private static Turn turn(long nanos) {
    Histogram histogram = new Histogram(3);
    histogram.recordValueWithCount(nanos, 100);
    ByteBuffer buffer = ByteBuffer.allocate(histogram.getNeededByteBufferCapacity());
    int length = histogram.encodeIntoCompressedByteBuffer(buffer);
    String latencies = Base64.getEncoder().encodeToString(Arrays.copyOf(buffer.array(), length));
    return new Turn(Map.of(), latencies, List.of(), Map.of());
  }
}
