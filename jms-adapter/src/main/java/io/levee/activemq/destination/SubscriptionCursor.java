package io.levee.activemq.destination;

import io.levee.activemq.access.DamagedMessageException;
import io.levee.activemq.access.ReadPause;
import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.schema.PriorityBand;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.store.MessageRecoveryListener;

/**
 * The paging position of a durable subscription.
 *
 * <p>A topic stores all priorities in one sequence. A subscription with prioritized messages
 * therefore scans it once per band, and keeps a position for each. A page then costs only the
 * messages that it reads after that position.
 */
final class SubscriptionCursor {

  /** Scans the subscription's unacknowledged messages after a sequence. */
  interface Pending {
    LaneScan after(long sequence);
  }

  /** Passes a message to a listener, and returns whether the listener accepted it. */
  interface Delivery {
    boolean handOut(StoredMessage stored, MessageRecoveryListener listener) throws Exception;
  }

  private final boolean byPriority;

  /** The last sequence of each band. A page holds its monitor, so that a reset waits for it. */
  private final long[] pagedIn = new long[PriorityBand.SERVED.length];

  private final ReadPause pause = new ReadPause();
  private long damagedSequence; // while paused

  SubscriptionCursor(boolean byPriority) {
    this.byPriority = byPriority;
  }

  /** Delivers messages until the listener has accepted {@code wanted} or has no space. */
  void pageIn(
      Pending pending,
      int wanted,
      MessageRecoveryListener listener,
      BooleanSupplier hasSpace,
      Delivery delivery)
      throws Exception {
    synchronized (pagedIn) {
      int left = wanted;
      long end = Long.MAX_VALUE; // the lower bands get what was stored before a damaged message
      for (PriorityBand band : bands()) {
        if (pause.isActive() && pause.isAt(place(band))) {
          end = damagedSequence;
          continue;
        }
        LaneScan scan = pending.after(pagedIn[band.lane()]);
        try {
          // Without space a page ends at its first message, so read only as far as that may be.
          for (int read = 1;
              left > 0 && scan.advance(hasSpace.getAsBoolean() ? left : read);
              read++) {
            StoredMessage stored = scan.current();
            if (stored.position().sequence() >= end) {
              break;
            }
            boolean taken = isInBand(band, stored) && delivery.handOut(stored, listener);
            left = taken ? left - 1 : left;
            pagedIn[band.lane()] = stored.position().sequence();
            // Checked after the delivery: the broker might not ask again after an empty page.
            if (taken && !hasSpace.getAsBoolean()) {
              return;
            }
          }
        } catch (DamagedMessageException e) {
          if (!(listener instanceof AbstractStoreCursor broker
              && broker.getSubscription() instanceof DurableTopicSubscription subscription)) {
            throw e;
          }
          damagedSequence = e.position().orElseThrow().sequence();
          end = damagedSequence;
          pause.begin(place(band), e, () -> wake(subscription));
        }
      }
    }
  }

  private Object place(PriorityBand band) {
    return List.of(band, pagedIn[band.lane()]);
  }

  private static void wake(DurableTopicSubscription subscription) {
    try {
      subscription.dispatchPending();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether the message with {@code sequence} may have been paged in. */
  boolean hasPassed(long sequence) {
    synchronized (pagedIn) {
      return bands().stream().anyMatch(band -> pagedIn[band.lane()] >= sequence);
    }
  }

  void reset() {
    synchronized (pagedIn) {
      Arrays.fill(pagedIn, 0);
    }
    pause.forget();
  }

  private List<PriorityBand> bands() {
    return byPriority ? List.of(PriorityBand.SERVED) : List.of(PriorityBand.DEFAULT);
  }

  private boolean isInBand(PriorityBand band, StoredMessage stored) {
    return !byPriority || PriorityBand.of(JmsMessages.priority(stored)) == band;
  }
}
