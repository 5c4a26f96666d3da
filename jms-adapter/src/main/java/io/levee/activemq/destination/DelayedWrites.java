package io.levee.activemq.destination;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The sends that a queue may dispatch and whose commits have not started. They start in the queue's
 * order, so starting one starts all earlier ones. Thread-safe.
 */
final class DelayedWrites {

  private final CommitsInFlight inFlight;
  private final WriteDelay delay = new WriteDelay();
  private final Queue<PendingSend> sends = new ArrayDeque<>();

  DelayedWrites(CommitsInFlight inFlight) {
    this.inFlight = inFlight;
  }

  WriteDelay delay() {
    return delay;
  }

  /** Runs {@code announce} under the lock, so that the queue and the store get the same order. */
  synchronized void add(PendingSend send, Runnable announce) {
    while (!sends.isEmpty() && !sends.peek().isDelayed()) {
      sends.remove(); // withdrawn
    }
    sends.add(send);
    announce.run();
  }

  /** Starts {@code send} and all earlier ones, unless it is no longer delayed. */
  void startThrough(PendingSend send) {
    if (send.isDelayed()) {
      synchronized (this) {
        while (send.isDelayed()) {
          startFirst();
        }
      }
    }
  }

  synchronized void startAll() {
    while (!sends.isEmpty()) {
      startFirst();
    }
  }

  private void startFirst() {
    PendingSend first = sends.remove();
    first.start();
    inFlight.add(first.completion());
  }
}
