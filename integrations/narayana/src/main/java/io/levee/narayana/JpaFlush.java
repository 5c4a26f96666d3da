package io.levee.narayana;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionImple;
import jakarta.persistence.EntityManager;
import java.util.List;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Flushes at the end of each outermost {@code @Transactional} call in a transaction that Spring has
 * not begun. Spring closes the call's persistence context unflushed, so the next call would read
 * stale rows and overwrite the updates.
 */
final class JpaFlush implements TransactionSynchronization {

  private final NodeTransaction transaction;

  private JpaFlush(NodeTransaction transaction) {
    this.transaction = transaction;
  }

  static Demarcation afterEachCall(Demarcation direct) {
    return seconds -> {
      Demarcation.Scope scope = direct.begin(seconds);
      if (TransactionImple.getTransaction() instanceof NodeTransaction begun) {
        begun.onStatus = new JpaFlush(begun)::register;
      }
      return scope;
    };
  }

  /** Spring ignores a repeated registration. */
  private void register() {
    if (TransactionSynchronizationManager.isSynchronizationActive()
        && transaction.isActiveOnThisThread()) {
      TransactionSynchronizationManager.registerSynchronization(this);
    }
  }

  /** Before Spring closes the persistence context. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public void beforeCommit(boolean readOnly) {
    writable().forEach(EntityManager::flush);
  }

  /** Covers {@code BEFORE_COMMIT} listeners. Spring logs a failure, and JPA marks the rollback. */
  @Override
  public void beforeCompletion() {
    List<EntityManager> contexts = writable();
    if (!contexts.isEmpty() && !isRollingBack()) {
      contexts.forEach(EntityManager::flush);
    }
  }

  /** Spring marks the transaction for rollback only after its callbacks. */
  private static boolean isRollingBack() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames
                    .dropWhile(frame -> !isSpring(frame))
                    .takeWhile(JpaFlush::isSpring)
                    .anyMatch(frame -> frame.getMethodName().equals("processRollback")));
  }

  private static boolean isSpring(StackWalker.StackFrame frame) {
    return frame.getClassName().startsWith("org.springframework.transaction.");
  }

  /** Returns the persistence contexts that the commit would flush. */
  private List<EntityManager> writable() {
    if (!transaction.isActiveOnThisThread()
        || TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
      return List.of();
    }
    return TransactionSynchronizationManager.getResourceMap().values().stream()
        .filter(bound -> bound.getClass() == EntityManagerHolder.class) // Spring flushes a Session
        .map(bound -> ((EntityManagerHolder) bound).getEntityManager())
        .filter(entities -> entities.isOpen() && entities.isJoinedToTransaction())
        .filter(entities -> !flushesManually(entities))
        .toList();
  }

  private static boolean flushesManually(EntityManager entities) {
    return "MANUAL".equals(String.valueOf(entities.getProperties().get("org.hibernate.flushMode")));
  }
}
