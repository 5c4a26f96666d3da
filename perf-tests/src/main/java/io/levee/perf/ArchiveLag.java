package io.levee.perf;

import java.util.ArrayDeque;
import java.util.Deque;
import org.HdrHistogram.Histogram;

/**
 * The time from each commit's confirmation until the archive has it, from samples of both. A commit
 * counts as confirmed at the last sample that lacked it, so no time is too short.
 */
final class ArchiveLag {

  /** The commits after {@code commit} were confirmed after {@code nanos}. */
  private record Sample(long nanos, long commit) {}

  private final Deque<Sample> waiting = new ArrayDeque<>();
  private final Histogram nanos = new Histogram(3);
  private long archived;

  /** Notes the last confirmed commit, as read after {@code beforeNanos}. */
  void confirmed(long beforeNanos, long commit) {
    if (waiting.isEmpty()) {
      archived = commit; // earlier commits are not measured
    }
    waiting.add(new Sample(beforeNanos, commit));
  }

  /** Notes the last archived commit, as read before {@code afterNanos}. */
  void archived(long afterNanos, long commit) {
    while (waiting.size() > 1) {
      Sample older = waiting.removeFirst();
      long next = waiting.getFirst().commit();
      long through = Math.min(commit, next);
      if (through > archived) {
        nanos.recordValueWithCount(afterNanos - older.nanos(), through - archived);
        archived = through;
      }
      if (next > commit) {
        waiting.addFirst(older);
        return;
      }
    }
  }

  /** Whether every commit that was seen is archived. */
  boolean hasCaughtUp() {
    return waiting.size() == 1;
  }

  long commits() {
    return nanos.getTotalCount();
  }

  double secondsAt(double percentile) {
    return nanos.getValueAtPercentile(percentile) / 1e9;
  }
}
