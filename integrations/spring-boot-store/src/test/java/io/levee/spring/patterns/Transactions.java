package io.levee.spring.patterns;

import io.levee.spring.store.QueueListener;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;

/** The bean whose proxy begins the patterns' transactions, and listens to their jobs and events. */
class Transactions {

  static final int TIMEOUT_SECONDS = 2;

  /** An event whose work runs in one phase. */
  record Callback(TransactionPhase phase, Runnable work) {}

  private final Map<String, Run> runs = new ConcurrentHashMap<>();

  /** Returns the payload, or the argument, that makes a listener execute {@code run}. */
  public String register(Run run) {
    runs.put(run.name(), run);
    return run.name();
  }

  /** Receives the jobs that the patterns enqueue. */
  @QueueListener(value = Run.QUEUE, attempts = 1)
  public void followUp(String payload) {
    List<String> parts = List.of(payload.split("#"));
    runs.get(parts.get(0)).jobsRun.add(Integer.valueOf(parts.get(1)));
  }

  // A pattern begins in one of these. A request calls the method that a job runs.

  @QueueListener(value = "required", attempts = 1)
  @Transactional
  public void required(String run) throws Throwable {
    runs.get(run).execute();
  }

  @QueueListener(value = "none", attempts = 1, transactional = false)
  public void none(String run) throws Throwable {
    runs.get(run).execute();
  }

  @QueueListener(value = "rollbackFor", attempts = 1)
  @Transactional(rollbackFor = IOException.class)
  public void rollbackFor(String run) throws Throwable {
    runs.get(run).execute();
  }

  @QueueListener(value = "readOnly", attempts = 1)
  @Transactional(readOnly = true)
  public void readOnly(String run) throws Throwable {
    runs.get(run).execute();
  }

  @QueueListener(value = "readCommitted", attempts = 1)
  @Transactional(isolation = Isolation.READ_COMMITTED)
  public void readCommitted(String run) throws Throwable {
    runs.get(run).execute();
  }

  @QueueListener(value = "repeatableRead", attempts = 1)
  @Transactional(isolation = Isolation.REPEATABLE_READ)
  public void repeatableRead(String run) throws Throwable {
    runs.get(run).execute();
  }

  @QueueListener(value = "timeout", attempts = 1, concurrency = 4)
  @Transactional(timeout = TIMEOUT_SECONDS)
  public void timeout(String run) throws Throwable {
    runs.get(run).execute();
  }

  // The inner calls of a pattern.

  @Transactional
  public void joining(Runnable work) {
    work.run();
  }

  @Transactional(noRollbackFor = IllegalStateException.class)
  public void noRollback(Runnable work) {
    work.run();
  }

  @Transactional(readOnly = true)
  public void reading(Runnable work) {
    work.run();
  }

  @Transactional(propagation = Propagation.REQUIRES_NEW)
  public void requiresNew(Runnable work) {
    work.run();
  }

  @Transactional(propagation = Propagation.NESTED)
  public void nested(Runnable work) {
    work.run();
  }

  @Transactional(propagation = Propagation.SUPPORTS)
  public void supports(Runnable work) {
    work.run();
  }

  @Transactional(propagation = Propagation.NOT_SUPPORTED)
  public void notSupported(Runnable work) {
    work.run();
  }

  @Transactional(propagation = Propagation.MANDATORY)
  public void mandatory(Runnable work) {
    work.run();
  }

  @Transactional(propagation = Propagation.NEVER)
  public void never(Runnable work) {
    work.run();
  }

  @Transactional("secondManager")
  public void second(Runnable work) {
    work.run();
  }

  @Transactional(transactionManager = "secondManager", readOnly = true)
  public void readingSecond(Runnable work) {
    work.run();
  }

  @Transactional("otherManager")
  public void other(Runnable work) {
    work.run();
  }

  @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
  public void beforeCommit(Callback event) {
    runIn(TransactionPhase.BEFORE_COMMIT, event);
  }

  @TransactionalEventListener(phase = TransactionPhase.AFTER_COMMIT)
  public void afterCommit(Callback event) {
    runIn(TransactionPhase.AFTER_COMMIT, event);
  }

  @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
  public void afterRollback(Callback event) {
    runIn(TransactionPhase.AFTER_ROLLBACK, event);
  }

  @TransactionalEventListener(phase = TransactionPhase.AFTER_COMPLETION)
  public void afterCompletion(Callback event) {
    runIn(TransactionPhase.AFTER_COMPLETION, event);
  }

  private static void runIn(TransactionPhase phase, Callback event) {
    if (event.phase() == phase) {
      event.work().run();
    }
  }
}
