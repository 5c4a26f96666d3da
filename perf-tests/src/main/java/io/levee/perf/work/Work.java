package io.levee.perf.work;

import java.io.IOException;

/** One kind of work on one peer in one setting. Used by one thread at a time. */
public interface Work extends AutoCloseable {

  /** Sets up the peer. Called once for a new directory. */
  void prepare() throws Exception;

  /**
   * Resets the peer for the next round. This is not measured.
   *
   * @return whether that caused work for the peer
   */
  default boolean ready() throws Exception {
    return false;
  }

  /** Runs unmeasured load, which the next round follows at once. */
  default void leadIn() throws Exception {}

  /**
   * Runs one round of about {@code seconds}.
   *
   * @return the measured work, without its preparation and clean-up
   */
  Done turn(double seconds) throws Exception;

  /** Whether a round does nothing but the operations that it counts. */
  default boolean isCountedWhole() {
    return true;
  }

  /** Continues after a round, unmeasured, until the process is killed. */
  default void workOn() throws Exception {
    while (true) {
      turn(1);
    }
  }

  /** Stops the peer. */
  @Override
  void close() throws IOException;
}
