package io.levee.narayana;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Counts the runs of each job that ended in a way that either the database or the job can cause,
 * such as a lost connection. If that happens to one job again and again, the job is the cause.
 */
final class LostRuns {

  private static final int EXCUSED = 10;
  private static final int MAX_JOBS = 10_000; // a dead-lettered job leaves its entry behind

  private final Map<Object, Integer> counts = new LinkedHashMap<>(16, 0.75f, true);

  synchronized int of(Object position) {
    return counts.getOrDefault(position, 0);
  }

  /** Counts a run, and returns whether it is excused. */
  synchronized boolean excuse(Object position) {
    int count = counts.merge(position, 1, Integer::sum);
    if (counts.size() > MAX_JOBS) {
      counts.remove(counts.keySet().iterator().next());
    }
    return count < EXCUSED;
  }

  synchronized void forget(Object position) {
    counts.remove(position);
  }
}
