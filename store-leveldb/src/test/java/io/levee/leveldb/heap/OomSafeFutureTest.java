package io.levee.leveldb.heap;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The tests on a heap that is really full are those of this class's users. */
final class OomSafeFutureTest {

  private final CompletableFuture<String> source = new CompletableFuture<>();
  private final IOException failure = new IOException("disk");

  private static Throwable failureOf(CompletableFuture<?> future) {
    return future.handle((value, thrown) -> thrown).getNow(null);
  }

  @Test
  void composedFutureWaitsForTheFutureOfItsStep() {
    CompletableFuture<Integer> next = new CompletableFuture<>();
    CompletableFuture<Integer> result = OomSafeFuture.compose(source, (value, thrown) -> next);

    source.completeExceptionally(failure);
    assertThat(result).isNotDone();
    next.complete(7);

    assertThat(result).isCompletedWithValue(7);
  }

  @Test
  void actionRunsOnceAndTheFailureIsNotWrapped() {
    List<Throwable> seen = new ArrayList<>();
    CompletableFuture<String> result = OomSafeFuture.afterwards(source, seen::add);

    source.completeExceptionally(failure);

    assertThat(seen).containsExactly(failure);
    assertThat(failureOf(result)).isSameAs(failure);
  }

  @Test
  void stepThatRunsOutOfHeapFailsTheResult() {
    OutOfMemoryError full = new OutOfMemoryError();
    CompletableFuture<String> result =
        OomSafeFuture.afterwards(
            source,
            thrown -> {
              throw full;
            });

    source.complete("stored");

    assertThat(failureOf(result)).isSameAs(full);
  }

  @Test
  void asynchronousStepRunsOnItsExecutor() {
    List<Runnable> tasks = new ArrayList<>();
    CompletableFuture<String> good =
        OomSafeFuture.composeAsync(tasks::add, () -> completedFuture("sent"));
    CompletableFuture<String> bad =
        OomSafeFuture.composeAsync(
            tasks::add,
            () -> {
              throw failure;
            });
    assertThat(good).isNotDone();

    tasks.forEach(Runnable::run);

    assertThat(good).isCompletedWithValue("sent");
    assertThat(failureOf(bad)).isSameAs(failure);
  }
}
