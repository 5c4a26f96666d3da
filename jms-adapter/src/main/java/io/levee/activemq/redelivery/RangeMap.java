package io.levee.activemq.redelivery;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Maps ranges of numbers to values, and joins equal neighbours. Not thread-safe. */
final class RangeMap<V> {

  /** Excludes {@code to}. */
  record Range<V>(long from, long to, V value) {}

  private final TreeMap<Long, V> steps = new TreeMap<>(); // each value holds up to the next key

  /** Returns null if no range has {@code number}. */
  V get(long number) {
    Map.Entry<Long, V> step = steps.floorEntry(number);
    return step == null ? null : step.getValue();
  }

  /** A null {@code value} removes the numbers. */
  void put(long from, long to, V value) {
    update(from, to, _ -> value);
  }

  /** Replaces each value in the range. Null stands for none, as argument and as result. */
  void update(long from, long to, UnaryOperator<V> change) {
    if (from >= to) {
      return;
    }
    steps.put(to, get(to));
    steps.put(from, get(from));
    V before = get(from - 1);
    for (var all = steps.subMap(from, true, to, true).entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<Long, V> step = all.next();
      V value = step.getKey() < to ? change.apply(step.getValue()) : step.getValue();
      if (Objects.equals(value, before)) {
        all.remove();
      } else {
        step.setValue(value);
      }
      before = value;
    }
  }

  /** Between one and two for each range. */
  int size() {
    return steps.size();
  }

  List<Range<V>> ranges() {
    List<Range<V>> ranges = new ArrayList<>();
    Map.Entry<Long, V> last = null;
    for (Map.Entry<Long, V> step : steps.entrySet()) {
      if (last != null && last.getValue() != null) {
        ranges.add(new Range<>(last.getKey(), step.getKey(), last.getValue()));
      }
      last = step;
    }
    return ranges;
  }

  /** Fills gaps between equal values, the narrowest first, until the size is within the limit. */
  void coarsen(int limit) {
    for (long width = 1; size() > limit && width <= Integer.MAX_VALUE; width *= 2) {
      List<Range<V>> ranges = ranges();
      for (int i = 1; i < ranges.size() && size() > limit; i++) {
        Range<V> low = ranges.get(i - 1);
        Range<V> high = ranges.get(i);
        if (high.from() - low.to() <= width && low.value().equals(high.value())) {
          put(low.to(), high.from(), low.value());
        }
      }
    }
  }
}
