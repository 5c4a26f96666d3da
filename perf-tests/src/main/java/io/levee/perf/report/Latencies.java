package io.levee.perf.report;

import io.levee.perf.report.Chart.Point;
import io.levee.perf.result.Turn;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;

/** Latencies from the HdrHistogram of each round. */
final class Latencies {

  private static final int DIGITS = 3;
  private static final int POINTS_A_NINE = 8;
  private static final double NANOS_A_MILLI = 1e6;

  private Latencies() {}

  /** Returns milliseconds by percentile over all rounds; empty if none was timed. */
  static List<Point> curve(List<Turn> turns) {
    Histogram all = sum(turns);
    if (all.getTotalCount() == 0) {
      return List.of();
    }
    int last = (int) (Math.log10((double) all.getTotalCount()) * POINTS_A_NINE);
    return IntStream.rangeClosed(0, last)
        .mapToObj(step -> point(all, (double) step / POINTS_A_NINE))
        .toList();
  }

  private static Histogram sum(List<Turn> turns) {
    Histogram all = new Histogram(DIGITS);
    turns.stream()
        .map(Turn::latencies)
        .filter(text -> !text.isEmpty())
        .map(Latencies::read)
        .forEach(all::add);
    return all;
  }

  private static Point point(Histogram all, double nines) {
    double percentile = 100 * (1 - Math.pow(10, -nines));
    return Point.of(nines, all.getValueAtPercentile(percentile) / NANOS_A_MILLI);
  }

  private static Histogram read(String text) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(text));
      return Histogram.decodeFromCompressedByteBuffer(bytes, 0);
    } catch (DataFormatException | RuntimeException e) {
      throw new IllegalArgumentException("the result file has a damaged latency histogram", e);
    }
  }
}
