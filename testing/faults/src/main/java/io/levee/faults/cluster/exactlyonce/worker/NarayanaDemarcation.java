package io.levee.faults.cluster.exactlyonce.worker;

import io.levee.narayana.Narayana;
import jakarta.transaction.RollbackException;

/** Transactions through {@link Narayana#transact}. */
record NarayanaDemarcation(Narayana narayana) implements Demarcation {

  @Override
  public void transact(int timeoutSeconds, Narayana.Work work) throws Exception {
    narayana.transactionManager().setTransactionTimeout(timeoutSeconds);
    narayana.transact(work);
  }

  @Override
  public boolean meansRollback(Exception error) {
    return error instanceof RollbackException;
  }
}
