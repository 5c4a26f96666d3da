package io.levee.perf.peer;

import java.io.IOException;

/** A log that keeps its messages for replay. It never syncs. Not thread-safe. */
public interface LogPeer extends AutoCloseable {

  /** Appends messages, which are readable when this returns. */
  void append(long messages) throws Exception;

  /**
   * Reads from the oldest message to the newest, bodies included.
   *
   * @return how many there were
   */
  long replay() throws Exception;

  /**
   * Calls {@code arrived} once for each message that is appended from now on, on another thread.
   */
  AutoCloseable follow(Runnable arrived) throws Exception;

  /** Deletes all messages. */
  void clear() throws Exception;

  /**
   * Returns a new member of the log's consumer group.
   *
   * @throws UnsupportedOperationException if the log has no groups
   */
  default GroupMember member() {
    throw new UnsupportedOperationException(
        getClass().getSimpleName() + " does not support consumer groups");
  }

  @Override
  void close() throws IOException;

  /** A member of a consumer group. Not thread-safe. */
  @FunctionalInterface
  interface GroupMember {
    /** Appends some messages, consumes as many, and returns the number consumed. */
    int work();
  }
}
