package io.levee.narayana;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionManagerImple;
import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;

/** Suspends a framework's state with its transaction. It is also Narayana's static manager. */
class SuspendingManager extends TransactionManagerImple {

  @Override
  public Transaction suspend() throws SystemException {
    if (getTransaction() instanceof NodeTransaction own) {
      own.onResume = own.onSuspend.get();
    }
    return super.suspend();
  }

  @Override
  public void resume(Transaction transaction) throws InvalidTransactionException, SystemException {
    super.resume(transaction);
    if (transaction instanceof NodeTransaction own) {
      own.onResume.run();
    }
  }
}
