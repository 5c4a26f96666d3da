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

  /** Reads every message of every queue without consuming it. */
  void read(Consumer<Seen> reader) throws Exception;

  /** Sets the disk use at which sends are refused, if this front end has such a limit. */
  default void limitStoreUsage(long bytes) {}

  void close() throws Exception;
}
