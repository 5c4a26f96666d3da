package io.levee.activemq.failover;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The numbers of the commands that arrived on one connection, stored as runs. A client counts in an
 * {@code int}, which wraps. Not thread-safe.
 */
final class CommandNumbers {

  /** From the first number of each run to its last. */
  private final NavigableMap<Long, Long> runs = new TreeMap<>();

  private long latest;

  void add(int number) {
    latest = unwrap(number, latest);
    Map.Entry<Long, Long> before = runs.floorEntry(latest);
    if (before != null && before.getValue() >= latest) {
      return;
    }
    long first = before != null && before.getValue() == latest - 1 ? before.getKey() : latest;
    Long last = runs.remove(latest + 1);
    runs.put(first, last == null ? latest : last);
  }

  /** The first number from {@code from} on that has not arrived. */
  int firstMissing(int from) {
    long start = unwrap(from, latest);
    Map.Entry<Long, Long> run = runs.floorEntry(start);
    return (int) (run == null ? start : Math.max(start, run.getValue() + 1));
  }

  /** How many numbers from {@code from} up to {@code to}, inclusive, have not arrived. */
  long countMissing(int from, int to) {
    long first = unwrap(from, latest);
    long last = unwrap(to, latest);
    long missing = last - first + 1;
    for (Map.Entry<Long, Long> run : runs.headMap(last, true).entrySet()) {
      missing -= Math.max(0, Math.min(run.getValue(), last) - Math.max(run.getKey(), first) + 1);
    }
    return missing;
  }

  /** The value closest to {@code near} whose low 32 bits are {@code number}. */
  static long unwrap(int number, long near) {
    int distance = number - (int) near;
    return near + distance;
  }
}
