package io.levee.perf.work;

import java.io.IOException;

/** One kind of work that is done to one contestant in one setting. Used by one thread at a time. */
public interface Work extends AutoCloseable {

  /** Brings the contestant to where the work begins; once for a new directory. */
  void prepare() throws Exception;

  /**
   * Brings the contestant back to where a turn begins; what this takes is not measured.
   *
   * @return whether that was work for the contestant
   */
  default boolean ready() throws Exception {
    return false;
  }

  /**
   * Works for about so many seconds.
   *
   * @return what was done; what prepares or follows a measurement does not count
   */
  Done turn(double seconds) throws Exception;

  /** Whether the operations that a turn counts are all that it does. */
  default boolean isCountedWhole() {
    return true;
  }

  /** Whether the contestant has nothing to do between turns. */
  default boolean rests() {
    return true;
  }

  /** Works on after a turn, unmeasured, until the process is killed. */
  default void workOn() throws Exception {
    while (true) {
      turn(1);
    }
  }

  /** Stops the contestant. */
  @Override
  void close() throws IOException;
}
