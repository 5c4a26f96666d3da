package io.levee.spring.patterns;

import static io.levee.spring.patterns.Pattern.TIMED_OUT;
import static io.levee.spring.patterns.Pattern.VARIES;
import static org.springframework.transaction.event.TransactionPhase.AFTER_COMMIT;
import static org.springframework.transaction.event.TransactionPhase.AFTER_COMPLETION;
import static org.springframework.transaction.event.TransactionPhase.AFTER_ROLLBACK;
import static org.springframework.transaction.event.TransactionPhase.BEFORE_COMMIT;
import static org.springframework.transaction.interceptor.TransactionAspectSupport.currentTransactionStatus;
import static org.springframework.transaction.support.TransactionSynchronizationManager.registerSynchronization;

import io.levee.spring.store.JobOptions;
import java.io.IOException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.function.IntConsumer;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The patterns that run on both transaction managers. */
class JdbcPatterns extends Run {

  /** On PostgreSQL, a deferred trigger refuses to commit this row. */
  static final int REFUSED_ROW = 99;

  JdbcPatterns(Service service, Method method, long id) {
    super(service, method, id);
  }

  // Commits, exceptions and rollbacks

  @Pattern(commits = {1, 2})
  public void commits() {
    notePhases();
    book(1);
    tx.joining(() -> book(2));
  }

  @Pattern(commits = {})
  public void uncheckedException() {
    book(1);
    notePhases();
    fail();
  }

  @Pattern(commits = 1, failsAJobWith = "IOException: planned")
  public void checkedException() throws IOException {
    book(1);
    throw new IOException("planned");
  }

  @Pattern(
      commits = {},
      in = "rollbackFor")
  public void rollbackFor() throws IOException {
    checkedException();
  }

  @Pattern(commits = {1, 2})
  public void noRollbackFor() {
    book(1);
    catching(() -> tx.noRollback(failAfter(() -> book(2))));
  }

  @Pattern(
      commits = {},
      failsAJobWith = "rollback-only")
  public void setRollbackOnly() {
    book(1);
    currentTransactionStatus().setRollbackOnly();
  }

  @Pattern(commits = {})
  public void innerSetRollbackOnly() {
    book(1);
    tx.joining(() -> currentTransactionStatus().setRollbackOnly());
  }

  @Pattern(commits = {})
  public void readsAndWritesAfterCaughtInnerFailure() {
    book(1);
    notePhases();
    catching(() -> tx.joining(Run::fail));
    book(2);
    tx.reading(this::noteRows);
  }

  /** PostgreSQL has aborted the transaction, and its commit rolls back without an error. */
  @Pattern(commits = VARIES, failsAJobWith = "duplicate key", on = "postgresql")
  public void caughtSqlFailure() {
    book(1);
    notePhases();
    catching(() -> insert(1));
  }

  @Pattern(commits = VARIES)
  public void writesAfterCaughtSqlFailure() {
    book(1);
    catching(() -> insert(1));
    book(2);
  }

  @Pattern(commits = VARIES)
  public void triggerRefusesTheCommit() {
    book(1);
    notePhases();
    on(AFTER_COMPLETION, () -> enqueueAlone(2));
    book(REFUSED_ROW);
  }

  // Propagations

  @Pattern(commits = 2)
  public void requiresNewOutlivesRollback() {
    book(1);
    tx.requiresNew(() -> book(2));
    book(3);
    fail();
  }

  @Pattern(commits = {1, 3})
  public void requiresNewFailsAlone() {
    book(1);
    catching(() -> tx.requiresNew(failAfter(() -> book(2))));
    book(3);
  }

  @Pattern(commits = {1, 2})
  public void requiresNewIsIsolated() {
    book(1);
    tx.requiresNew(() -> {
      book(2);
      noteRows();
    });
  }

  @Pattern(commits = {})
  public void notSupportedEnqueues() {
    book(1);
    tx.notSupported(() -> enqueueAlone(2));
    book(3);
    fail();
  }

  /** Without auto-commit, nothing commits row 2. The enqueue must not do so either. */
  @Pattern(commits = VARIES)
  public void notSupportedWritesAndEnqueues() {
    book(1);
    tx.notSupported(() -> {
      insert(2);
      enqueueAlone(3);
    });
  }

  @Pattern(commits = 2)
  public void requiredInsideNotSupported() {
    book(1);
    tx.notSupported(() -> tx.joining(() -> book(2)));
    fail();
  }

  @Pattern(commits = {})
  public void supportsJoins() {
    tx.supports(() -> book(1));
    fail();
  }

  @Pattern(commits = VARIES, in = "none")
  public void supportsWithoutTransaction() {
    tx.supports(
        failAfter(() -> {
          insert(1);
          enqueueAlone(2);
        }));
  }

  @Pattern(commits = 1)
  public void mandatoryAndNever() {
    tx.mandatory(() -> book(1));
    catching(() -> tx.never(() -> book(2)));
  }

  @Pattern(commits = VARIES, in = "none")
  public void withoutTransaction() {
    note(TransactionSynchronizationManager.isActualTransactionActive());
    insert(1);
    enqueueAlone(2);
    tx.never(() -> enqueueAlone(3));
    catching(() -> tx.mandatory(() -> book(4)));
    fail();
  }

  @Pattern(
      commits = {1, 3},
      in = "none")
  public void transactionsInARow() {
    tx.joining(() -> book(1));
    catching(() -> tx.joining(failAfter(() -> book(2))));
    tx.nested(() -> book(3));
  }

  // Savepoints. Spring has none on Hibernate, so there NESTED throws.

  @Pattern(commits = VARIES)
  public void nestedCommits() {
    book(1);
    tx.nested(() -> book(2));
  }

  @Pattern(commits = {1, 3})
  public void nestedFailsAlone() {
    book(1);
    catching(() -> tx.nested(failAfter(() -> book(2))));
    book(3);
  }

  @Pattern(commits = 2)
  public void nestedHasTheFirstEnqueue() {
    catching(() -> tx.nested(failAfter(() -> book(1))));
    book(2);
  }

  @Pattern(commits = {})
  public void nestedRollsBackWithTheOuter() {
    tx.nested(() -> book(1));
    fail();
  }

  @Pattern(commits = {1, 2})
  public void nestedContainsAnSqlFailure() {
    book(1);
    catching(() -> tx.nested(() -> insert(1)));
    book(2);
  }

  @Pattern(commits = VARIES)
  public void springSavepoint() {
    book(1);
    Object savepoint = currentTransactionStatus().createSavepoint();
    book(2);
    currentTransactionStatus().rollbackToSavepoint(savepoint);
    book(3);
  }

  /** Spring does not learn of this rollback. */
  @Pattern(commits = {1, 3})
  public void jdbcSavepoint() {
    book(1);
    undo(() -> book(2));
    book(3);
  }

  // Keys

  @Pattern(commits = {1, 2})
  public void aDuplicateKeyLeavesTheTransactionUsable() {
    insert(1);
    enqueueBeside(1, keyed());
    withQueues(queues -> queues.enqueue(QUEUE, payload(3), keyed()));
    book(2);
  }

  @Pattern(commits = 2)
  public void aSavepointFreesAKey() {
    undo(() -> enqueueBeside(1, keyed()));
    insert(2);
    enqueueBeside(2, keyed());
  }

  @Pattern(commits = 2)
  public void cancelsItsOwnJob() {
    enqueueBeside(1, keyed());
    withQueues(queues -> queues.cancel(QUEUE, name()));
    book(2);
  }

  @Pattern(commits = 1)
  public void aSavepointUndoesACancel() {
    insert(1);
    enqueueBeside(1, keyed());
    catching(() -> tx.nested(failAfter(() -> withQueues(queues -> queues.cancel(QUEUE, name())))));
  }

  @Pattern(commits = 1)
  public void delayedJobs() {
    JobOptions delayed = JobOptions.DEFAULT.withDelay(Duration.ofMillis(1));
    insert(1);
    enqueueBeside(1, delayed);
    catching(() -> tx.requiresNew(failAfter(() -> enqueueBeside(2, delayed))));
  }

  // Events and synchronizations

  @Pattern(commits = 1)
  public void beforeCommitEnqueuesFirst() {
    on(BEFORE_COMMIT, () -> book(1));
  }

  @Pattern(commits = {1, 2})
  public void beforeCommitEnqueuesToo() {
    book(1);
    on(BEFORE_COMMIT, () -> book(2));
  }

  @Pattern(commits = {})
  public void beforeCommitFails() {
    book(1);
    notePhases();
    on(BEFORE_COMMIT, failAfter(() -> book(2)));
  }

  @Pattern(commits = 1)
  public void afterCommitEnqueuesFirst() {
    insert(1);
    on(AFTER_COMMIT, () -> enqueueAlone(2));
  }

  @Pattern(commits = 1)
  public void afterCommitEnqueuesToo() {
    on(AFTER_COMMIT, () -> enqueueAlone(2));
    book(1);
    on(AFTER_COMMIT, () -> enqueueAlone(3));
    on(AFTER_COMMIT, this::noteRows);
  }

  @Pattern(commits = VARIES)
  public void afterCommitWrites() {
    book(1);
    on(AFTER_COMMIT, () -> insert(2));
  }

  /** The inner method joins the transaction that has ended. */
  @Pattern(commits = 1)
  public void afterCommitRequired() {
    book(1);
    on(AFTER_COMMIT, () -> tx.joining(() -> enqueueAlone(2)));
  }

  @Pattern(commits = {1, 2})
  public void afterCommitRequiresNew() {
    book(1);
    on(AFTER_COMMIT, () -> tx.requiresNew(() -> book(2)));
    on(AFTER_COMMIT, () -> tx.requiresNew(failAfter(() -> book(3))));
    on(AFTER_COMMIT, () -> enqueueAlone(4));
  }

  @Pattern(commits = 1)
  public void afterCommitFails() {
    on(AFTER_COMMIT, Run::fail);
    book(1);
  }

  @Pattern(commits = 2)
  public void afterTheCommitOfAnInnerTransaction() {
    book(1);
    tx.requiresNew(() -> {
      book(2);
      on(AFTER_COMMIT, () -> enqueueAlone(3));
    });
    book(4);
    fail();
  }

  @Pattern(commits = {})
  public void afterRollbackEnqueuesFirst() {
    insert(1);
    on(AFTER_ROLLBACK, () -> enqueueAlone(2));
    fail();
  }

  @Pattern(commits = {})
  public void afterRollbackEnqueuesToo() {
    book(1);
    on(AFTER_ROLLBACK, () -> enqueueAlone(2));
    catching(() -> tx.joining(Run::fail));
  }

  @Pattern(commits = VARIES)
  public void afterRollbackWrites() {
    book(1);
    on(AFTER_ROLLBACK, () -> insert(2));
    fail();
  }

  @Pattern(commits = 2)
  public void afterRollbackRequiresNew() {
    book(1);
    on(AFTER_ROLLBACK, () -> tx.requiresNew(() -> book(2)));
    fail();
  }

  @Pattern(commits = 1)
  public void synchronizationEnqueuesFirst() {
    insert(1);
    afterCommit(() -> enqueueAlone(2));
  }

  @Pattern(commits = 1)
  public void synchronizationEnqueuesToo() {
    afterCommit(() -> enqueueAlone(2));
    book(1);
    afterCommit(() -> enqueueAlone(3));
  }

  /** Spring skips the later {@code afterCommit} callbacks, and the caller gets the exception. */
  @Pattern(commits = 1, completesAJob = true)
  public void synchronizationFails() {
    afterCommit(Run::fail);
    book(1);
  }

  @Pattern(commits = 1)
  public void beforeCompletionEnqueues() {
    beforeCompletion(() -> book(1));
  }

  @Pattern(commits = {})
  public void beforeCompletionEnqueuesInARollback() {
    beforeCompletion(() -> book(1));
    fail();
  }

  // Time-outs. Spring checks them only at a statement.

  @Pattern(
      commits = {},
      in = "timeout",
      failsAJobWith = TIMED_OUT)
  public void timeoutBeforeAWrite() throws InterruptedException {
    book(1);
    notePhases();
    on(AFTER_ROLLBACK, () -> enqueueAlone(3));
    outlastTimeout();
    book(2);
  }

  @Pattern(commits = 1, in = "timeout", failsAJobWith = TIMED_OUT)
  public void timeoutAfterTheLastWrite() throws InterruptedException {
    book(1);
    on(AFTER_COMMIT, () -> enqueueAlone(2));
    outlastTimeout();
  }

  @Pattern(
      commits = {},
      in = "timeout",
      failsAJobWith = TIMED_OUT)
  public void timeoutInAStatement() {
    book(1);
    on(AFTER_ROLLBACK, () -> enqueueAlone(2));
    service.jdbc.execute(service.database.longStatement());
  }

  // Read-only transactions and isolation

  @Pattern(
      commits = {},
      in = "readOnly")
  public void readOnlyReads() {
    note(TransactionSynchronizationManager.isCurrentTransactionReadOnly());
    noteRows();
    enqueueIsRefused(1, "read-only");
  }

  @Pattern(commits = VARIES, in = "readOnly")
  public void readOnlyWrites() {
    insert(1);
  }

  @Pattern(commits = 1, in = "readOnly")
  public void readOnlyThenRequiresNew() {
    noteRows();
    tx.requiresNew(() -> book(1));
  }

  @Pattern(
      commits = {},
      in = "readOnly")
  public void readOnlyEnqueuesAfterTheCommit() {
    noteRows();
    on(AFTER_COMMIT, () -> enqueueAlone(1));
  }

  @Pattern(commits = 1)
  public void readOnlyJoinsAWriter() {
    tx.reading(() -> book(1));
  }

  @Pattern(commits = {1, 2})
  public void defaultIsolation() {
    note(service.jdbc.execute((ConnectionCallback<Integer>) Connection::getTransactionIsolation));
    noteRows();
    tx.requiresNew(() -> book(1));
    noteRows();
    book(2);
  }

  @Pattern(
      commits = {1, 2},
      in = "readCommitted")
  public void readCommitted() {
    defaultIsolation();
  }

  @Pattern(
      commits = {1, 2},
      in = "repeatableRead")
  public void repeatableRead() {
    defaultIsolation();
  }

  // A second database, with a transaction manager of its own

  @Pattern(commits = {1, 2, 3})
  public void copiesFromASecondDatabase() {
    tx.readingSecond(() -> forEachInSecond(row -> tx.joining(() -> book(row))));
  }

  @Pattern(commits = 2)
  public void secondCommitsAndMainRollsBack() {
    tx.second(() -> {
      book(1);
      insertIntoSecond(2);
    });
    fail();
  }

  @Pattern(commits = {1, 3})
  public void secondRollsBackAndMainCommits() {
    catching(() ->
        tx.second(() -> {
          book(1);
          insertIntoSecond(2);
          fail();
        }));
    book(3);
  }

  /** A job that was dispatched at the inner commit would find no row, and be left behind. */
  @Pattern(commits = 1)
  public void mainCommitsLongAfterSecond() throws InterruptedException {
    tx.second(() -> book(1));
    Thread.sleep(100);
  }

  /** The main transaction is still open, so the job belongs to it. */
  @Pattern(commits = {})
  public void afterTheCommitOfSecondMainRollsBack() {
    tx.second(() -> on(AFTER_COMMIT, () -> book(1)));
    fail();
  }

  @Pattern(commits = 1)
  public void afterTheCommitOfSecondMainCommits() {
    tx.second(() -> on(AFTER_COMMIT, () -> book(1)));
  }

  @Pattern(commits = 2, in = "none")
  public void mainInsideSecond() {
    tx.second(() -> {
      insertIntoSecond(1);
      tx.joining(() -> book(2));
      fail();
    });
  }

  @Pattern(commits = 1, in = "none")
  public void onlySecondHasATransaction() {
    tx.second(() -> {
      insertIntoSecond(1);
      enqueueIsRefused(2, "transaction manager");
    });
  }

  /** The statement binds a connection of the main database, which has no transaction. */
  @Pattern(commits = 1, in = "none")
  public void onlySecondHasATransactionAndMainWasRead() {
    tx.second(() -> {
      insertIntoSecond(1);
      noteRows();
      enqueueIsRefused(2, "transaction manager");
    });
  }

  @Pattern(commits = 1, in = "none")
  public void afterTheCommitOfSecondAlone() {
    tx.second(() -> {
      insertIntoSecond(1);
      on(AFTER_COMMIT, () -> enqueueAlone(2));
    });
  }

  // Another transaction manager on the main database

  @Pattern(commits = 1, in = "none")
  public void anotherManager() {
    tx.other(() -> {
      book(1);
      afterCommit(() -> enqueueAlone(2));
      on(AFTER_COMMIT, () -> tx.other(() -> enqueueAlone(3)));
    });
    tx.other(failAfter(() -> book(4)));
  }

  @Pattern(
      commits = {1, 2},
      in = "none")
  public void aManagerThatIsNotABean() {
    TransactionTemplate own =
        new TransactionTemplate(new JdbcTransactionManager(service.jdbc.getDataSource()));
    own.executeWithoutResult(status -> {
      book(1);
      book(2);
      on(AFTER_COMMIT, () -> enqueueAlone(3));
    });
    own.executeWithoutResult(status -> failAfter(() -> book(4)).run());
  }

  final void forEachInSecond(IntConsumer action) {
    service.secondJdbc.query(
        "select x from system_range(1, 3)", (RowCallbackHandler) r -> action.accept(r.getInt(1)));
  }

  private JobOptions keyed() {
    return JobOptions.DEFAULT.withKey(name());
  }

  private void undo(Runnable work) {
    service.jdbc.execute((Connection connection) -> {
      Savepoint savepoint = connection.setSavepoint();
      work.run();
      connection.rollback(savepoint);
      return null;
    });
  }

  static void afterCommit(Runnable work) {
    registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            work.run();
          }
        });
  }

  private void beforeCompletion(Runnable work) {
    registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void beforeCompletion() {
            catching(work);
          }
        });
  }
}
