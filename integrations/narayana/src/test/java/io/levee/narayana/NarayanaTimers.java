package io.levee.narayana;

import com.arjuna.ats.arjuna.AtomicAction;
import com.arjuna.ats.arjuna.coordinator.BasicAction;
import com.arjuna.ats.arjuna.coordinator.TransactionReaper;
import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import java.util.concurrent.Callable;

/** Orders a test's steps against Narayana's background threads, which use the real clock. */
final class NarayanaTimers {

  private NarayanaTimers() {}

  /** Stops the timeout of this thread's transaction, and restarts it after {@code setUp}. */
  static <T> T startTimeoutAfter(Callable<T> setUp) throws Exception {
    AtomicAction transaction = (AtomicAction) BasicAction.Current();
    TransactionReaper reaper = TransactionReaper.transactionReaper();
    int seconds = reaper.getTimeout(transaction);
    reaper.remove(transaction);
    T result = setUp.call();
    reaper.insert(transaction, seconds);
    return result;
  }

  /** Returns after a recovery scan that began during this call. */
  static void runFullScan() {
    RecoveryManager.manager().scan(); // may only join the periodic scan that follows a start
    RecoveryManager.manager().scan();
  }
}
