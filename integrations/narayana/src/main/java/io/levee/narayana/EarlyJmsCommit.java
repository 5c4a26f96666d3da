package io.levee.narayana;

import com.arjuna.ats.jta.common.jtaPropertyManager;
import jakarta.transaction.Synchronization;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Commits a job's locally transacted JMS sessions just before the job. Spring commits them
 * afterwards, when a crash or a failure would lose their sends. This order can only repeat them.
 */
final class EarlyJmsCommit implements TransactionSynchronization {

  /** By name, because spring-jms is not a dependency and the class is private. */
  private static final String JMS_SYNCHRONIZATION =
      "org.springframework.jms.connection.ConnectionFactoryUtils$JmsResourceSynchronization";

  private final NodeTransaction transaction;

  EarlyJmsCommit(NodeTransaction transaction) {
    this.transaction = transaction;
  }

  /** The last interposed synchronization follows JPA's flush, whose entity listeners may send. */
  @Override
  public void beforeCommit(boolean readOnly) {
    if (transaction.isActiveOnThisThread()) {
      jtaPropertyManager
          .getJTAEnvironmentBean()
          .getTransactionSynchronizationRegistry()
          .registerInterposedSynchronization(new Sessions());
    }
  }

  private static final class Sessions implements Synchronization {

    /** An exception rolls the job back. Spring's later commit finds nothing left to send. */
    @Override
    public void beforeCompletion() {
      TransactionSynchronizationManager.getSynchronizations().stream()
          .filter(each -> each.getClass().getName().equals(JMS_SYNCHRONIZATION))
          .forEach(TransactionSynchronization::afterCommit);
    }

    @Override
    public void afterCompletion(int status) {}
  }
}
