package io.levee.cli.client;

import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Runs each worker in its own thread and reports their failures. Not thread-safe. */
public final class ClientThreads implements AutoCloseable {

  /** What one worker does. */
  public interface Work {
    void run() throws Exception;
  }

  private static final int STOP_SECONDS = 5;

  private final ExecutorService threads;
  private final CompletionService<Void> ended;
  private int running;

  public ClientThreads() {
    threads =
        Executors.newCachedThreadPool(work -> {
          Thread thread = new Thread(work, "levee-worker");
          thread.setDaemon(true);
          return thread;
        });
    ended = new ExecutorCompletionService<>(threads);
  }

  public void start(Work work) {
    running++;
    ended.submit(() -> {
      work.run();
      return null;
    });
  }

  /** Waits for all workers, or throws the first failure as soon as it happens. */
  public void join() throws Exception {
    for (; running > 0; running--) {
      result(ended.take());
    }
  }

  /** Throws the exception of a failed worker, if there is one. Does not wait. */
  public void throwFailure() throws Exception {
    for (Future<Void> each = ended.poll(); each != null; each = ended.poll()) {
      running--;
      result(each);
    }
  }

  private static void result(Future<Void> worker) throws Exception {
    try {
      worker.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }

  /** Interrupts the running workers, and waits a few seconds for them to end. */
  void stop() throws InterruptedException {
    threads.shutdownNow();
    threads.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
  }

  /** Interrupts the running workers without waiting. */
  @Override
  public void close() {
    threads.shutdownNow();
  }
}
