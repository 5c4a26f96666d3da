package io.levee.spring.store;

import io.levee.narayana.Narayana;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceException;
import jakarta.transaction.UserTransaction;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.jta.JtaTransactionObject;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Gives a transaction its persistence context from the begin until after the last listener. With
 * JTA, Spring would join one only at its first use, and so miss changes to the entities of an open
 * view. It would also close it before the {@code AFTER_COMMIT} listeners.
 */
@SuppressWarnings("serial") // like the superclass
final class JpaXaTransactionManager extends XaTransactionManager {

  private static final class JpaTransaction extends JtaTransactionObject {
    final Deque<Runnable> cleanup = new ArrayDeque<>();

    JpaTransaction(UserTransaction transaction) {
      super(transaction);
    }
  }

  private final BeanFactory beans;
  private volatile List<EntityManagerFactory> factories; // found late, as they need this manager

  JpaXaTransactionManager(Narayana narayana, BeanFactory beans) {
    super(narayana);
    this.beans = beans;
  }

  /** Returns whether the application's main persistence unit has transactions of its own. */
  static boolean hasLocalUnit(BeanFactory beans) {
    EntityManagerFactory factory = beans.getBeanProvider(EntityManagerFactory.class).getIfUnique();
    return factory instanceof EntityManagerFactoryInfo && !usesJta(factory);
  }

  /** Makes the application's own manager flush the entities of an open view. */
  static void joinOpenViews(JtaTransactionManager manager) {
    manager.addListener(
        new TransactionExecutionListener() {
          @Override
          public void afterBegin(TransactionExecution transaction, Throwable failure) {
            for (Object key :
                List.copyOf(TransactionSynchronizationManager.getResourceMap().keySet())) {
              if (failure == null
                  && key instanceof EntityManagerFactory factory
                  && usesJta(factory)) {
                EntityManagerFactoryUtils.getTransactionalEntityManager(factory);
              }
            }
          }
        });
  }

  private static boolean usesJta(EntityManagerFactory factory) {
    return factory instanceof EntityManagerFactoryInfo info
        && info.getPersistenceUnitInfo() != null
        && info.getPersistenceUnitInfo().getJtaDataSource() != null;
  }

  private List<EntityManagerFactory> factories() {
    if (factories == null) {
      factories =
          beans.getBeanProvider(EntityManagerFactory.class).stream()
              .filter(JpaXaTransactionManager::usesJta)
              .toList();
    }
    return factories;
  }

  @Override
  protected JtaTransactionObject doGetJtaTransaction(UserTransaction transaction) {
    factories(); // a lazy one must not create its schema in the transaction
    return new JpaTransaction(transaction);
  }

  @Override
  protected void prepareSynchronization(
      DefaultTransactionStatus status, TransactionDefinition definition) {
    super.prepareSynchronization(status, definition);
    if (status.isNewTransaction()) {
      JpaTransaction transaction = (JpaTransaction) status.getTransaction();
      try {
        factories().forEach(factory -> join(factory, transaction, definition));
      } catch (RuntimeException | Error e) {
        TransactionSynchronizationManager.clear();
        doCleanupAfterCompletion(transaction);
        doRollback(status);
        throw e;
      }
    }
  }

  private void join(
      EntityManagerFactory factory, JpaTransaction transaction, TransactionDefinition definition) {
    Deque<Runnable> cleanup = transaction.cleanup;
    Deque<Runnable> closing = cleanup;
    Object bound = TransactionSynchronizationManager.getResource(factory);
    if (bound != null
        && TransactionSynchronizationManager.getResource(new InUse(bound))
            instanceof JpaTransaction completed) {
      if (definition.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRED) {
        closing = completed.cleanup; // the listener may load lazily from a repository's result
      }
      TransactionSynchronizationManager.unbindResource(factory);
      cleanup.push(() -> TransactionSynchronizationManager.bindResource(factory, bound));
    }
    if (!TransactionSynchronizationManager.hasResource(factory)) {
      EntityManager entities = factory.createEntityManager(Map.of());
      closing.push(() -> EntityManagerFactoryUtils.closeEntityManager(entities));
      if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
        skipDirtyChecks(entities.getDelegate());
      }
      bind(factory, new EntityManagerHolder(entities), cleanup);
    }
    bind(new InUse(TransactionSynchronizationManager.getResource(factory)), transaction, cleanup);
    EntityManager joined = EntityManagerFactoryUtils.getTransactionalEntityManager(factory);
    cleanup.push(() -> clearTimeout(joined));
  }

  /** Hibernate reports a timeout at its next call, which may belong to the next transaction. */
  private void clearTimeout(EntityManager entities) {
    try {
      entities.isOpen();
    } catch (PersistenceException e) {
      logger.debug("The persistence context has noticed the rollback of its transaction", e);
    }
  }

  /** Only Hibernate's session has this setting. */
  private static void skipDirtyChecks(Object session) {
    if (ClassUtils.hasMethod(session.getClass(), "setDefaultReadOnly", boolean.class)) {
      OptionalTypes.call(session, "setDefaultReadOnly", boolean.class, true);
    }
  }

  /** Keeps a transaction that a listener begins out of the completed one's persistence context. */
  private record InUse(Object holder) {}

  private static void bind(Object key, Object value, Deque<Runnable> cleanup) {
    TransactionSynchronizationManager.bindResource(key, value);
    cleanup.push(() -> TransactionSynchronizationManager.unbindResourceIfPossible(key));
  }

  @Override
  protected void doCleanupAfterCompletion(Object transaction) {
    super.doCleanupAfterCompletion(transaction);
    ((JpaTransaction) transaction).cleanup.forEach(Runnable::run);
  }

  @Override
  Optional<RuntimeException> translateFlushFailure(RuntimeException failure) {
    return factories().stream()
        .map(factory -> ((EntityManagerFactoryInfo) factory).getJpaDialect())
        .filter(Objects::nonNull)
        .<RuntimeException>map(dialect -> dialect.translateExceptionIfPossible(failure))
        .filter(Objects::nonNull)
        .findFirst();
  }
}
