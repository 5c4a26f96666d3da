package io.levee.faults.xa;

import io.levee.faults.system.Child;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import java.sql.Connection;
import java.sql.SQLException;

/** The API through which one thread begins and ends transactions, and reaches the database. */
interface Manager {

  /** Runs {@code task} in a new transaction, which commits unless the task throws. */
  void transact(int timeoutSeconds, Child.Task task) throws Exception;

  /** Returns whether an exception from a commit says that the transaction was rolled back. */
  default boolean meansRollback(Exception error) {
    return error instanceof RollbackException;
  }

  Transaction transaction() throws SystemException;

  /** Returns a connection that takes part in the transaction. */
  Connection connect() throws Exception;

  /** Is called before the transaction ends. */
  default void release(Connection connection) throws SQLException {}
}
