package io.levee.store.worker;

import io.levee.store.StoreTransaction;
import java.util.function.Consumer;

/** Runs the transactions of a queue consumer: local ones, or those of a transaction manager. */
@FunctionalInterface
public interface Transactor {

  /**
   * Runs {@code work} in a new transaction and commits it. A failure must leave the leases of the
   * acknowledged deliveries as they are, because the worker settles them afterwards.
   *
   * @throws io.levee.store.StoreException if the store refuses the commit or has stopped
   * @throws HandlerException if the transaction was rolled back for another reason
   * @throws ResourceUnavailableException if the work should be repeated later
   * @throws UnknownOutcomeException if the work must not be repeated
   */
  void transact(Consumer<StoreTransaction> work);

  /**
   * Called once a close has interrupted the handler on {@code worker}, to end calls that ignore the
   * interrupt. Must not block.
   */
  default void interruptedByClose(Thread worker) {}
}
