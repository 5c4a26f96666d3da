package io.levee.activemq.queue;

/**
 * Whether the queue has put a message into its cursor that is being stored. When the store gives it
 * its sequence first, no page may hold the message until the queue has.
 */
final class CursorEntry {

  private final PendingAdditions pending;
  private boolean entered;
  private long sequence;

  CursorEntry(PendingAdditions pending) {
    this.pending = pending;
  }

  synchronized void placed(long newSequence) {
    sequence = newSequence;
    if (!entered) {
      pending.add(sequence);
    }
  }

  synchronized void entered() {
    entered = true;
    if (sequence != 0) {
      pending.complete(sequence);
    }
  }
}
