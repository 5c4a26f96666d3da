package io.levee.perf.work;

import io.levee.perf.result.Stall;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * The work done in one round.
 *
 * @param operations the completed operations of the measured kind
 * @param seconds their total duration
 * @param payloadBytes the bytes of the bodies that were stored
 * @param nanos the latencies of single operations; empty if they were not timed
 * @param stalls the periods without progress
 * @param figures further metrics
 * @param series time series, as pairs of a second and a value
 */
public record Done(
    long operations,
    double seconds,
    long payloadBytes,
    Histogram nanos,
    List<Stall> stalls,
    Map<String, Double> figures,
    Map<String, List<double[]>> series) {

  /** Returns a result without latencies. */
  public static Done of(long operations, double seconds, long payloadBytes) {
    return new Done(
        operations, seconds, payloadBytes, Clients.histogram(), List.of(), Map.of(), Map.of());
  }

  /** Returns a copy with another duration. */
  Done lasting(double otherSeconds) {
    return new Done(operations, otherSeconds, payloadBytes, nanos, stalls, figures, series);
  }

  /** Counts each operation as {@code factor} operations. */
  Done times(int factor) {
    return new Done(operations * factor, seconds, payloadBytes, nanos, stalls, figures, series);
  }

  /** Returns a copy with more stalls. */
  Done stalling(List<Stall> more) {
    List<Stall> all = Stream.concat(stalls.stream(), more.stream()).toList();
    return new Done(operations, seconds, payloadBytes, nanos, all, figures, series);
  }

  /** Returns a copy with one more metric. */
  public Done with(String name, double value) {
    return with(Map.of(name, value));
  }

  /** Returns a copy with more metrics. */
  public Done with(Map<String, Double> added) {
    Map<String, Double> more = new LinkedHashMap<>(figures);
    more.putAll(added);
    return new Done(operations, seconds, payloadBytes, nanos, stalls, more, series);
  }

  /**
   * Returns a copy without metrics that would mislead, such as the CPU time per operation in a
   * round that also does uncounted work.
   */
  public Done without(Collection<String> names) {
    Done less = this;
    for (String name : names) {
      less = less.with(name, Double.NaN);
    }
    return less;
  }

  /** Returns a copy with one more time series. */
  public Done withSeries(String name, List<double[]> points) {
    Map<String, List<double[]>> more = new LinkedHashMap<>(series);
    more.put(name, points);
    return new Done(operations, seconds, payloadBytes, nanos, stalls, figures, more);
  }
}
