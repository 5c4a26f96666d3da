package io.levee.leveldb.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.commit.FullHeap;
import io.levee.leveldb.commit.HeapReserve;
import io.levee.store.Receipt;
import io.levee.testkit.ForkedJvm;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class AppendFutureTest {

  @Test
  void appendFailsEvenIfTheHeapFillsRightAfterItsCommitFailed() throws Exception {
    try (ForkedJvm jvm = ForkedJvm.start(List.of("-Xmx16m", "-XX:+UseG1GC"), Program.class)) {
      assertThat(jvm.awaitLine("failed=")).isEqualTo("true");
    }
  }

  static final class Program {
    public static void main(String[] args) throws InterruptedException {
      HeapReserve.releaseAndPause(); // the reserve is spent
      CompletableFuture<Receipt> commit = new CompletableFuture<>();
      AppendFuture append = new AppendFuture(commit, null);
      // The JDK runs the newest stage first.
      CompletableFuture<Throwable> unused =
          commit.handle(
              (receipt, failure) -> {
                try {
                  FullHeap.fill();
                  return failure;
                } catch (OutOfMemoryError full) {
                  return full;
                }
              });
      Thread publisher =
          new Thread(() -> commit.completeExceptionally(new IllegalStateException()));
      pause(publisher); // links its calls while there is heap
      publisher.start();
      boolean running = true;
      while (running) {
        running = pause(publisher);
      }
      FullHeap.free();
      publisher.join();
      System.out.println("failed=" + append.isCompletedExceptionally());
    }

    /** Returns false once {@code thread} waits for heap or has ended. */
    private static boolean pause(Thread thread) {
      LockSupport.parkNanos(1_000_000);
      Thread.State state = thread.getState();
      return state != Thread.State.TIMED_WAITING && state != Thread.State.TERMINATED;
    }
  }
}
