package io.levee.faults.clients.stack;

import io.levee.narayana.Narayana;
import jakarta.transaction.RollbackException;
import jakarta.transaction.TransactionManager;

/** Transaction demarcation for the stacks that have no container. */
final class Jta {

  private Jta() {}

  /** Commits {@code work}. Throws {@link RollbackException} also if the work has failed. */
  static void transact(TransactionManager manager, Narayana.Work work) throws Exception {
    manager.begin();
    try {
      work.run();
    } catch (Exception e) {
      manager.rollback();
      RollbackException rolledBack = new RollbackException("The work failed");
      rolledBack.initCause(e);
      throw rolledBack;
    }
    manager.commit();
  }
}
