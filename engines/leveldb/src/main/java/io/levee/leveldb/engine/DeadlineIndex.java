package io.levee.leveldb.engine;

import io.levee.engine.Batch;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.index.Index;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Puts a deadline on index writes and compactions. LevelDB retries a failed table write forever and
 * blocks its callers meanwhile, so these calls run on other threads, and fail when the index has
 * made no progress for the stall time.
 */
final class DeadlineIndex implements AutoCloseable {

  static final Duration STALL_TIME = Duration.ofSeconds(20);

  /** Counting polls instead of time keeps a paused process from seeing a stall when it resumes. */
  private static final int POLLS = 20;

  private final Index index;
  private final Path directory;
  private final Duration stallTime;

  /** The running calls, plus one until the close. The index is closed when it reaches 0. */
  private final AtomicInteger users = new AtomicInteger(1);

  private volatile boolean stalled;

  DeadlineIndex(Index index, Path directory, Duration stallTime) {
    this.index = index;
    this.directory = directory;
    this.stallTime = stallTime;
  }

  /** As {@link Index#write}. After a failure the batch must not be reused. */
  void write(Batch batch) {
    call(() -> index.write(batch));
  }

  void compact(KeyRange range) {
    call(() -> index.compact(range));
  }

  private void call(Runnable call) {
    // A failure is passed as the value, because completeExceptionally needs heap.
    CompletableFuture<Throwable> done = new CompletableFuture<>();
    Thread thread = new Thread(() -> run(call, done), "levee-index");
    thread.setDaemon(true);
    users.incrementAndGet();
    try {
      thread.start();
    } catch (OutOfMemoryError noThread) {
      leave();
      throw noThread;
    }
    await(done);
  }

  private void run(Runnable call, CompletableFuture<Throwable> done) {
    try {
      try {
        call.run();
      } finally {
        leave();
      }
      done.complete(null);
    } catch (RuntimeException | Error e) {
      done.complete(e);
    }
  }

  private void await(CompletableFuture<Throwable> done) {
    boolean interrupted = false;
    long progress = 0;
    try {
      for (int idlePolls = 0; idlePolls < POLLS && !stalled; ) {
        try {
          Throwable failure = done.get(stallTime.toNanos() / POLLS, TimeUnit.NANOSECONDS);
          if (failure == null) {
            return;
          }
          throw failed(failure);
        } catch (TimeoutException e) {
          long before = progress;
          progress = index.progress();
          idlePolls = progress == before ? idlePolls + 1 : 1;
        } catch (InterruptedException e) {
          interrupted = true;
        } catch (ExecutionException e) {
          throw failed(e.getCause());
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    stalled = true;
    throw new EngineException(
        Code.FAILED,
        "the index has made no progress for %d s; check the disk and the errors in %s"
            .formatted(stallTime.toSeconds(), directory.resolve("LOG")));
  }

  private static EngineException failed(Throwable cause) {
    return cause instanceof EngineException failure
        ? failure
        : new EngineException(Code.FAILED, "the index failed: " + cause, cause);
  }

  private void leave() {
    if (users.decrementAndGet() == 0) {
      index.close();
    }
  }

  /** Does not wait for a stuck call; that call closes the index if it ever returns. */
  @Override
  public void close() {
    if (users.get() > 1) {
      index.abandon();
    }
    leave();
  }
}
