package io.levee.perf.peer;

import java.io.IOException;
import java.util.Map;

/** A store that producers in this process call, each from a thread of its own. */
public interface StorePeer extends AutoCloseable {

  /** A new producer. */
  Producer producer(int number) throws Exception;

  /**
   * Returns a queue with this many messages, after adding the missing ones.
   *
   * @throws UnsupportedOperationException if the peer supports only producers
   */
  default Backlog backlog(long messages) {
    throw new UnsupportedOperationException(
        getClass().getSimpleName() + " does not support backlog workloads");
  }

  /** Returns the store's own metrics since the last call, by name; empty if it has none. */
  default Map<String, Double> figures() {
    return Map.of();
  }

  @Override
  void close() throws IOException;

  /** One producer; used by one thread. */
  @FunctionalInterface
  interface Producer {
    /**
     * Sends, and returns after the fsync.
     *
     * @return the number of messages sent
     */
    int send() throws Exception;
  }

  /** A queue with a backlog. Not thread-safe. */
  interface Backlog {
    /** Adds a message, then reads and acknowledges the oldest, without an fsync. */
    void pass();

    /** Waits until everything is stored. */
    void settle();
  }
}
