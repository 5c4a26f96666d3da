package io.levee.narayana;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionImple;
import io.levee.narayana.jdbc.DatabaseBranch;
import io.levee.narayana.jdbc.Outage;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.QueueDelivery;
import io.levee.store.QueueHandler;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Settlement;
import io.levee.store.worker.ConsumerLog;
import io.levee.store.worker.HandlerException;
import io.levee.store.worker.ResourceUnavailableException;
import io.levee.store.worker.Transactor;
import io.levee.store.worker.UnknownOutcomeException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs each attempt of a queue consumer in an XA transaction, and translates the outcome. */
final class XaTransactor implements Transactor {

  private static final long HOLD_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long HOLD_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long CANCEL_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Map<Thread, JobBranch> handling = new ConcurrentHashMap<>(); // until the commit
  private final LostRuns lostRuns = new LostRuns();
  private final NodeManager manager;
  private final Enlistments enlistments;
  private final RunningWork running;
  private final BooleanSupplier closed;
  private final Demarcation demarcation;
  private final RegisteredStore registered;
  private final MessageStore store;
  private final int timeoutSeconds;

  XaTransactor(
      NodeManager manager,
      Demarcation demarcation,
      Enlistments enlistments,
      RunningWork running,
      BooleanSupplier closed,
      RegisteredStore store,
      long maxRunMillis) {
    this.manager = manager;
    this.enlistments = enlistments;
    this.running = running;
    this.closed = closed;
    this.demarcation = demarcation;
    this.registered = store;
    this.store = store.store();
    // One to two seconds after the handler's interrupt, which does not end a JDBC call.
    this.timeoutSeconds = (int) Math.min(Integer.MAX_VALUE, (maxRunMillis - 1) / 1_000 + 2);
  }

  /** Returns {@code handler}, observed so that a REJECT can be told from a RETRY. */
  QueueHandler observing(QueueHandler handler) {
    Objects.requireNonNull(handler, "handler");
    return new QueueHandler() {
      @Override
      public Settlement handle(QueueDelivery delivery, StoreTransaction transaction)
          throws Exception {
        JobBranch job = handling.get(Thread.currentThread());
        job.handles(delivery.position(), lostRuns.of(delivery.position()));
        Settlement settlement = handler.handle(delivery, transaction);
        if (settlement != null && settlement.kind() == Settlement.Kind.REJECT) {
          job.rejected();
        }
        return settlement;
      }

      @Override
      public Settlement failed(QueueDelivery delivery, Throwable cause) {
        return handler.failed(delivery, cause);
      }

      @Override
      public void ended(Destination queue, Throwable reason) {
        handler.ended(queue, reason);
      }
    };
  }

  @Override
  public void transact(Consumer<StoreTransaction> work) {
    Demarcation.Scope scope = begin();
    NodeTransaction transaction = (NodeTransaction) TransactionImple.getTransaction();
    running.enter(transaction);
    try {
      commit(run(work, scope, transaction), scope, transaction);
    } finally {
      JobOutages.leave();
      running.leave(transaction);
    }
  }

  private JobBranch run(
      Consumer<StoreTransaction> work, Demarcation.Scope scope, NodeTransaction transaction) {
    JobBranch job = null;
    try {
      job = enlist();
      handling.put(Thread.currentThread(), job);
      JobOutages.enter(job);
      work.accept(enlistments.transaction(registered));
      requireCurrent(transaction);
      return job;
    } catch (Throwable e) {
      boolean timedOut = e instanceof HandlerException && e.getCause() instanceof TimeoutException;
      timedOut |= transaction.isRolledBack();
      rollBack(scope, transaction, e);
      Optional<RuntimeException> outage =
          job == null || e instanceof Error ? Optional.empty() : excuse(job, e, timedOut);
      if (outage.isPresent()) {
        throw outage.get();
      }
      throw e;
    } finally {
      handling.remove(Thread.currentThread());
    }
  }

  /** Returns the exception that repeats the job without a failed attempt, if it deserves that. */
  private Optional<RuntimeException> excuse(JobBranch job, Throwable failure, boolean timedOut) {
    JobOutages.causing(failure).forEach(job::note);
    return job.outage(timedOut)
        .filter(outage -> outage.certain() || lostRuns.excuse(job.position()))
        .map(outage ->
            new ResourceUnavailableException(outage.message(), outage.cause(), outage.isLasting()));
  }

  /** Uses a thread for each job, because a cancel blocks if the database does not answer. */
  @Override
  public void interruptedByClose(Thread worker) {
    JobBranch job = handling.get(worker);
    if (job != null) {
      Thread canceller =
          new Thread(() -> cancelBlockedCalls(worker, job), "levee-cancel " + worker.getName());
      canceller.setDaemon(true);
      canceller.start();
    }
  }

  /** Keeps watching, because the handler may block in a later call. */
  private void cancelBlockedCalls(Thread worker, JobBranch job) {
    while (job.equals(handling.get(worker))) {
      for (DatabaseBranch database : job.allDatabases()) {
        if (job.equals(handling.get(worker))) { // the last cancel may have taken long
          database.cancelIfBlocked();
        }
      }
      LockSupport.parkNanos(CANCEL_CHECK_NANOS);
    }
  }

  private Demarcation.Scope begin() {
    if (closed.getAsBoolean()) {
      throw new ResourceUnavailableException("Narayana is closed. Close its consumers too.", null);
    }
    try {
      try {
        return demarcation.begin(timeoutSeconds);
      } finally {
        manager.setTransactionTimeout(0); // the handler's own transactions get the default
      }
    } catch (NotSupportedException | SystemException | RuntimeException e) {
      throw JobOutages.causing(e)
          .findAny()
          .map(limit -> new ResourceUnavailableException(limit.message(), e, false))
          .orElseGet(
              () -> new ResourceUnavailableException("Cannot begin an XA transaction: " + e, e));
    }
  }

  private JobBranch enlist() {
    try {
      return enlistments.job(registered);
    } catch (IllegalStateException e) {
      store.begin(); // throws if the store has stopped, which Narayana only logs
      throw new ResourceUnavailableException(e.getMessage(), e);
    }
  }

  private void requireCurrent(Transaction transaction) {
    try {
      if (!transaction.equals(manager.getTransaction())) {
        throw new IllegalStateException(
            "The handler has ended or suspended its XA transaction. Return a Settlement instead.");
      }
    } catch (SystemException e) {
      throw new HandlerException("Cannot find the handler's XA transaction", e);
    }
  }

  /** Also rolls back a transaction that the handler has left in the place of its own. */
  private static void rollBack(
      Demarcation.Scope scope, Transaction transaction, Throwable failure) {
    try {
      scope.rollback();
      int status = transaction.getStatus();
      if (status == Status.STATUS_ACTIVE || status == Status.STATUS_MARKED_ROLLBACK) {
        transaction.rollback();
      }
    } catch (SystemException | RuntimeException e) {
      failure.addSuppressed(e); // nothing was prepared, so nothing can commit
    }
  }

  private void commit(JobBranch job, Demarcation.Scope scope, NodeTransaction transaction) {
    boolean timedOut = transaction.isRolledBack();
    try {
      try {
        scope.commit();
      } catch (RuntimeException | Error e) {
        if (!transaction.isCommitted() || e instanceof OutOfMemoryError) {
          throw e;
        }
        ConsumerLog.error(
            "A callback has failed after the job %s had committed.".formatted(job.position()), e);
      }
      lostRuns.forget(job.position());
    } catch (RollbackException | HeuristicRollbackException e) {
      if (manager.isStopping()) {
        job.note(new Outage("Narayana was closed before the job had committed.", null, true));
      }
      throw job.refusal()
          .<RuntimeException>map(this::afterHold)
          .or(() -> excuse(job, e, timedOut))
          .orElseGet(() -> rolledBack(e));
    } catch (Exception e) {
      Optional<StoreException> refusal = job.refusal();
      if (refusal.isPresent() && refusal.get().category() == Category.FATAL) {
        throw refusal.get();
      }
      throw unknownOutcome(e.getCause() instanceof RollbackException hidden ? hidden : e);
    }
  }

  private static UnknownOutcomeException unknownOutcome(Exception outcome) {
    return new UnknownOutcomeException(
        "The XA transaction may have committed in part. Check the databases for the job's writes"
            + " before you send it again.",
        withCause(outcome));
  }

  private static HandlerException rolledBack(Exception rollback) {
    return new HandlerException("The XA transaction was rolled back", withCause(rollback));
  }

  /** Narayana attaches a resource's error as suppressed, but a dead letter shows only causes. */
  private static Exception withCause(Exception outcome) {
    if (outcome.getCause() != null || outcome.getSuppressed().length == 0) {
      return outcome;
    }
    Exception copy =
        outcome instanceof RollbackException
            ? new RollbackException(outcome.getMessage())
            : new SystemException(outcome.toString());
    copy.initCause(outcome.getSuppressed()[0]);
    copy.addSuppressed(outcome);
    return copy;
  }

  /**
   * Jobs that use the same key meet each other's prepared branches all the time. Those end within
   * milliseconds, so this is a conflict, and neither pauses the worker nor ends a drain.
   */
  private StoreException afterHold(StoreException refusal) {
    if (refusal.holder().isEmpty()) {
      return refusal;
    }
    BranchId holder = refusal.holder().get();
    long begin = System.nanoTime();
    while (store
        .dtx()
        .find(holder)
        .filter(b -> b.state() == BranchInfo.State.PREPARED)
        .isPresent()) {
      if (System.nanoTime() - begin > HOLD_WAIT_NANOS || Thread.interrupted()) {
        return refusal;
      }
      LockSupport.parkNanos(HOLD_CHECK_NANOS);
    }
    return new StoreException(Code.CONFLICT, refusal.getMessage(), refusal);
  }
}
