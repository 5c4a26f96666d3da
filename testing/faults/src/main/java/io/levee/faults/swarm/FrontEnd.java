package io.levee.faults.swarm;

import java.util.List;
import java.util.function.Consumer;

/** An open store in a child JVM, as an application uses it. */
interface FrontEnd {

  /**
   * Commits a transaction and returns the JMS ids of its sends, if they have any.
   *
   * @param received gets each consumed message before the commit begins
   */
  List<String> commit(Transaction transaction, Consumer<Seen> received) throws Exception;

  /** Returns the number of the last {@link #commit}, or 0 if this front end does not tell it. */
  default long lastCommit() {
    return 0;
  }

  /** Reads every message of every queue without consuming it. */
  void read(Consumer<Seen> reader) throws Exception;

  /** Sets the disk use at which sends are refused, if this front end has such a limit. */
  default void limitStoreUsage(long bytes) {}

  /** Executes a command that only some front ends have, and returns the answer. */
  default String execute(String... words) throws Exception {
    throw new IllegalArgumentException("Unknown command " + words[0]);
  }

  void close() throws Exception;
}
