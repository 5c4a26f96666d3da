package io.levee.faults.clients.stack;

import io.levee.faults.clients.model.Item;

/** Sends persistent messages. */
@FunctionalInterface
public interface Sender {

  /** Sends {@code item} to its address. Outside a transaction, it waits for the confirmation. */
  void send(Item item) throws Exception;
}
