package io.levee.leveldb.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.engine.index.Index;
import io.levee.testkit.ForkedJvm;
import io.levee.testkit.FullHeap;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

final class CheckpointerFailureTest {

  @Test
  void failureIsFinalEvenIfThereIsNoHeapToDescribeIt() {
    Checkpointer checkpointer =
        new Checkpointer(null, EngineOptions.defaults(), null, null, null, null);
    Runnable halfDone =
        () -> {
          throw new FullHeap.Indescribable();
        };

    assertThatThrownBy(() -> checkpointer.exclusively(halfDone))
        .hasMessage("no heap for the message");

    assertThatThrownBy(checkpointer::checkpoint).hasMessageContaining("ran out of memory");
    assertThatThrownBy(checkpointer::admitWrite).hasMessageContaining("ran out of memory");
  }

  @Test
  void failureIsLoggedOnceThereIsHeapAgain(@TempDir Path directory) {
    Scheduler failsInEachStep =
        new Scheduler() {
          @Override
          public long nanoTime() {
            if (Thread.currentThread().getName().equals("levee-checkpointer")) {
              throw new FullHeap.Indescribable();
            }
            return System.nanoTime();
          }
        };
    Opening opening =
        new Opening(
            directory,
            TestStore.options(),
            UnaryOperator.identity(),
            DeadlineIndex.STALL_TIME,
            failsInEachStep);
    PrintStream original = System.err;
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    System.setErr(new PrintStream(log, true, UTF_8));
    try (Engine engine = opening.readWrite(true, view -> {}).engine()) {
      await().until(() -> log.toString(UTF_8).contains("stopped: a checkpoint ran out of memory"));
      assertThatThrownBy(() -> TestStore.put(engine, 1, 1)).isInstanceOf(EngineException.class);
    } finally {
      System.setErr(original);
    }

    TestStore.use(directory, reopened -> TestStore.put(reopened, 1, 1));
  }

  @Test
  @Tag("slow")
  @Timeout(value = 2, unit = MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void indexWriteThatFillsTheHeapFailsBeforeItsStallTime() throws Exception {
    try (ForkedJvm jvm = ForkedJvm.start(List.of("-Xmx16m", "-XX:+UseG1GC"), LeakingIndex.class)) {
      assertThat(jvm.awaitLine("failed: ")).contains("OutOfMemoryError");
    }
  }

  static final class LeakingIndex {
    public static void main(String[] args) {
      Thread caller = Thread.currentThread();
      InvocationHandler leak =
          (proxy, method, arguments) -> {
            while (caller.getState() != Thread.State.TIMED_WAITING) {
              Thread.onSpinWait();
            }
            if (method.getName().equals("write")) {
              FullHeap.fill();
            }
            return null;
          };
      Index index =
          (Index)
              Proxy.newProxyInstance(
                  Index.class.getClassLoader(), new Class<?>[] {Index.class}, leak);
      DeadlineIndex watched = new DeadlineIndex(index, Path.of("unused"), Duration.ofDays(1));
      watched.compact(TestStore.ALL); // links the calls while there is heap, as earlier writes do
      try {
        watched.write(null);
      } catch (EngineException | OutOfMemoryError e) {
        FullHeap.free();
        System.out.println("failed: " + e);
      }
    }
  }
}
