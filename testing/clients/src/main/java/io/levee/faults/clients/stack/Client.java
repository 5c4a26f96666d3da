package io.levee.faults.clients.stack;

/**
 * A running stack. It passes the orders of its lane to the {@link Application}. One thread calls
 * {@link #send}, outside any handler.
 */
public interface Client extends Sender {

  /** Stops the consumers and closes the connections. */
  void close() throws Exception;
}
