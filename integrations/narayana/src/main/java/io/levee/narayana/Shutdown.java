package io.levee.narayana;

import io.levee.store.QueueConsumer;
import io.levee.store.worker.ConsumerLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The close of one instance. It runs on threads of its own, so a caller can stop waiting whatever
 * blocks it, and the log stays open for a transaction that is still committing.
 */
final class Shutdown {

  private static final long GRACE_SECONDS = 5;

  private static final Executor DAEMONS =
      task -> {
        Thread thread = new Thread(task, "levee-narayana-close");
        thread.setDaemon(true);
        thread.start();
      };

  private final List<QueueConsumer> consumers;
  private final NarayanaRuntime runtime;
  private final CompletableFuture<Void> consumersClosed;
  private final CompletableFuture<Void> stopped;

  /** Closes all consumers at once, and then runs {@code stop}. */
  Shutdown(List<QueueConsumer> consumers, NarayanaRuntime runtime, Runnable stop) {
    this.consumers = consumers;
    this.runtime = runtime;
    consumersClosed =
        CompletableFuture.allOf(
            consumers.stream()
                .map(consumer -> CompletableFuture.runAsync(consumer::close, DAEMONS))
                .toArray(CompletableFuture<?>[]::new));
    stopped = consumersClosed.thenRunAsync(stop, DAEMONS);
  }

  /** An interrupt counts as the end of {@code timeout}, and is kept. */
  void await(Duration timeout) {
    if (stopsWithin(TimeUnit.NANOSECONDS.convert(timeout))) {
      return;
    }
    boolean interrupted = Thread.interrupted();
    consumers.forEach(consumer -> consumer.close(Duration.ZERO));
    int cancelled = runtime.cancelTransactions(DAEMONS);
    consumersClosed.complete(null); // a handler may ignore its interrupt, but cannot commit
    if (cancelled > 0) {
      ConsumerLog.warn(
          ("Narayana.close() rolls back the XA transactions that have not ended within %d ms: %d."
                  + " To wait longer, call close(timeout).")
              .formatted(TimeUnit.MILLISECONDS.convert(timeout), cancelled));
    }
    if (!stopsWithin(TimeUnit.SECONDS.toNanos(GRACE_SECONDS))) {
      ConsumerLog.warn(
          "Narayana.close() returns, but a commit, a rollback or recovery still waits for a"
              + " resource. Its log stays in use until then. If the process ends first, the next"
              + " start recovers what is in doubt.");
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean stopsWithin(long nanos) {
    try {
      stopped.get(nanos, TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException e) {
      throw new IllegalStateException("Cannot close Narayana: " + e.getCause(), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (TimeoutException stillRunning) {
      return false;
    }
  }
}
