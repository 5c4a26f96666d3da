package io.levee.leveldb.heap;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * A future that completes even if the heap is full. Use it for a stage of a commit that a thread
 * waits for.
 *
 * <p>The JDK fires a stage once. If it then cannot allocate the stage's failure, the stage stays
 * incomplete for ever. Only {@code handle} needs no heap, and only if its function returns.
 */
public class OomSafeFuture<T> extends CompletableFuture<T> {

  /**
   * Runs {@code step} once, with the value or the failure of {@code source}. The result ends as the
   * future that the step returns, which may be {@code source}, or fails with what the step throws.
   * Failures are not wrapped. Results that end each other do so recursively, so keep such a chain
   * below 100 links.
   */
  public static <S, T> CompletableFuture<T> compose(
      CompletableFuture<S> source, BiFunction<S, Throwable, CompletableFuture<T>> step) {
    OomSafeFuture<T> result = new OomSafeFuture<>();
    var _ =
        source.handle((value, failure) -> {
          try {
            result.follow(step.apply(value, failure));
          } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
          }
          return null;
        });
    return result;
  }

  /**
   * Passes the failure of {@code source}, or null, to {@code action}. The result then ends as the
   * source did, unless the action throws.
   */
  public static <T> CompletableFuture<T> afterwards(
      CompletableFuture<T> source, Consumer<Throwable> action) {
    return compose(
        source,
        (value, failure) -> {
          action.accept(failure);
          return source;
        });
  }

  /** Runs {@code step} on {@code executor}. The result ends as that of {@link #compose} does. */
  public static <T> CompletableFuture<T> composeAsync(
      Executor executor, Callable<CompletableFuture<T>> step) {
    OomSafeFuture<T> result = new OomSafeFuture<>();
    executor.execute(() -> {
      try {
        result.follow(step.call());
      } catch (Exception | Error e) {
        result.completeExceptionally(e);
      }
    });
    return result;
  }

  private void follow(CompletableFuture<T> next) {
    while (true) {
      try {
        var _ = next.handle(this::end);
        return;
      } catch (OutOfMemoryError stillFull) {
        HeapReserve.releaseAndPause();
      }
    }
  }

  @Override
  public final boolean complete(T value) {
    return end(value, null);
  }

  @Override
  public final boolean completeExceptionally(Throwable failure) {
    if (failure == null) { // not Objects.requireNonNull: resolving that class may need heap
      throw new NullPointerException("failure");
    }
    return end(null, failure);
  }

  /**
   * Fails this future, or completes it if {@code failure} is null. A repeated attempt also fires
   * the stages that were left when another stage ran out of heap.
   */
  public final boolean end(T value, Throwable failure) {
    boolean ended = false;
    while (true) {
      boolean wasDone = isDone();
      try {
        return (failure == null ? super.complete(value) : super.completeExceptionally(failure))
            || ended;
      } catch (OutOfMemoryError stillFull) {
        ended |= !wasDone && isDone();
        HeapReserve.releaseAndPause();
      }
    }
  }
}
