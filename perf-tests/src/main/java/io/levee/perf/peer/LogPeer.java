package io.levee.perf.peer;

import java.io.IOException;

/**
 * A log: what is appended stays, and is read in its order as often as somebody wants. Nothing is
 * forced to the disk. Used by one thread.
 */
public interface LogPeer extends AutoCloseable {

  /** Appends so many messages; they can be read when this returns. */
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

  /** Forgets all messages. */
  void clear() throws Exception;

  /**
   * Somebody who shares the messages with others of his group.
   *
   * @throws UnsupportedOperationException when the log has no groups
   */
  default GroupMember member() {
    throw new UnsupportedOperationException(
        getClass().getSimpleName() + " does not support consumer groups");
  }

  /** Stops it. */
  @Override
  void close() throws IOException;

  /** One of a group; used by one thread. */
  @FunctionalInterface
  interface GroupMember {
    /** Appends some messages, and takes and settles as many; answers how many it took. */
    int work();
  }
}
