package io.levee.faults.shared;

import java.util.List;
import java.util.function.Consumer;

/** An open store, with or without a broker. A method that returns has been confirmed. */
interface Owner {

  /** Small, so that a few dozen sends fill a segment and cause a checkpoint. */
  int WRITE_BUFFER_BYTES = 128 * 1024;

  /** Is consumed, behind a backlog. */
  String WORK = "work";

  /** Is never consumed, so the collector must move its messages to free a segment. */
  String RESTING = "resting";

  /** Returns the bodies in a queue. Call it before the first send. */
  List<byte[]> browse(String queue) throws Exception;

  List<byte[]> deadLetters() throws Exception;

  void send(String queue, byte[] body) throws Exception;

  /** Passes the oldest body in {@link #WORK} to {@code receiver}, then acknowledges it. */
  void consume(Consumer<byte[]> receiver) throws Exception;

  /** Returns whether the store or its broker has stopped itself. */
  boolean hasStopped();

  void close() throws Exception;
}
