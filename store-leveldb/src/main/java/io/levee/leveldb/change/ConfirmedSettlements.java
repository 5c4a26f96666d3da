package io.levee.leveldb.change;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The messages that a subscription has settled, or that prepared branches hold for it, as of the
 * last confirmed batch. It follows the {@link SubscriptionImage} by deltas, so that publishing a
 * batch does not copy all ranges. Thread-safe.
 */
public final class ConfirmedSettlements {

  /**
   * What one batch changed.
   *
   * @param ranges the last sequence of each changed range, by its first; 0 if it is gone
   * @param holds whether each changed sequence is now held
   */
  public record Delta(
      ConfirmedSettlements target,
      long settledThrough,
      Map<Long, Long> ranges,
      Map<Long, Boolean> holds) {

    /** Shows the changes to readers. Call in log order. */
    public void publish() {
      target.apply(this);
    }
  }

  private final SequenceRanges settledAhead = new SequenceRanges();
  private final Set<Long> held = new HashSet<>();
  private long settledThrough;

  ConfirmedSettlements() {}

  /** Returns the lowest sequence at or above {@code sequence} that is neither settled nor held. */
  public synchronized long nextPending(long sequence) {
    long next = settledAhead.nextAbsent(Math.max(sequence, settledThrough + 1));
    while (held.contains(next)) {
      next = settledAhead.nextAbsent(next + 1);
    }
    return next;
  }

  private synchronized void apply(Delta delta) {
    settledThrough = delta.settledThrough();
    delta.ranges().forEach(settledAhead::setLastOf);
    for (Map.Entry<Long, Boolean> hold : delta.holds().entrySet()) {
      if (hold.getValue()) {
        held.add(hold.getKey());
      } else {
        held.remove(hold.getKey());
      }
    }
  }
}
