package io.levee.spring.store;

import io.levee.spring.store.LocalTransactionManager.Work;
import io.levee.store.CollectionInfo;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueDelivery;
import io.levee.store.QueueHandler;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.topic.Settlement;
import io.levee.store.worker.ConsumerLog;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.springframework.context.SmartLifecycle;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionStatus;
import org.springframework.util.function.SingletonSupplier;

/** Keeps the jobs in the store alone, and syncs each commit. */
final class LocalJobs implements JobStore, SmartLifecycle {

  /** How long a job steps back if its key does not let it run yet. */
  private static final long DEFERRAL_MILLIS = 200;

  private final Supplier<MessageStore> store;
  private final LocalTransactionManager manager;
  private final LocalKeys keys;
  private volatile boolean running;

  LocalJobs(Supplier<MessageStore> lazyStore, LocalTransactionManager manager) {
    this.store = SingletonSupplier.of(() -> requireNoRows(lazyStore.get()));
    this.manager = manager;
    this.keys = new LocalKeys(store);
  }

  /** A job that ran here would leave its row behind, and run again. */
  private static MessageStore requireNoRows(MessageStore store) {
    long jobs =
        store.collections().list().stream()
            .filter(collection -> collection.name().startsWith(LocalCopies.MARKS))
            .mapToLong(CollectionInfo::count)
            .sum();
    if (jobs > 0) {
      throw new IllegalStateException(
          ("The store has %d job(s) that are also rows of the table levee_jobs, but the application"
                  + " has no DataSource, so they would run twice. Restore the JDBC starter, the"
                  + " driver or the profile with the database. To go on without one, first let the"
                  + " jobs finish and remove the dead letters, or name another levee.directory and"
                  + " leave the rows to an instance with the database.")
              .formatted(jobs));
    }
    return store;
  }

  @Override
  public boolean enqueue(OutgoingJob job) {
    MessageStore messages = store.get();
    return manager.write(
        job.queue(),
        work -> {
          Destination queue = OutgoingJob.declare(messages, Destination.queue(job.queue()));
          Message message =
              Message.of(job.header(), job.body())
                  .inLane(OutgoingJob.lane(messages, queue, job.options().priority()));
          if (job.options().key().isPresent()) {
            return keys.add(
                queue,
                job.options().key().get(),
                work,
                identity -> put(work.writes(messages), queue, message.withIdentity(identity), job));
          }
          put(work.writes(messages), queue, message, job);
          return true;
        });
  }

  private static void put(
      StoreTransaction writes, Destination queue, Message message, OutgoingJob job) {
    long millis = job.dueMillis(0); // the time, or else the delay
    if (millis == 0) {
      writes.enqueue(queue, message);
    } else if (job.options().dueTime().isPresent()) {
      writes.enqueueAt(queue, message, millis);
    } else {
      writes.enqueueAfter(queue, message, millis);
    }
  }

  @Override
  public boolean cancel(String name, String key) {
    MessageStore messages = store.get();
    Destination queue = Destination.queue(name);
    return manager.write(
        name, work -> messages.find(queue).isPresent() && keys.cancel(queue, key, work));
  }

  @Override
  public QueueConsumer consume(ListenerMethod listener) {
    MessageStore messages = store.get();
    WorkQueue queue = listener.workQueue(messages);
    Handler handler = new Handler(listener, queue, keys, new ThreadLocal<>());
    int workers = listener.concurrency();
    if (listener.transaction().isEmpty()) {
      return QueueConsumer.start(messages, queue, workers, listener.options(), handler);
    }
    TransactionDefinition definition = listener.transaction().get();
    return QueueConsumer.start(
        messages, queue, workers, listener.options(), job -> transact(definition, job), handler);
  }

  /** Makes the transaction that acknowledges a job Spring's, so that enqueues join it. */
  private void transact(TransactionDefinition definition, Consumer<StoreTransaction> job) {
    TransactionStatus status = manager.getTransaction(definition);
    Work work = manager.current();
    try {
      job.accept(work.writes(store.get()));
    } catch (RuntimeException | Error e) {
      manager.rollback(status);
      throw e;
    }
    try {
      manager.commit(status);
    } catch (RuntimeException e) {
      if (work.isCommitted()) {
        ConsumerLog.warn(
            "A job of %s has committed, but a callback after the commit threw."
                .formatted(definition.getName()),
            e);
      } else {
        // The consumer waits out a temporary refusal, and counts no attempt.
        throw e instanceof TransactionException && e.getCause() instanceof StoreException refusal
            ? refusal
            : e;
      }
    }
  }

  /** {@code finished} is a worker's last job that has returned outside a transaction. */
  private record Handler(
      ListenerMethod listener, WorkQueue queue, LocalKeys keys, ThreadLocal<QueueDelivery> finished)
      implements QueueHandler {

    @Override
    public Settlement handle(QueueDelivery delivery, StoreTransaction unused) throws Exception {
      if (delivery.equals(finished.get())) {
        return Settlement.ACKNOWLEDGE; // the store has refused that, as on a full disk
      }
      if (!keys.start(delivery)) {
        queue.release(delivery, DEFERRAL_MILLIS);
        return Settlement.RETRY; // has no effect on a released delivery
      }
      listener.invoke(delivery);
      if (listener.transaction().isEmpty()) {
        finished.set(delivery);
      }
      return Settlement.ACKNOWLEDGE;
    }

    @Override
    public Settlement failed(QueueDelivery delivery, Throwable cause) {
      return listener.failed(delivery, cause);
    }

    @Override
    public void ended(Destination destination, Throwable reason) {
      listener.ended(destination, reason);
    }
  }

  @Override
  public PlatformTransactionManager transactionManager() {
    return manager;
  }

  /** Opens the store, so that an unusable one fails the start also if nothing listens. */
  @Override
  public void start() {
    var _ = store.get();
    running = true;
  }

  @Override
  public void stop() {
    running = false;
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  /** Starts before the web server and the listeners. */
  @Override
  public int getPhase() {
    return 0;
  }
}
