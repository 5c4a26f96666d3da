package io.levee.leveldb.engine;

import static io.levee.leveldb.engine.TestStore.assertRefused;
import static io.levee.leveldb.engine.TestStore.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Consistent copies of a running engine. */
final class StoreCopierTest {

  private static final int WINDOW = 300;

  @TempDir private Path temporary;

  /** Each batch adds the next key and deletes the oldest, so segments are freed and reused. */
  @Test
  @Tag("slow")
  void everyCopyOfABusyEngineIsOneOfItsStatesAndStaysThat() {
    List<Integer> confirmedBefore = new ArrayList<>();
    try (Engine engine = TestStore.openWithThreads(temporary.resolve("store"))) {
      TestStore.fill(engine, 1, WINDOW);
      AtomicInteger newest = new AtomicInteger(WINDOW);
      AtomicBoolean done = new AtomicBoolean();
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(() -> {
            while (!done.get()) {
              slide(engine, newest);
            }
          });
      try {
        for (int copy = 0; copy < 10; copy++) {
          confirmedBefore.add(newest.get());
          engine.checkpointTo(temporary.resolve("copy" + copy));
        }
      } finally {
        done.set(true);
        writer.join();
      }
      for (int more = 0; more < 3 * WINDOW; more++) {
        slide(engine, newest);
      }
    }

    for (int copy = 0; copy < confirmedBefore.size(); copy++) {
      OpenedEngine opened = TestStore.open(temporary.resolve("copy" + copy));
      try (Engine engine = opened.engine()) {
        List<Integer> numbers = TestStore.numbers(engine);
        int last = numbers.getLast();
        assertThat(last).isGreaterThanOrEqualTo(confirmedBefore.get(copy));
        assertThat(numbers).isEqualTo(range(last - WINDOW + 1, last));
        assertThat(opened.report().warnings(temporary)).isEmpty();
      }
    }
  }

  private static void slide(Engine engine, AtomicInteger newest) {
    int number = newest.get() + 1;
    Batch batch = new Batch();
    batch.put(EngineProcess.key(number), TestStore.value(number));
    batch.delete(EngineProcess.key(number - WINDOW));
    engine.write(batch, Durability.BUFFERED);
    newest.set(number);
  }

  @Test
  void anEngineThatHasNeverBeenWrittenToCanBeCopied() {
    TestStore.use(
        temporary.resolve("store"), engine -> engine.checkpointTo(temporary.resolve("copy")));

    assertThat(TestStore.numbers(temporary.resolve("copy"))).isEmpty();
  }

  @Test
  void usingTheCopyDoesNotChangeTheOriginal() {
    Path copy = temporary.resolve("copy");
    try (Engine engine = TestStore.open(temporary.resolve("store")).engine()) {
      TestStore.fill(engine, 1, WINDOW);
      engine.checkpointTo(copy);
      try (Engine other = TestStore.open(copy).engine()) {
        TestStore.delete(other, WINDOW, number -> true);
        TestStore.checkpoint(other);
        TestStore.fill(other, 1_000, 2_000);
      }

      assertThat(TestStore.numbers(engine)).isEqualTo(range(1, WINDOW));
    }
  }

  @Test
  void aTargetThatIsInUseIsRefusedAndTheEngineGoesOn() throws IOException {
    Path store = temporary.resolve("store");
    Path file = Files.writeString(temporary.resolve("notes"), "text");
    try (Engine engine = TestStore.open(store).engine()) {
      assertRefused(Code.DIRECTORY, "is not empty", () -> engine.checkpointTo(temporary));
      assertRefused(Code.DIRECTORY, "is not a directory", () -> engine.checkpointTo(file));
      assertRefused(
          Code.DIRECTORY, "inside the store", () -> engine.checkpointTo(store.resolve("a/b")));

      TestStore.put(engine, 1, 1);
    }
    assertThat(file).hasContent("text");
    assertThat(TestStore.numbers(store)).containsExactly(1);
  }
}
