package io.levee.leveldb.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.testkit.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random writes, reads, kills and reopens against a sorted map, with tiny segments. */
@Tag("slow")
final class RandomEngineTest {

  private static final int KEYS = 600;

  private final long seed = Seeds.next();
  private final int operations = Seeds.operations(3_000);
  private final SplittableRandom random = new SplittableRandom(seed);
  private final TreeMap<Integer, ByteBuffer> model = new TreeMap<>();

  @TempDir private Path store;
  private Engine engine;
  private boolean threads;

  /** Without threads, the seed also decides when the checkpointer runs, and the store is killed. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theEngineHoldsWhatTheMapHoldsAndFreesAllElse(boolean withThreads) throws IOException {
    threads = withThreads;
    engine = open(TestStore.options()).engine();
    try {
      for (int step = 0; step < operations; step++) {
        step();
      }
      compareRange(0, KEYS);
      TestStore.delete(engine, KEYS, number -> true);
      TestStore.checkpoint(engine);
      assertThat(StoreFiles.segments(store)).as("live bytes are exact").hasSize(1);
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("replay with " + Seeds.replay(seed, operations), e);
    } finally {
      engine.close();
    }
  }

  private OpenedEngine open(EngineOptions options) {
    return threads ? LevelDbEngine.open(store, options) : TestStore.open(store, options);
  }

  private void step() throws IOException {
    if (engine instanceof SteppedEngine stepped && random.nextInt(10) == 0) {
      stepped.advance(Duration.ofMillis(random.nextInt(3_000)));
    }
    int choice = random.nextInt(1_000);
    int number = 1 + random.nextInt(KEYS);
    if (choice < 700) {
      write(number);
    } else if (choice < 850) {
      assertThat(engine.get(EngineProcess.key(number)).map(ByteBuffer::wrap))
          .isEqualTo(Optional.ofNullable(model.get(number)));
    } else if (choice < 985) {
      compareRange(number, number + random.nextInt(60));
    } else if (choice < 992) {
      engine.compact(TestStore.ALL);
    } else {
      reopen(!threads && random.nextBoolean());
    }
  }

  private void write(int first) {
    Batch batch = new Batch();
    boolean run = random.nextInt(10) == 0;
    for (int i = run ? 40 : 1 + random.nextInt(4); i > 0; i--) {
      int number = 1 + (run ? first + i : random.nextInt(KEYS)) % KEYS;
      if (random.nextInt(5) < 2) {
        batch.delete(EngineProcess.key(number));
        model.remove(number);
      } else {
        byte[] value = value();
        batch.put(EngineProcess.key(number), value);
        model.put(number, ByteBuffer.wrap(value));
      }
    }
    engine.write(batch, random.nextInt(20) == 0 ? Durability.SYNC : Durability.BUFFERED);
  }

  /** Some are longer than a segment, and some look like a pointer or an escape. */
  private byte[] value() {
    int kind = random.nextInt(200);
    byte[] value = new byte[kind == 0 ? 70_000 : kind < 20 ? 18 : random.nextInt(700)];
    random.nextBytes(value);
    if (kind < 40 && value.length > 1) {
      value[0] = (byte) 0xF7;
      value[1] = (byte) random.nextInt(3);
    }
    return value;
  }

  private void compareRange(int first, int last) {
    Map<Integer, ByteBuffer> found = new TreeMap<>();
    engine.scan(
        KeyRange.closed(EngineProcess.key(first), EngineProcess.key(last)),
        (key, value) -> found.put(EngineProcess.number(key), ByteBuffer.wrap(value)) == null);
    assertThat(found).isEqualTo(model.subMap(first, true, last, true));
  }

  private void reopen(boolean killed) throws IOException {
    Map<String, ByteBuffer> files = killed ? StoreFiles.snapshot(store) : Map.of();
    engine.close();
    if (killed) {
      StoreFiles.write(files, store);
    }
    engine = LevelDbEngine.openReadOnly(store, TestStore.options()).engine();
    compareRange(0, KEYS);
    engine.close();
    int threshold =
        random.nextInt(4) == 0 ? EngineOptions.MAX_FILED_BYTES : 1 + random.nextInt(400);
    OpenedEngine opened = open(TestStore.options().withFiledValues(TestStore.ALL, threshold));
    engine = opened.engine();
    assertThat(opened.report().warnings(store)).isEmpty();
  }
}
