package io.levee.leveldb.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys that are written and deleted between two checkpoints. */
final class ShortLivedKeysTest {

  private static final int KEYS = 400;

  private final ScriptedIndex index = new ScriptedIndex();

  @TempDir private Path store;

  @Test
  void newKeysLeaveNoTombstones() {
    AtomicInteger tombstones = new AtomicInteger();
    index.beforeWrite =
        batch -> {
          for (Batch.Cursor operation = batch.cursor(); operation.next(); ) {
            if (!operation.isPut() && !Checkpoint.isReserved(operation.key())) {
              tombstones.incrementAndGet();
            }
          }
        };
    try (Engine engine = open()) {
      Batch small = new Batch(); // values that stay in the index, so that no pointer is looked up
      IntStream.rangeClosed(1, KEYS).forEach(n -> small.put(EngineProcess.key(n), new byte[1]));
      engine.write(small, Durability.BUFFERED);
      TestStore.delete(engine, KEYS, number -> true);
      TestStore.checkpoint(engine);

      assertThat(tombstones).hasValue(0);
      assertThat(TestStore.numbers(engine)).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.01, 0.1, 0.5, 1})
  void keysThatTheIndexHadBeforeAreDeleted(double indexedShare) {
    SplittableRandom random = new SplittableRandom(31);
    List<Integer> indexed =
        TestStore.range(1, KEYS).stream().filter(n -> random.nextDouble() < indexedShare).toList();
    IntPredicate shortLived = number -> number % 7 != 0;
    List<Integer> expected = indexed.stream().filter(n -> !shortLived.test(n)).toList();
    assertThat(indexed).hasSizeGreaterThan(expected.size());

    try (Engine engine = open()) {
      put(engine, indexed::contains);
      TestStore.checkpoint(engine);
      put(engine, shortLived);
      TestStore.delete(engine, KEYS, shortLived);
      TestStore.checkpoint(engine);

      assertThat(TestStore.numbers(engine)).isEqualTo(expected);
    }
    assertThat(TestStore.numbers(store)).isEqualTo(expected);
  }

  /** With a write buffer that these tests do not fill. */
  private Engine open() {
    return index.open(
        store, TestStore.options().withWriteBufferBytes(4 << 20), WatchedIndex.STALL_TIME);
  }

  private static void put(Engine engine, IntPredicate chosen) {
    Batch batch = new Batch();
    IntStream.rangeClosed(1, KEYS)
        .filter(chosen)
        .forEach(number -> batch.put(EngineProcess.key(number), TestStore.value(number)));
    engine.write(batch, Durability.BUFFERED);
  }
}
