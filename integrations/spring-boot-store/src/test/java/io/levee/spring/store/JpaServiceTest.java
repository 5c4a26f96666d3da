package io.levee.spring.store;

import static io.levee.spring.store.Queues.count;
import static io.levee.spring.store.Queues.soon;
import static io.levee.spring.store.Queues.takeDeadLetter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.transaction.Status;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Transactions and jobs of one service with JPA and an embedded H2 database. */
@SpringBootTest(
    classes = JpaServiceTest.Application.class,
    properties = {
      "levee.listener.backoff=1ms",
      "spring.jpa.hibernate.ddl-auto=create",
      "spring.transaction.rollback-on-commit-failure=true"
    })
final class JpaServiceTest {

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @Import(Jobs.class)
  static class Application {}

  record OnCommit(Runnable action) {}

  record OnRollback(Runnable action) {}

  static class Jobs {
    static volatile Runnable work;

    @QueueListener(value = "jobs", attempts = 2)
    void run(String unused) {
      work.run();
    }

    @QueueListener(value = "reports", attempts = 1)
    @Transactional(readOnly = true, isolation = Isolation.SERIALIZABLE)
    void report(String unused) {
      work.run();
    }

    @QueueListener(value = "stuck", attempts = 1)
    @Transactional(timeout = 1)
    void hang(String unused) throws InterruptedException {
      new CountDownLatch(1).await();
    }

    @TransactionalEventListener
    void committed(OnCommit event) {
      event.action().run();
    }

    @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
    void rolledBack(OnRollback event) {
      event.action().run();
    }
  }

  @Autowired ApplicationContext context;
  @Autowired JtaTransactionManager manager;
  @Autowired EntityManagerFactory factory;
  @Autowired EntityManager entities;
  @Autowired JdbcTemplate jdbc;
  @Autowired QueueTemplate queues;
  @Autowired MessageStore store;

  private final List<Object> seen = new CopyOnWriteArrayList<>();

  @BeforeEach
  void oneEmptyAccount() {
    store.remove(Destination.queue("out"));
    transact(
        Propagation.REQUIRES_NEW,
        () -> {
          jdbc.update("delete from account");
          entities.persist(new Account(1, "ada"));
        });
  }

  private void transact(Runnable work) {
    transact(Propagation.REQUIRED, work);
  }

  private void transact(Propagation propagation, Runnable work) {
    new TransactionTemplate(manager, new DefaultTransactionDefinition(propagation.value()))
        .executeWithoutResult(status -> work.run());
  }

  private void rollBack(Runnable work) {
    new TransactionTemplate(manager)
        .executeWithoutResult(
            status -> {
              work.run();
              status.setRollbackOnly();
            });
  }

  private void runJob(String queue, Runnable work) {
    Jobs.work = work;
    queues.enqueue(queue, "");
    soon().until(() -> count(store, queue) == 0);
  }

  private Account account() {
    return entities.find(Account.class, 1L);
  }

  private void deposit() {
    Account account = account();
    account.balance++;
  }

  private int balance() {
    return jdbc.queryForObject("select balance from account where id = 1", Integer.class);
  }

  @Test
  void aJobHasOnePersistenceContext() {
    runJob(
        "jobs",
        () -> {
          transact(this::deposit);
          transact(this::deposit);
          transact(this::deposit);
        });

    assertThat(balance()).isEqualTo(3);
  }

  @Test
  void aFailedAttemptKeepsOnlyWhatRequiredANewTransaction() {
    runJob(
        "jobs",
        () -> {
          entities.persist(new Account(2, "bob"));
          queues.enqueue("out", "lost");
          context.publishEvent(new OnRollback(() -> seen.add("rolled back")));
          transact(Propagation.REQUIRES_NEW, this::deposit);
          throw new IllegalStateException("no luck");
        });

    assertThat(takeDeadLetter(store)).isEqualTo("java.lang.IllegalStateException: no luck");
    assertThat(seen).hasSize(2);
    assertThat(jdbc.queryForList("select balance from account", Integer.class)).containsExactly(2);
    assertThat(count(store, "out")).isZero();
  }

  @Test
  void aDeadLetterNamesTheConstraint() {
    runJob("jobs", () -> entities.persist(new Account(2, "ada")));

    assertThat(takeDeadLetter(store)).contains("ONE_PER_OWNER");
  }

  @Test
  void aListenersTransactionalAppliesToItsJob() {
    runJob(
        "reports",
        () -> {
          deposit();
          entities.flush();
          seen.add(jdbc.execute((ConnectionCallback<Integer>) Connection::getTransactionIsolation));
        });
    assertThat(seen).containsExactly(Connection.TRANSACTION_SERIALIZABLE);
    assertThat(balance()).isZero();

    runJob("reports", () -> queues.enqueue("out", "report"));
    assertThat(takeDeadLetter(store)).contains("is read-only");

    queues.enqueue("stuck", "");
    assertThat(takeDeadLetter(store)).contains("TimeoutException");
  }

  @Test
  void flushFailuresAtTheCommitAreTranslated() {
    assertThatThrownBy(
            () ->
                transact(
                    () -> {
                      queues.enqueue("out", "lost");
                      context.publishEvent(new OnRollback(() -> seen.add("rolled back")));
                      entities.persist(new Account(2, "ada"));
                    }))
        .isInstanceOf(DataIntegrityViolationException.class)
        .hasMessageContaining("ONE_PER_OWNER");
    assertThatThrownBy(
            () ->
                transact(
                    () -> {
                      deposit();
                      transact(Propagation.REQUIRES_NEW, this::deposit);
                    }))
        .isInstanceOf(OptimisticLockingFailureException.class);

    assertThat(seen).hasSize(1);
    assertThat(count(store, "out")).isZero();
    assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
  }

  @Test
  void nestedAndRollbackOnlyTransactionsSayWhyTheyFail() {
    assertThatThrownBy(() -> transact(() -> transact(Propagation.NESTED, this::deposit)))
        .isInstanceOf(NestedTransactionNotSupportedException.class)
        .hasMessageContaining("REQUIRES_NEW");
    assertThatThrownBy(() -> transact(() -> rollBack(this::deposit)))
        .isInstanceOf(UnexpectedRollbackException.class)
        .hasMessageContaining("rollback-only");
  }

  @Test
  void theManagerIsCustomizedAndHasALongTimeout() {
    assertThat(manager.isRollbackOnCommitFailure()).isTrue();
    assertThat(manager.getDefaultTimeout()).isEqualTo(86_400);
  }

  @Test
  void anOpenViewSpansSeveralTransactions() {
    try (EntityManager view = factory.createEntityManager()) {
      TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
      Account loaded = account();
      transact(() -> loaded.balance++); // never calls the entity manager
      assertThat(balance()).isEqualTo(1);

      rollBack(
          () -> {
            loaded.balance += 100;
            transact(Propagation.REQUIRES_NEW, this::deposit);
          });
      transact(this::deposit);
      assertThat(balance()).isEqualTo(3);
      assertThat(account().notes).isEmpty();
    } finally {
      TransactionSynchronizationManager.unbindResource(factory);
    }
  }

  @Test
  void theApplicationsOwnManagerFlushesAnOpenView() {
    JtaTransactionManager own = new JtaTransactionManager(manager.getTransactionManager());
    JpaXaTransactionManager.joinOpenViews(own);
    try (EntityManager view = factory.createEntityManager()) {
      TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
      Account loaded = account();

      new TransactionTemplate(own).executeWithoutResult(status -> loaded.balance++);

      assertThat(balance()).isEqualTo(1);
    } finally {
      TransactionSynchronizationManager.unbindResource(factory);
    }
  }

  @Test
  void anOpenViewWorksAfterATimeout() {
    TransactionTemplate brief = new TransactionTemplate(manager);
    brief.setTimeout(1);
    try (EntityManager view = factory.createEntityManager()) {
      TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
      assertThatThrownBy(
              () ->
                  brief.executeWithoutResult(
                      status ->
                          soon()
                              .pollInSameThread()
                              .until(
                                  () ->
                                      manager.getTransactionManager().getStatus()
                                          == Status.STATUS_ROLLEDBACK)))
          .isInstanceOf(UnexpectedRollbackException.class);

      transact(this::deposit);

      assertThat(balance()).isEqualTo(1);
    } finally {
      TransactionSynchronizationManager.unbindResource(factory);
    }
  }

  /** Hibernate reads a sequence under a lock, which may be a transaction's first statement. */
  @Test
  void aFirstStatementUnderALockDoesNotWaitForThoseThatNeedTheLock() throws Exception {
    Object generator = new Object();
    ExecutorService threads = Executors.newCachedThreadPool();
    List<Future<?>> others = new ArrayList<>();
    Runnable other =
        () -> {
          balance();
          synchronized (generator) {
            seen.add("done");
          }
        };
    var waiting = context.getBean(MeterRegistry.class).get("levee.xa.connections.waiting").gauge();
    try {
      transact(
          () -> {
            synchronized (generator) {
              for (int i = 0; i < 26; i++) {
                others.add(threads.submit(() -> transact(other)));
              }
              soon().until(() -> waiting.value() > 0);
              deposit();
            }
          });
      for (Future<?> each : others) {
        each.get();
      }
    } finally {
      threads.shutdownNow();
    }

    assertThat(seen).hasSize(26);
  }

  @Test
  void anAfterCommitListenerLoadsLazilyAndBeginsTransactions() {
    runJob(
        "jobs",
        () -> {
          Account loaded = account();
          context.publishEvent(
              new OnCommit(
                  () -> {
                    seen.add(loaded.notes.size());
                    transact(Propagation.REQUIRES_NEW, () -> seen.add(entities.contains(loaded)));
                    transact(Propagation.REQUIRES_NEW, this::deposit);
                    seen.add(balance());
                    seen.add(
                        new TransactionTemplate(manager).execute(status -> account()).notes.size());
                  }));
        });

    soon().untilAsserted(() -> assertThat(seen).containsExactly(0, false, 1, 0));
  }

  @Test
  void enqueuingAfterTheCompletionCommitsByItself() {
    Runnable enqueue = () -> queues.enqueue("out", "late");
    rollBack(() -> context.publishEvent(new OnRollback(enqueue)));
    transact(
        () -> {
          context.publishEvent(new OnCommit(enqueue));
          TransactionSynchronizationManager.registerSynchronization(
              new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                  enqueue.run();
                }
              });
        });

    assertThat(count(store, "out")).isEqualTo(3);
  }

  @Test
  void enqueuingInAForeignTransactionFails() {
    TransactionTemplate foreign =
        new TransactionTemplate(new DataSourceTransactionManager(jdbc.getDataSource()));

    assertThatThrownBy(() -> foreign.executeWithoutResult(status -> queues.enqueue("out", "x")))
        .hasMessageContaining("another transaction manager");
  }

  @Test
  void delayedJobsArePartOfTheTransaction() {
    Runnable schedule =
        () -> {
          queues.enqueueAfter("out", "after", Duration.ofHours(1));
          queues.enqueueAt("out", "at", Instant.now().plus(Duration.ofHours(1)));
        };
    rollBack(schedule);
    transact(schedule);

    assertThat(store.find(Destination.queue("out")).orElseThrow().delayedCount()).isEqualTo(2);
    assertThat(count(store, "out")).isZero();
  }

  @Test
  @Transactional
  void aTransactionalTestRollsBackRowsAndJobs() {
    deposit();
    entities.flush();
    queues.enqueue("out", "lost");
    TestTransaction.end();

    assertThat(balance()).isZero();
    assertThat(count(store, "out")).isZero();
  }

  @Test
  void metersAreRegistered() {
    assertThat(context.getBean(MeterRegistry.class).getMeters())
        .extracting(meter -> meter.getId().getName())
        .contains("levee.messages", "levee.xa.branches.pending")
        .anyMatch(name -> name.startsWith("levee.") && name.contains("connections"));
  }
}
