package io.levee.faults.clients.stack;

import io.levee.faults.clients.model.Payload;

/** Sends persistent messages. */
@FunctionalInterface
public interface Sender {

  /** Sends {@code payload} to its address. Outside a transaction, it waits for the confirmation. */
  void send(Payload payload) throws Exception;
}
