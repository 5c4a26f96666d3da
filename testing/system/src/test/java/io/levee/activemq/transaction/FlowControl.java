package io.levee.activemq.transaction;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.usage.MemoryUsage;

/** Frees a full destination's memory in the background, while the test's own thread is blocked. */
final class FlowControl {

  private FlowControl() {}

  /** Frees {@code memory} once a broker thread waits for it, in a send or in a commit. */
  static CompletableFuture<Void> freeWhenAwaited(MemoryUsage memory) {
    return freeWhen(
        () ->
            Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(FlowControl::isWait),
        memory);
  }

  static CompletableFuture<Void> freeWhen(Callable<Boolean> condition, MemoryUsage memory) {
    return CompletableFuture.runAsync(() -> {
      await().dontCatchUncaughtExceptions().pollInterval(Duration.ofMillis(20)).until(condition);
      memory.decreaseUsage(memory.getLimit());
    });
  }

  private static boolean isWait(StackTraceElement frame) {
    return frame.getMethodName().equals("waitForSpace")
        || (frame.getClassName().equals(PostponableSend.class.getName())
            && frame.getMethodName().equals("await"));
  }
}
