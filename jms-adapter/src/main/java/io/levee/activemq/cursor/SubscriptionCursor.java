package io.levee.activemq.cursor;

import io.levee.activemq.schema.PriorityBand;
import io.levee.activemq.schema.codec.JmsMessages;
import io.levee.store.StoredMessage;
import java.util.List;
import org.apache.activemq.store.MessageRecoveryListener;

/**
 * The paging position of a durable subscription.
 *
 * <p>A topic stores all priorities in one sequence. A subscription with prioritized messages
 * therefore scans it once per band, and keeps a position for each. A page then costs only the
 * messages that it reads after that position.
 */
public final class SubscriptionCursor {

  /** Scans the subscription's unacknowledged messages after a sequence. */
  public interface Pending {
    LaneScan after(long sequence);
  }

  /** Passes a message to a listener, and returns whether the listener accepted it. */
  public interface Delivery {
    boolean handOut(StoredMessage stored, MessageRecoveryListener listener) throws Exception;
  }

  private final boolean byPriority;
  private final LaneCursor pagedIn = new LaneCursor(PriorityBand.SERVED.length);

  public SubscriptionCursor(boolean byPriority) {
    this.byPriority = byPriority;
  }

  /** Delivers messages until the listener has accepted {@code wanted} or has no space. */
  public void pageIn(
      Pending pending, int wanted, MessageRecoveryListener listener, Delivery delivery)
      throws Exception {
    synchronized (pagedIn) {
      int left = wanted;
      for (PriorityBand band : bands()) {
        LaneScan scan = pending.after(pagedIn.after(band.lane()));
        // Without space a page ends at its first message, so read only as far as that may be.
        for (int read = 1; left > 0 && scan.advance(listener.hasSpace() ? left : read); read++) {
          StoredMessage stored = scan.current();
          boolean taken = isInBand(band, stored) && delivery.handOut(stored, listener);
          left = taken ? left - 1 : left;
          pagedIn.advance(band.lane(), stored.position().sequence());
          // Checked after the delivery: the broker might not ask again after an empty page.
          if (taken && !listener.hasSpace()) {
            return;
          }
        }
      }
    }
  }

  /** Whether the message with {@code sequence} may have been paged in. */
  public boolean hasPassed(long sequence) {
    synchronized (pagedIn) {
      return bands().stream().anyMatch(band -> pagedIn.after(band.lane()) >= sequence);
    }
  }

  public void reset() {
    pagedIn.reset();
  }

  private List<PriorityBand> bands() {
    return byPriority ? List.of(PriorityBand.SERVED) : List.of(PriorityBand.DEFAULT);
  }

  private boolean isInBand(PriorityBand band, StoredMessage stored) {
    return !byPriority || PriorityBand.of(JmsMessages.priority(stored)) == band;
  }
}
