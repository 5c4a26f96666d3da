package io.levee.perf.work;

import io.levee.perf.result.Stall;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * What was done in a turn.
 *
 * @param operations how many operations ended, of those that the work is about
 * @param seconds how long they took together
 * @param payloadBytes the bytes of the bodies that were stored
 * @param nanos how long single operations took; without values when they were not timed
 * @param stalls when nothing went on
 * @param figures what else is told
 * @param series what changed meanwhile: pairs of a second and a value
 */
public record Done(
    long operations,
    double seconds,
    long payloadBytes,
    Histogram nanos,
    List<Stall> stalls,
    Map<String, Double> figures,
    Map<String, List<double[]>> series) {

  /** So many operations that were not timed one by one. */
  public static Done of(long operations, double seconds, long payloadBytes) {
    return new Done(
        operations, seconds, payloadBytes, Clients.histogram(), List.of(), Map.of(), Map.of());
  }

  /** The same when it took another time until all of it was done. */
  Done lasting(double otherSeconds) {
    return new Done(operations, otherSeconds, payloadBytes, nanos, stalls, figures, series);
  }

  /** Counts each operation as {@code factor} operations. */
  Done times(int factor) {
    return new Done(operations * factor, seconds, payloadBytes, nanos, stalls, figures, series);
  }

  /** The same with more times in which nothing went on. */
  Done stalling(List<Stall> more) {
    List<Stall> all = Stream.concat(stalls.stream(), more.stream()).toList();
    return new Done(operations, seconds, payloadBytes, nanos, all, figures, series);
  }

  /** The same with one more figure. */
  public Done with(String name, double value) {
    Map<String, Double> more = new LinkedHashMap<>(figures);
    more.put(name, value);
    return new Done(operations, seconds, payloadBytes, nanos, stalls, more, series);
  }

  /** The same with more figures. */
  public Done with(Map<String, Double> added) {
    Done more = this;
    for (Map.Entry<String, Double> each : added.entrySet()) {
      more = more.with(each.getKey(), each.getValue());
    }
    return more;
  }

  /**
   * The same without figures that would say something else here, such as what was used of the
   * processor where a turn does more than it counts.
   */
  public Done without(Collection<String> names) {
    Done less = this;
    for (String name : names) {
      less = less.with(name, Double.NaN);
    }
    return less;
  }

  /** The same with something that changed meanwhile. */
  public Done withSeries(String name, List<double[]> points) {
    Map<String, List<double[]>> more = new LinkedHashMap<>(series);
    more.put(name, points);
    return new Done(operations, seconds, payloadBytes, nanos, stalls, figures, more);
  }
}
