package io.levee.narayana;

import com.arjuna.ats.jta.common.jtaPropertyManager;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.util.List;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Commits locally transacted JMS sessions before an implicit Spring transaction commits or rolls
 * back. The program has not asked for that transaction, and expects its sends to be independent of
 * it. Spring would commit them only after the acknowledgement. An XA session refuses a local
 * commit, which Spring ignores.
 */
final class LocalJmsCommit implements TransactionSynchronization {

  private final TransactionSynchronizationRegistry jta =
      jtaPropertyManager.getJTAEnvironmentBean().getTransactionSynchronizationRegistry();
  private final NodeTransaction transaction;
  private boolean committing;

  private LocalJmsCommit(NodeTransaction transaction) {
    this.transaction = transaction;
  }

  static void register(NodeTransaction transaction) {
    LocalJmsCommit jms = new LocalJmsCommit(transaction);
    TransactionSynchronizationManager.registerSynchronization(jms);
    transaction.onReject = jms::commit;
    transaction.onRollbackOnly = jms::discard;
  }

  /** First, so that it learns of the commit even if a listener then fails. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public void beforeCommit(boolean readOnly) {
    committing = true;
  }

  @Override
  public void beforeCompletion() {
    if (!committing || jta.getTransactionStatus() != Status.STATUS_ACTIVE) {
      commit();
      return;
    }
    // Interposed and registered last, so it follows JPA's flush, whose callbacks may send.
    jta.registerInterposedSynchronization(
        new Synchronization() {
          @Override
          public void beforeCompletion() {
            commit();
          }

          @Override
          public void afterCompletion(int status) {}
        });
  }

  private void commit() {
    if (transaction.isRolledBack()) {
      return; // after a timeout, Spring does not report a method that has failed
    }
    synchronizations().stream()
        .filter(LocalJmsCommit::isJms)
        .forEach(TransactionSynchronization::afterCommit);
  }

  /**
   * A failed {@code @Transactional} method must not send. A later error reply gets a new session.
   */
  private void discard() {
    List<TransactionSynchronization> all = synchronizations();
    if (all.stream().anyMatch(LocalJmsCommit::isJms)) {
      TransactionSynchronizationManager.clearSynchronization();
      TransactionSynchronizationManager.initSynchronization();
      for (TransactionSynchronization each : all) {
        TransactionSynchronizationManager.registerSynchronization(
            isJms(each) ? detach(each) : each);
      }
    }
  }

  /** The session may be in use, so it stays open until the transaction ends. */
  private static TransactionSynchronization detach(TransactionSynchronization session) {
    session.suspend();
    return new TransactionSynchronization() {
      @Override
      public void afterCompletion(int status) {
        session.afterCompletion(STATUS_ROLLED_BACK);
      }
    };
  }

  /** Returns none on another thread, or while the transaction is suspended. */
  private List<TransactionSynchronization> synchronizations() {
    List<TransactionSynchronization> all =
        TransactionSynchronizationManager.isSynchronizationActive()
            ? TransactionSynchronizationManager.getSynchronizations()
            : List.of();
    return all.contains(this) ? all : List.of();
  }

  private static boolean isJms(TransactionSynchronization synchronization) {
    return synchronization.getClass().getName().startsWith("org.springframework.jms.");
  }
}
