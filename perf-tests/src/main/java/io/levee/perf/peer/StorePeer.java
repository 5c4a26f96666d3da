package io.levee.perf.peer;

import java.io.IOException;
import java.util.Map;

/** A store that producers in this process call, each from a thread of its own. */
public interface StorePeer extends AutoCloseable {

  /** How many threads work for so many producers. */
  default int threads(int producers) {
    return producers;
  }

  /** A new producer. */
  Producer producer(int number) throws Exception;

  /**
   * The queue with so many messages; those that it lacks are added as fast as it takes them.
   *
   * @throws UnsupportedOperationException when it is only measured with producers
   */
  default Backlog backlog(long messages) {
    throw new UnsupportedOperationException(
        getClass().getSimpleName() + " does not support backlog workloads");
  }

  /** What it tells of itself since the last call, by name; empty when it tells nothing. */
  default Map<String, Double> figures() {
    return Map.of();
  }

  /** Stops it. */
  @Override
  void close() throws IOException;

  /** One producer; used by one thread. */
  @FunctionalInterface
  interface Producer {
    /**
     * Sends; when this returns, what was sent survives a power cut.
     *
     * @return how many messages that were
     */
    int send() throws Exception;
  }

  /** A queue in which messages wait; used by one thread. */
  interface Backlog {
    /** Adds a message, finds the oldest and takes it; none of it is forced to the disk. */
    void pass();

    /** Waits until everything is stored. */
    void settle();
  }
}
