package io.levee.store.worker;

import io.levee.store.ConsumerOptions;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Settlement;
import io.levee.store.worker.Job.Interruption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Threads that each receive a message, run a handler in the transaction that acknowledges it, and
 * settle the message if that fails. A temporary refusal by the store, such as a full disk, is
 * retried and is not a failure of the message. Thread-safe.
 *
 * @param <D> the type of a delivery
 */
public abstract class WorkerPool<D> {

  /** The pause before a temporary refusal is retried. */
  private static final long PAUSE_MILLIS = 500;

  /** The pause after another resource has failed doubles between these two. */
  private static final long MIN_BACKOFF_MILLIS = 125;

  private static final long MAX_BACKOFF_MILLIS = 4_000;
  private static final int BACKOFFS_PER_WARNING = 16; // about a minute

  private static final long EXIT_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private record Unsettled<D>(D delivery, Throwable cause) {}

  private final String name;
  private final int size;
  private final List<Thread> workers = new CopyOnWriteArrayList<>();
  private final Set<Thread> blocked = new HashSet<>(); // guarded by itself
  private final AtomicInteger working;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final AtomicReference<Throwable> reason = new AtomicReference<>();
  private final Queue<Unsettled<D>> unsettled = new ConcurrentLinkedQueue<>();
  private final Map<Object, Job<D>> jobs = new ConcurrentHashMap<>(); // by position
  private final ConsumerOptions options;
  private final DrainBarrier barrier;
  private Watchdog<D> watchdog; // set before the workers start
  private volatile boolean draining;
  private volatile boolean abandoning;

  protected WorkerPool(String name, int workers, ConsumerOptions options) {
    if (workers < 1) {
      throw new IllegalArgumentException("workers must be at least 1, not " + workers);
    }
    this.name = name;
    this.size = workers;
    this.working = new AtomicInteger(workers);
    this.options = Objects.requireNonNull(options, "options");
    this.barrier = new DrainBarrier(workers);
  }

  /**
   * Receives a message and passes it to {@link #process}.
   *
   * @param draining whether to return at once if there is none
   * @return whether anything was received
   */
  protected abstract boolean processNext(boolean draining);

  /** Runs {@code work} in a transaction and commits it, repeating it after a conflict. */
  protected abstract void transact(Consumer<StoreTransaction> work);

  protected abstract void acknowledge(D delivery, StoreTransaction transaction);

  /** Calls the application's handler. */
  protected abstract Settlement handle(D delivery, StoreTransaction transaction) throws Exception;

  /** Applies a handler's result other than an acknowledgement. */
  protected abstract void settle(D delivery, Settlement settlement);

  /**
   * Asks the application about a message whose handler threw, or whose commit was refused.
   *
   * @return the action that settles the message
   */
  protected abstract Runnable failed(D delivery, RuntimeException cause);

  /** Returns what all deliveries of one message have in common. */
  protected abstract Object position(D delivery);

  /** Returns how long a receive keeps a message from other workers. */
  protected abstract long leaseMillis();

  /** Lets the leases run for {@link #leaseMillis} from now. */
  protected abstract void extend(List<D> deliveries);

  /** Returns a number that rises when a lapsed message is delivered again. */
  protected abstract int attemptNumber(D delivery);

  /** Returns whether the message will be delivered again after a {@link #release}. */
  protected abstract boolean survivesRelease(D delivery);

  /** Makes a message available again, if possible without counting a failure. */
  protected abstract void release(D delivery);

  /** Returns a message that was being handled when {@code cause} stopped its worker. */
  protected abstract void giveBack(D delivery, Throwable cause);

  /** Reports why the pool stopped by itself. */
  protected abstract void ended(Throwable reason);

  /** Returns what reports the runs of a delivery to its store, or null if that takes no reports. */
  protected TrackedDelivery tracker(D delivery) {
    return delivery instanceof TrackedDelivery tracked ? tracked : null;
  }

  /** See {@link Transactor#interruptedByClose}. */
  protected void interruptedByClose(Thread worker) {}

  public final void start() {
    workers.addAll(IntStream.range(0, size).mapToObj(number -> newWorker()).toList());
    watchdog = new Watchdog<>(name, jobs, options.maxRunMillis(), this::leaseMillis, this::extend);
    watchdog.start();
    int started = 0;
    try {
      for (; started < size; started++) {
        workers.get(started).start();
      }
    } finally {
      if (started < size) {
        signalClose();
        exited(size - started);
      }
    }
  }

  private Thread newWorker() {
    if (options.threadFactory().isPresent()) {
      return Objects.requireNonNull(
          options.threadFactory().get().newThread(this::work), "The thread factory returned null.");
    }
    return Thread.ofPlatform().daemon().name("levee-consumer " + name).unstarted(this::work);
  }

  public final boolean isRunning() {
    return closed.getCount() > 0;
  }

  /** Lets the workers go on until all of them find no message, and then closes. */
  public final void drain() {
    draining = true;
    unblock();
    join(Long.MAX_VALUE);
    close();
  }

  /** Stops receiving, and waits for running handlers unless called by one. */
  public final void close() {
    signalClose();
    join(Long.MAX_VALUE);
  }

  /** As {@link #close()}, but interrupts the handlers and returns false after {@code timeout}. */
  public final boolean close(Duration timeout) {
    long timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
    signalClose();
    if (join(timeoutNanos)) {
      return true;
    }
    if (!workers.contains(Thread.currentThread())) {
      abandoning = true;
      for (Job<D> job : jobs.values()) {
        if (survivesRelease(job.newest) && job.interruptAfter(0, Interruption.CLOSE)) {
          interruptedByClose(job.worker());
        }
      }
      // The store may be closed before the workers have released their jobs.
      for (Job<D> job : jobs.values()) {
        TrackedDelivery tracked = job.tracked;
        if (tracked != null && !job.isExitingTheJvm()) {
          tracked.forgetStart();
        }
      }
    }
    return false;
  }

  private void signalClose() {
    closed.countDown();
    unblock();
    barrier.end();
  }

  private void unblock() {
    synchronized (blocked) {
      blocked.forEach(Thread::interrupt);
    }
  }

  /** Returns whether all workers have ended. Does not wait for one that is exiting the JVM. */
  private boolean join(long timeoutNanos) {
    if (workers.contains(Thread.currentThread())) {
      return false;
    }
    long begin = System.nanoTime();
    try {
      for (Thread worker : workers) {
        long left = timeoutNanos - (System.nanoTime() - begin);
        while (timeoutNanos > 0 && left > 0 && worker.isAlive() && !JvmExit.isCalledBy(worker)) {
          TimeUnit.NANOSECONDS.timedJoin(worker, Math.min(left, EXIT_CHECK_NANOS));
          left = timeoutNanos - (System.nanoTime() - begin);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return workers.stream().noneMatch(Thread::isAlive);
  }

  private void work() {
    try {
      boolean more = true;
      while (more && isRunning()) {
        boolean last = draining; // read first, so that everything sent before the drain is seen
        long round = barrier.round();
        if (!processNext(last)) {
          more = !last || barrier.awaitWork(round);
        } else if (draining) {
          barrier.jobEnded();
        }
      }
    } catch (Throwable e) { // a handler in another language may throw anything
      stop(e);
    } finally {
      exited(1);
    }
  }

  private void exited(int count) {
    if (working.addAndGet(-count) == 0) {
      watchdog.stop();
      finish();
    }
  }

  private void stop(Throwable cause) {
    if (isRunning() && reason.compareAndSet(null, cause)) {
      signalClose();
    } else if (!hasCodeOf(reason.get(), cause)) {
      ConsumerLog.stopped("A worker of consumer " + name, cause);
    }
  }

  /** A closed store, for example, stops every worker, and is reported once. */
  private static boolean hasCodeOf(Throwable first, Throwable later) {
    return first instanceof StoreException a
        && later instanceof StoreException b
        && a.code() == b.code();
  }

  /** Runs after the last worker, because another one would receive what is given back. */
  private void finish() {
    for (Unsettled<D> each : unsettled) {
      try {
        giveBack(each.delivery(), each.cause());
      } catch (StoreException e) {
        if (!hasCodeOf(each.cause(), e)) {
          ConsumerLog.warn(
              "Consumer %s could not return a message. It is redelivered after its deadline."
                  .formatted(name),
              e);
        }
      }
    }
    if (reason.get() != null) {
      ended(reason.get());
    }
  }

  /**
   * Calls {@code receive} with an unlimited timeout. Closing and draining interrupt that call, and
   * never a handler or a commit.
   */
  protected final <T> Optional<T> receiveBlocking(LongFunction<Optional<T>> receive) {
    boolean block;
    synchronized (blocked) {
      block = isRunning() && !draining && blocked.add(Thread.currentThread());
    }
    try {
      return isRunning() ? receive.apply(block ? Long.MAX_VALUE : 0) : Optional.empty();
    } catch (StoreException e) {
      if (e.code() != Code.INTERRUPTED || !block) {
        throw e;
      }
      return Optional.empty();
    } finally {
      synchronized (blocked) {
        blocked.remove(Thread.currentThread());
      }
      Thread.interrupted();
    }
  }

  /**
   * Handles and settles one message. A lease can lapse in spite of the renewals, for example in a
   * long GC pause. The new delivery then waits for the worker that still has the old one.
   */
  protected final void process(D delivery) {
    Object position = position(delivery);
    Job<D> job = new Job<>(delivery);
    Job<D> owner =
        jobs.merge(
            position,
            job,
            (running, _) -> {
              if (attemptNumber(delivery) >= attemptNumber(running.newest)) {
                running.newest = delivery;
              }
              return running;
            });
    if (!owner.equals(job)) {
      return;
    }
    watchdog.wake();
    for (D next = delivery; next != null; next = successorOrLeave(position, job, next)) {
      try {
        attempt(next, job);
      } catch (Throwable e) {
        jobs.remove(position);
        unsettled.add(new Unsettled<>(job.newest, e));
        throw e;
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // two deliveries of a message may be equal
  private D successorOrLeave(Object position, Job<D> job, D done) {
    Job<D> stays = jobs.compute(position, (key, running) -> job.newest == done ? null : job);
    return stays == null ? null : job.newest;
  }

  /** The renewals end before the settlement, because a later one would replace its backoff. */
  private void attempt(D delivery, Job<D> job) {
    Runnable settlement;
    job.setRenewing(true);
    try {
      settlement = commitOrDecide(delivery, job);
    } finally {
      job.setRenewing(false);
    }
    settlement.run();
  }

  /** Returns the action that settles the message if the handler's transaction has not. */
  private Runnable commitOrDecide(D delivery, Job<D> job) {
    try {
      Runnable run = () -> transact(transaction -> runHandler(delivery, transaction, job));
      job.tracked = tracker(delivery);
      return retrying(() -> runTracked(job.tracked, run)) ? () -> {} : () -> release(delivery);
    } catch (NotAcknowledged e) {
      if (e.settlement != null) {
        return () -> settle(delivery, e.settlement);
      }
      ConsumerLog.warn(
          "Returning message %s of %s, because the consumer was closed before its handler had finished."
              .formatted(position(delivery), name),
          e.getCause());
      return () -> release(delivery);
    } catch (ResourceUnavailableException e) {
      throw e;
    } catch (StoreException e) {
      if (e.category() != Category.REFUSED) {
        throw e;
      }
      return failed(delivery, e);
    } catch (RuntimeException e) {
      return failed(delivery, e);
    }
  }

  /**
   * A job that is blocked, for example by a full disk, neither keeps others from running nor counts
   * as running at a crash. Returns false if the job was removed or taken over before it began.
   */
  private boolean runTracked(TrackedDelivery tracked, Runnable run) {
    if (tracked == null) {
      run.run();
      return true;
    }
    if (!tracked.enter(this::isRunning)) {
      throw new NotAcknowledged(null, null);
    }
    try {
      if (!recordStart(tracked)) {
        return false;
      }
      run.run();
      return true;
    } catch (StoreException | ResourceUnavailableException e) {
      if (!(e instanceof StoreException refusal) || refusal.category() == Category.RETRY) {
        tracked.forgetStart();
      }
      throw e;
    } finally {
      tracked.leave();
    }
  }

  private static boolean recordStart(TrackedDelivery delivery) {
    try {
      delivery.recordStart();
      return true;
    } catch (StoreException e) {
      if (e.code() != Code.DELIVERY_LAPSED) {
        throw e;
      }
      return false;
    }
  }

  /** The acknowledgement comes first, so that it is included if the handler commits by mistake. */
  private void runHandler(D delivery, StoreTransaction transaction, Job<D> job) {
    acknowledge(delivery, transaction);
    Settlement settlement = null;
    RuntimeException failure = null;
    Interruption interruption;
    job.enterHandler();
    try {
      if (abandoning && survivesRelease(delivery)) {
        job.interruptAfter(0, Interruption.CLOSE);
      } else {
        settlement = call(delivery, StreamedBodies.watch(transaction));
      }
    } catch (RuntimeException e) {
      failure = e;
    } finally {
      interruption = job.leaveHandler().orElse(null);
    }
    if (interruption == Interruption.TIMEOUT) {
      throw timedOut(failure);
    }
    if (failure != null && interruption == null) {
      throw failure;
    }
    if (settlement == null || settlement.kind() != Settlement.Kind.ACKNOWLEDGE) {
      throw new NotAcknowledged(settlement, failure);
    }
  }

  private HandlerException timedOut(RuntimeException failure) {
    TimeoutException timeout =
        new TimeoutException("The handler ran for over " + options.maxRunMillis() + " ms");
    // The stack trace of the interrupted call shows where the handler was stuck.
    timeout.initCause(failure instanceof HandlerException ? failure.getCause() : failure);
    return new HandlerException(timeout.getMessage(), timeout);
  }

  /** Everything except a failure of the JVM counts as a failure of the message. */
  private Settlement call(D delivery, StoreTransaction transaction) {
    try {
      return Objects.requireNonNull(
          handle(delivery, transaction), "The handler returned null. Return a Settlement.");
    } catch (RuntimeException e) {
      boolean interrupted = e instanceof StoreException wait && wait.code() == Code.INTERRUPTED;
      throw interrupted ? new HandlerException("The delivery handler was interrupted", e) : e;
    } catch (Throwable e) {
      if (e instanceof VirtualMachineError error && !(e instanceof StackOverflowError)) {
        throw error;
      }
      throw new HandlerException("The delivery handler threw " + e, e);
    }
  }

  /**
   * Aborts the handler's transaction. It has no settlement if a close has cut the handler short.
   */
  private static final class NotAcknowledged extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final transient Settlement settlement;

    NotAcknowledged(Settlement settlement, RuntimeException cause) {
      super(null, cause, false, false);
      this.settlement = settlement;
    }
  }

  /**
   * Repeats {@code call} while the store refuses it temporarily, until a drain or close. An
   * application's interrupt was meant for the handler, but may arrive late. The commit may then
   * have happened, and its repetition is refused.
   */
  protected final <T> T retrying(Supplier<T> call) {
    boolean logged = false;
    int backoffs = 0;
    while (true) {
      try {
        Thread.interrupted();
        return call.get();
      } catch (StoreException e) {
        if (e.code() == Code.INTERRUPTED && isRunning()) {
          continue;
        }
        if (e.category() != Category.RETRY) {
          throw e;
        }
        pause(e, logged);
        logged = true;
      } catch (ResourceUnavailableException e) {
        backOff(e, backoffs++);
      }
    }
  }

  /** Throws {@code refusal} if the pool is draining or closed. */
  private void pause(StoreException refusal, boolean logged) {
    if (draining) {
      throw refusal;
    }
    if (!logged) {
      ConsumerLog.warn(
          "A worker of consumer %s is blocked and retries every %d ms. %s"
              .formatted(name, PAUSE_MILLIS, refusal.getMessage()));
    }
    if (isClosedAfter(PAUSE_MILLIS)) {
      throw refusal;
    }
  }

  /** Throws {@code outage} if the pool is closed, or is draining and the outage may last. */
  private void backOff(ResourceUnavailableException outage, int earlier) {
    if (draining && outage.isLasting()) {
      throw outage;
    }
    if (earlier % BACKOFFS_PER_WARNING == 0) {
      ConsumerLog.warn(
          "A worker of consumer %s pauses, and then runs its job again without a failed attempt. %s"
              .formatted(name, outage.getMessage()));
    }
    if (isClosedAfter(Math.min(MIN_BACKOFF_MILLIS << Math.min(earlier, 8), MAX_BACKOFF_MILLIS))) {
      throw outage;
    }
  }

  private boolean isClosedAfter(long millis) {
    try {
      return closed.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }
}
