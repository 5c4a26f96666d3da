package io.levee.activemq.queue;

import io.levee.activemq.limit.MemoryBudget;
import io.levee.activemq.limit.Protocols;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.broker.region.Subscription;

/**
 * The bytes of stored messages that one consumer keeps in the broker's heap. They are the messages
 * that wait for its socket, or with some protocols all that it has not acknowledged. A consumer
 * with too many gets no more, as if its prefetch were full.
 */
final class ConsumerWindow {

  final Subscription consumer;
  final boolean keepsUntilAck;
  private final LeveeQueue queue;
  private final MemoryBudget budget;
  private final AtomicLong bytes = new AtomicLong();

  /** Changes only under the dispatch lock. */
  private volatile boolean closed;

  private volatile long wakeAtBytes = -1;
  private long dispatchesAtStart;
  private boolean preferred;

  ConsumerWindow(LeveeQueue queue, MemoryBudget budget, Subscription consumer) {
    this.queue = queue;
    this.budget = budget;
    this.consumer = consumer;
    this.keepsUntilAck = Protocols.keepsDispatched(consumer);
  }

  boolean isClosed() {
    return closed;
  }

  boolean hasRoom() {
    return !closed && !consumer.isFull();
  }

  /**
   * Call before a round of dispatch. A window must not open during one, or its consumer would get a
   * message ahead of those that it was refused.
   *
   * @param preferred whether other consumers are to get only what does not fit into its prefetch
   */
  void beginRound(boolean preferred) {
    this.preferred = preferred;
    if (closed) {
      closeIfFull();
    }
    dispatchesAtStart = hasRoom() ? consumer.getEnqueueCounter() : -1;
  }

  /** Whether it has had room throughout the round, and so has rejected the whole page. */
  boolean isStarved() {
    return dispatchesAtStart == consumer.getEnqueueCounter() && hasRoom();
  }

  void add(int size) {
    bytes.addAndGet(size);
    closeIfFull();
  }

  private void closeIfFull() {
    long held = bytes.get();
    closed = !budget.mayHold(queue.getMemoryUsage(), held, keepsUntilAck || preferred);
    wakeAtBytes = closed ? held / 2 : -1;
    if (closed && bytes.get() <= held / 2) { // and remove has missed that
      queue.wake.run();
    } else if (closed && keepsUntilAck) {
      budget.wakeWhenFreed(queue.wake);
    }
  }

  void remove(int size) {
    if (bytes.addAndGet(-size) <= wakeAtBytes) {
      wakeAtBytes = -1;
      queue.wake.run();
    }
  }
}
