package io.levee.spring.store;

import io.levee.spring.store.LocalCopies.Mark;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueDelivery;
import io.levee.store.QueueHandler;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.Settlement;
import io.levee.store.worker.ConsumerLog;
import io.levee.store.worker.ResourceUnavailableException;
import io.levee.store.worker.Transactor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionStatus;

/**
 * Runs the jobs of one listener. A job's transaction claims its row first, and calls the listener
 * only if there was one. A listener that cannot write in a transaction deletes it afterwards.
 */
final class RowListener implements QueueHandler, Transactor {

  private static final Logger LOG = LoggerFactory.getLogger(RowListener.class);
  private static final long POLL_MILLIS = 250;
  private static final ThreadLocal<Run> RUNS = new ThreadLocal<>();

  private interface Work<E extends Exception> {
    void run() throws E;
  }

  /** What a worker knows of its current attempt. */
  private static final class Run {
    final long begunNanos = System.nanoTime(); // before it has a connection to lose
    StoreTransaction acknowledgement;
    QueueDelivery delivery;
    String id;
    String freedKey = "";
    boolean called;
  }

  private final ListenerMethod listener;
  private final Supplier<Rows> rows;
  private final PlatformTransactionManager manager;
  private final Semaphore connections;
  private final boolean deletesInside;
  private WorkQueueOptions retries; // set before the workers start
  private volatile QueueConsumer consumer;

  RowListener(
      ListenerMethod listener,
      Supplier<Rows> rows,
      PlatformTransactionManager manager,
      Semaphore connections) {
    this.listener = listener;
    this.rows = rows;
    this.manager = manager;
    this.connections = connections;
    this.deletesInside = listener.transaction().filter(it -> !it.isReadOnly()).isPresent();
  }

  QueueConsumer start(MessageStore store, int workers) {
    WorkQueue queue = listener.workQueue(store);
    retries = queue.options();
    consumer = QueueConsumer.start(store, queue, workers, listener.options(), this, this);
    return consumer;
  }

  private boolean isClosed() {
    return consumer != null && !consumer.isRunning();
  }

  @Override
  public void transact(Consumer<StoreTransaction> work) {
    Rows open;
    try {
      open = rows.get();
    } catch (RuntimeException e) {
      throw unavailable(e);
    }
    for (boolean again = true; again; ) {
      Run run = new Run();
      RUNS.set(run);
      try {
        again = attempt(open, run, work);
      } catch (ResourceUnavailableException | StoreException e) {
        throw e;
      } catch (RuntimeException e) {
        throw isOutage(open, run, e) ? unavailable(e) : e;
      } catch (VirtualMachineError e) {
        if (run.called) {
          failed(run.delivery, e); // it ends the listener, and would end that of each next owner
        }
        throw e;
      }
    }
  }

  /** Returns whether to try again, because the job has only now got its row. */
  private boolean attempt(Rows open, Run run, Consumer<StoreTransaction> work) {
    StoreTransaction acknowledgement = open.store().begin();
    run.acknowledgement = acknowledgement;
    boolean holdsConnection = listener.transaction().isPresent();
    if (holdsConnection) {
      awaitConnection();
    }
    try {
      if (deletesInside) {
        inTransaction(() -> work.accept(acknowledgement));
      } else {
        work.accept(acknowledgement);
        deleteAfterwards(open, run.id);
      }
    } catch (Unclaimed e) {
      return resolve(open, e.delivery);
    } finally {
      if (holdsConnection) {
        connections.release();
      }
    }
    if (open.copies().hasBacklog(run.delivery.queue())) {
      var _ = acknowledgement.commitLazily().exceptionally(e -> unacknowledged(open, e));
    } else {
      commitUnlessLapsed(acknowledgement);
    }
    return false;
  }

  /** The job has no row any more, so its copy only waits to be dropped. */
  private static Receipt unacknowledged(Rows open, Throwable failure) {
    if (!(failure instanceof StoreException e && e.code() == StoreException.Code.DELIVERY_LAPSED)) {
      LOG.debug("The store keeps the copy of a job that has ended", PlainText.trace(failure));
      open.reconciler().checkAll();
    }
    return null;
  }

  private void awaitConnection() {
    try {
      // A timeout would send the worker to the end of the line, but so it does all others.
      while (!connections.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        if (isClosed()) {
          throw new ResourceUnavailableException("The listener has stopped.", null);
        }
      }
      if (isClosed()) {
        connections.release();
        throw new ResourceUnavailableException("The listener has stopped.", null);
      }
    } catch (InterruptedException e) {
      throw new ResourceUnavailableException("The wait for a connection was interrupted.", e);
    }
  }

  /** Unlike a {@code TransactionTemplate}, it throws the job's exception if the rollback fails. */
  private <E extends Exception> void inTransaction(Work<E> work) throws E {
    TransactionDefinition definition = listener.transaction().orElseThrow();
    TransactionStatus status = manager.getTransaction(definition);
    try {
      work.run();
    } catch (Exception | Error e) {
      try {
        manager.rollback(status);
      } catch (RuntimeException rollback) {
        e.addSuppressed(rollback);
      }
      throw e;
    }
    manager.commit(status);
  }

  @Override
  public Settlement handle(QueueDelivery delivery, StoreTransaction proxy) throws Exception {
    Rows open = rows.get();
    Run run = RUNS.get();
    run.delivery = delivery;
    run.id = JobIds.of(delivery.message()).orElseThrow(() -> new Unclaimed(delivery));
    Runnable finish = () -> {};
    if (deletesInside) {
      finish = open.claims().take(run.id, open.owner()).orElseThrow(() -> new Unclaimed(delivery));
    } else {
      run.freedKey =
          open.database()
              .transact(() -> open.table().begin(run.id, open.owner()))
              .orElseThrow(() -> new Unclaimed(delivery));
    }
    open.copies().unmark(run.acknowledgement, run.id, delivery.queue());
    run.called = true;
    if (deletesInside || listener.transaction().isEmpty()) {
      listener.invoke(delivery);
    } else {
      inTransaction(() -> listener.invoke(delivery));
    }
    finish.run();
    return Settlement.ACKNOWLEDGE;
  }

  /** Waits through an outage, because the listener must not be called again for it. */
  private void deleteAfterwards(Rows open, String id) {
    for (boolean logged = false; ; logged = true) {
      try {
        open.database()
            .run(() -> {
              requireDefaultRoute(open);
              open.table().delete(List.of(id));
            });
        return;
      } catch (DataAccessException | TransactionException e) {
        if (!logged) {
          ConsumerLog.warn("Job %s has run, and its row cannot be deleted yet.".formatted(id), e);
        }
        if (isClosed()) {
          throw unavailable(e);
        }
      }
      try {
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException e) {
        throw unavailable(e);
      }
    }
  }

  /** Finds out why a job has no row to claim. Returns whether it has one now. */
  private static boolean resolve(Rows open, QueueDelivery delivery) {
    open.database().run(() -> requireDefaultRoute(open));
    Destination queue = delivery.queue();
    try {
      synchronized (open.audit()) { // so that no move of this job is half applied
        Optional<Mark> mark =
            JobIds.of(delivery.message()).flatMap(id -> open.copies().findMark(id, queue));
        if (open.store().read(delivery.position()).isEmpty()) {
          return false; // cancelled, or replaced by the reconciler
        }
        // A second copy, from an import, has no mark of its own.
        if (mark.filter(
                it ->
                    it.destination().equals(queue)
                        || !open.copies().holds(it.destination(), it.id()))
            .isEmpty()) {
          return open.adoption().adopt(delivery);
        }
        if (!mark.get().destination().equals(queue)) { // moved here, or a retried dead letter
          open.audit().follow(List.of(mark.get()));
          if (open.copies().markAt(mark.get().id(), mark.get().destination()).isPresent()) {
            throw new ResourceUnavailableException("Another instance is running the job.", null);
          }
          return true;
        }
      }
    } catch (StoreException e) {
      if (e.code() != StoreException.Code.DELIVERY_LAPSED) {
        throw e;
      }
      return false;
    }
    String id = JobIds.of(delivery.message()).orElseThrow();
    List<JobRow> own =
        open.database()
            .transact(() -> open.table().load(open.table().owned(List.of(id), open.owner())));
    if (!own.isEmpty() && own.get(0).channel().isEmpty()) {
      return true; // it has committed, or become this instance's, since the claim
    }
    StoreTransaction transaction = open.store().begin();
    transaction.acknowledge(delivery);
    open.copies().unmark(transaction, id, queue);
    own.forEach(dead -> open.copies().put(transaction, dead));
    commitUnlessLapsed(transaction);
    return false;
  }

  /** In a tenant's database no job has a row, which must not pass for its end. */
  private static void requireDefaultRoute(Rows open) {
    if (!open.database().isReachedBy(open.membership().holder())) {
      throw new ResourceUnavailableException(
          "A listener has left its thread routed to another database. Clear the tenant in a finally"
              + " block.",
          null);
    }
  }

  /** A job whose copy was removed or taken meanwhile is left to the reconciler. */
  private static void commitUnlessLapsed(StoreTransaction transaction) {
    try {
      LocalCopies.commit(transaction);
    } catch (StoreException e) {
      if (e.code() != StoreException.Code.DELIVERY_LAPSED) {
        throw e;
      }
    }
  }

  /**
   * A lost connection alone is no outage: the job may have caused it, as by idling in its
   * transaction, and would then repeat for ever. A call outside a transaction always counts,
   * because nothing has undone it.
   */
  private boolean isOutage(Rows open, Run run, RuntimeException failure) {
    if (!ApplicationDatabase.involvesDatabase(failure)) {
      return false;
    }
    return !run.called
        || (listener.transaction().isPresent()
            && open.database()
                .wasDownWithin(() -> Duration.ofNanos(System.nanoTime() - run.begunNanos)));
  }

  private static ResourceUnavailableException unavailable(Exception cause) {
    return new ResourceUnavailableException(
        "The database is unavailable: " + ConsumerLog.reason(cause), cause);
  }

  /** Writes the failure to the row first, so that a takeover neither forgets nor repeats it. */
  @Override
  public Settlement failed(QueueDelivery delivery, Throwable cause) {
    Run run = RUNS.get();
    if (run == null || !run.called || !delivery.equals(run.delivery)) {
      return listener.failed(delivery, cause);
    }
    Settlement settlement = listener.failed(delivery, cause);
    Rows open = rows.get();
    boolean dead =
        settlement.equals(Settlement.REJECT) || delivery.attempt() >= listener.attempts();
    String reason = ConsumerLog.reason(cause);
    try {
      boolean own = open.database().transact(() -> record(open, run, delivery, dead, reason));
      if (own && !dead) {
        restoreKey(open, run);
        return settlement;
      }
      StoreTransaction transaction = open.store().begin();
      transaction.useReserve();
      transaction.acknowledge(delivery);
      open.copies()
          .findMark(run.id, delivery.queue())
          .ifPresent(mark -> open.copies().unmark(transaction, run.id, mark.destination()));
      if (own) {
        Destination channel = Destination.deadLetterChannel(listener.deadLetters());
        transaction.recordRedelivery(delivery.position());
        transaction.deadLetter(
            delivery.position(),
            OutgoingJob.declare(open.store(), channel).name(),
            ConsumerLog.cut(reason));
        open.copies().mark(transaction, run.id, channel);
        ConsumerLog.warn(
            "Moved job %s of %s to dead-letter channel %s after attempt %d. Reason: %s"
                .formatted(run.id, delivery.queue(), channel.name(), delivery.attempt(), reason));
      }
      commitUnlessLapsed(transaction);
    } catch (DataAccessException | TransactionException | StoreException e) {
      ConsumerLog.warn(
          "Cannot record the failure of job %s yet: %s"
              .formatted(run.id, PlainText.of(e.toString())));
    }
    return settlement; // has no effect on a message that has left the queue
  }

  private boolean record(Rows open, Run run, QueueDelivery delivery, boolean dead, String reason) {
    long backoff = Math.min(retries.backoffMillis(delivery.attempt()), JobRowTable.NEVER / 2);
    boolean own =
        open.table()
            .recordFailure(
                run.id, open.owner(), delivery.attempt(), System.currentTimeMillis() + backoff);
    if (own && dead) {
      open.table()
          .bury(
              run.id,
              open.owner(),
              delivery.attempt(),
              listener.deadLetters(),
              ConsumerLog.cut(reason));
    }
    return own;
  }

  private static void restoreKey(Rows open, Run run) {
    if (!run.freedKey.isEmpty()) {
      try {
        open.database().run(() -> open.table().setKey(run.id, run.freedKey));
      } catch (DuplicateKeyException e) {
        ConsumerLog.info(
            "Job %s is retried without its key, which a newer job has.".formatted(run.id));
      }
    }
  }

  @Override
  public void ended(Destination queue, Throwable reason) {
    listener.ended(queue, reason);
  }

  /** Ends an attempt whose job has no row of this owner. */
  private static final class Unclaimed extends RuntimeException {
    private static final long serialVersionUID = 1;
    private final transient QueueDelivery delivery;

    Unclaimed(QueueDelivery delivery) {
      super(null, null, true, false);
      this.delivery = delivery;
    }
  }
}
