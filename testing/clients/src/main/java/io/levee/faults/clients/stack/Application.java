package io.levee.faults.clients.stack;

import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Payload;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;

/** The code that runs on a stack. Thread-safe. */
public interface Application {

  /** Returns the lane whose orders the stack consumes. */
  Lane lane();

  /** Processes an order and sends its result. If this throws, the order must be redelivered. */
  void handle(String order, Sender results);

  /** As {@link #handle}, with a write to a second resource in this thread's XA transaction. */
  void handleInXa(String order, TransactionManager manager, Sender results);

  /** Records {@code payload} in the second resource, as part of {@code transaction}. */
  void book(Payload payload, Transaction transaction) throws RollbackException, SystemException;

  /** Records that a stack without a failover of its own has lost a connection. */
  void disconnected(Throwable cause);

  /** Records an error that the stack recovers from. The oracle sees only its effects. */
  void failed(Throwable error);
}
