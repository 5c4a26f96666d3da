package io.levee.faults.xa;

import io.levee.faults.history.Item;
import java.util.Optional;
import java.util.function.Consumer;
import javax.transaction.xa.XAResource;

/** One thread's session with the message store, in distributed transactions. */
interface Messages {

  XAResource resource();

  /** Takes an order, or nothing if none comes in time. {@code notes} go to the history. */
  Optional<Item> receive(Consumer<String> notes) throws Exception;

  void send(Item invoice, int bytes, Consumer<String> notes) throws Exception;

  /** Offers the order of a transaction that has rolled back again, unless a broker does that. */
  default void rolledBack() {}
}
