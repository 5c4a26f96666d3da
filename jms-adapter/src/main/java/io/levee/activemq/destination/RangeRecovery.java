package io.levee.activemq.destination;

import java.io.IOException;
import java.util.Optional;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.store.MessageRecoveryContext;

/**
 * Recovers a range of a destination's messages, as the broker's backup requests it: from a sequence
 * or a message id, up to a message id or a maximum count. Both ends are inclusive. An unknown start
 * id means the head. An unknown end id means the start sequence plus the maximum count. No cursor
 * moves.
 */
final class RangeRecovery {

  private final DestinationStore store;
  private final MessageRecoveryContext wanted;
  private final long first;
  private final long last;

  RangeRecovery(DestinationStore store, MessageRecoveryContext wanted) throws IOException {
    this.store = store;
    this.wanted = wanted;
    this.first = first();
    this.last = last();
    if (last < first) {
      throw new IllegalStateException(
          "Invalid range in %s: the start message %s (sequence %d) is after the end message %s (sequence %d). Swap them."
              .formatted(store, wanted.getStartMessageId(), first, wanted.getEndMessageId(), last));
    }
  }

  private long first() throws IOException {
    if (isGiven(wanted.getStartMessageId())) {
      return sequenceOf(wanted.getStartMessageId()).orElse(0L);
    }
    return wanted.getOffset() == null ? 0 : wanted.getOffset();
  }

  private long last() throws IOException {
    return isGiven(wanted.getEndMessageId())
        ? sequenceOf(wanted.getEndMessageId()).orElse(first + wanted.getMaxMessageCountReturned())
        : Long.MAX_VALUE;
  }

  private static boolean isGiven(String id) {
    return id != null && !id.isBlank();
  }

  private Optional<Long> sequenceOf(String id) throws IOException {
    try {
      return store.locate(new MessageId(id)).map(position -> position.sequence());
    } catch (NumberFormatException e) {
      return Optional.empty(); // not an id that a broker gives
    }
  }

  void handOut(int lanes) throws Exception {
    boolean more = true;
    for (int lane = 0; lane < lanes && more; lane++) {
      more = handOutLane(new LaneScan(store::page, lane, Math.max(0, first - 1)));
    }
  }

  /** Returns whether the listener wants more messages after this lane. */
  private boolean handOutLane(LaneScan scan) throws Exception {
    while (scan.advance(Math.max(1, wanted.getMaxMessageCountReturned()))) {
      long sequence = scan.current().position().sequence();
      if (sequence > last) {
        return true;
      }
      store.handOut(scan.current(), wanted);
      if (!wanted.canRecoveryNextMessage(sequence)) {
        return false;
      }
    }
    return true;
  }
}
