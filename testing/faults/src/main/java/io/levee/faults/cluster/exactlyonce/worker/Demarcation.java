package io.levee.faults.cluster.exactlyonce.worker;

import io.levee.narayana.Narayana;

/** The API through which the application begins and ends its transactions. */
interface Demarcation {

  /** Runs {@code work} in a new transaction, which commits unless the work throws. */
  void transact(int timeoutSeconds, Narayana.Work work) throws Exception;

  /** Returns whether an exception from a commit says that the transaction was rolled back. */
  boolean meansRollback(Exception error);
}
