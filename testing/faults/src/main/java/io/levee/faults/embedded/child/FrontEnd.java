package io.levee.faults.embedded.child;

import io.levee.faults.check.Prefix;
import io.levee.leveldb.LevelDbMessageStore;
import java.util.List;
import java.util.Optional;

/** An open store, as an application uses it. */
interface FrontEnd {

  /** One writer's connection. It has one transaction at a time, and may leave branches in doubt. */
  interface Client {

    /** Begins a local transaction, or an XA branch. */
    void begin(Optional<String> branch) throws Exception;

    /** Returns the JMS id, if the message has one. */
    Optional<String> send(String queue, String name, byte[] body, long delayMillis)
        throws Exception;

    /** Returns false if this front end has no items. */
    default boolean put(String name, byte[] value) {
      return false;
    }

    /**
     * Consumes up to {@code count} of the writer's messages.
     *
     * @param skip how many of the oldest may stay
     * @param present whether the queue is known to have that many
     */
    List<Prefix.Cell> receive(String queue, int count, int skip, boolean present) throws Exception;

    /** Ends the transaction or {@code branch}, and returns the commit's number or 0. */
    long end(Prefix.Mode mode, String branch) throws Exception;

    /** Returns whether the transaction is known to have failed, and the next one may succeed. */
    boolean isRejection(Exception failure, boolean ending);

    /** Rolls back an open transaction. The client can be used again. */
    default void disconnect() throws Exception {}
  }

  /** {@code writer} begins the names of its messages, and {@code producer} is new. */
  Client newClient(String writer, String producer);

  LevelDbMessageStore store() throws ReflectiveOperationException;

  void readQueues(Contents contents) throws Exception;

  /** Sets the disk use at which sends are refused, if this front end has such a limit. */
  default void limitStoreUsage(long bytes) {}

  boolean hasStopped();

  void close() throws Exception;
}
