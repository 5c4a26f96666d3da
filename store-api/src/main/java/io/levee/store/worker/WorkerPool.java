package io.levee.store.worker;

import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Settlement;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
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
  protected static final long PAUSE_MILLIS = 500;

  private record Unsettled<D>(D delivery, Throwable cause) {}

  private final String name;
  private final int size;
  private final List<Thread> workers = new CopyOnWriteArrayList<>();
  private final Set<Thread> blocked = new HashSet<>(); // guarded by itself
  private final AtomicInteger working;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final AtomicReference<Throwable> reason = new AtomicReference<>();
  private final Queue<Unsettled<D>> unsettled = new ConcurrentLinkedQueue<>();
  private volatile boolean draining;

  protected WorkerPool(String name, int workers) {
    if (workers < 1) {
      throw new IllegalArgumentException("workers must be at least 1, not " + workers);
    }
    this.name = name;
    this.size = workers;
    this.working = new AtomicInteger(workers);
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

  /** Settles a message whose handler threw, or whose commit was refused. */
  protected abstract void fail(D delivery, RuntimeException cause);

  /** Keeps a message from other workers during a pause. */
  protected abstract void extend(D delivery);

  /** Returns a message that was being handled when {@code cause} stopped its worker. */
  protected abstract void giveBack(D delivery, Throwable cause);

  /** Reports why the pool stopped by itself. */
  protected abstract void ended(Throwable reason);

  public final void start() {
    workers.addAll(IntStream.range(0, size).mapToObj(number -> newWorker()).toList());
    workers.forEach(Thread::start);
  }

  private Thread newWorker() {
    Thread worker = new Thread(this::work, "levee-consumer " + name);
    worker.setDaemon(true);
    return worker;
  }

  public final boolean isRunning() {
    return closed.getCount() > 0;
  }

  /** Lets each worker go on until it finds no message, and then closes. */
  public final void drain() {
    draining = true;
    unblock();
    join();
    close();
  }

  /** Stops receiving, and waits for running handlers unless called by one. */
  public final void close() {
    closed.countDown();
    unblock();
    join();
  }

  private void unblock() {
    synchronized (blocked) {
      blocked.forEach(Thread::interrupt);
    }
  }

  private void join() {
    if (workers.contains(Thread.currentThread())) {
      return;
    }
    try {
      for (Thread worker : workers) {
        worker.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void work() {
    try {
      boolean more = true;
      while (more && isRunning()) {
        boolean last = draining; // read first, so that everything sent before the drain is seen
        more = processNext(last) || !last;
      }
    } catch (Throwable e) { // a handler in another language may throw anything
      stop(e);
    } finally {
      if (working.decrementAndGet() == 0) {
        finish();
      }
    }
  }

  private void stop(Throwable cause) {
    if (isRunning() && reason.compareAndSet(null, cause)) {
      closed.countDown();
      unblock();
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
  protected final Optional<D> receiveBlocking(LongFunction<Optional<D>> receive) {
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

  /** Handles and settles one message. */
  protected final void process(D delivery) {
    try {
      attempt(delivery);
    } catch (Throwable e) {
      unsettled.add(new Unsettled<>(delivery, e));
      throw e;
    }
  }

  private void attempt(D delivery) {
    try {
      retrying(
          () -> {
            transact(transaction -> runHandler(delivery, transaction));
            return delivery;
          },
          () -> keep(delivery));
    } catch (NotAcknowledged e) {
      settle(delivery, e.settlement);
    } catch (StoreException e) {
      if (e.category() != Category.REFUSED) {
        throw e;
      }
      fail(delivery, e);
    } catch (RuntimeException e) {
      fail(delivery, e);
    }
  }

  /** The acknowledgement comes first, so that it is included if the handler commits by mistake. */
  private void runHandler(D delivery, StoreTransaction transaction) {
    acknowledge(delivery, transaction);
    Settlement settlement = call(delivery, transaction);
    Thread.interrupted(); // an interrupt that the handler left must not fail the commit
    if (settlement.kind() != Settlement.Kind.ACKNOWLEDGE) {
      throw new NotAcknowledged(settlement);
    }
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

  /** Aborts the handler's transaction. */
  private static final class NotAcknowledged extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final transient Settlement settlement;

    NotAcknowledged(Settlement settlement) {
      super(null, null, false, false);
      this.settlement = settlement;
    }
  }

  private void keep(D delivery) {
    try {
      extend(delivery);
    } catch (StoreException e) {
      if (e.category() != Category.RETRY) {
        throw e;
      } // another worker may then receive it too, and only one of the two commits
    }
  }

  /** Repeats {@code call} while the store refuses it temporarily, until a drain or close. */
  protected final <T> T retrying(Supplier<T> call) {
    return retrying(call, () -> {});
  }

  /**
   * An interrupt was meant for the handler, but may arrive late. The commit may then have happened,
   * and its repetition is refused.
   */
  private <T> T retrying(Supplier<T> call, Runnable beforePause) {
    boolean logged = false;
    while (true) {
      try {
        Thread.interrupted();
        return call.get();
      } catch (StoreException e) {
        if (e.code() == Code.INTERRUPTED && isRunning()) {
          continue;
        }
        if (e.category() != Category.RETRY || draining) {
          throw e;
        }
        if (!logged) {
          ConsumerLog.warn(
              "A worker of consumer %s is blocked and retries every %d ms. %s"
                  .formatted(name, PAUSE_MILLIS, e.getMessage()));
          logged = true;
        }
        beforePause.run();
        if (isClosedAfterPause()) {
          throw e;
        }
      }
    }
  }

  private boolean isClosedAfterPause() {
    try {
      return closed.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }
}
