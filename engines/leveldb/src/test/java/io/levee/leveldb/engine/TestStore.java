package io.levee.leveldb.engine;

import static io.levee.testkit.contract.ErrorCodes.assertCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** A small store to try things on: segments of 32 KiB, no reserve on the disk. */
public final class TestStore {

  public static final KeyRange ALL = KeyRange.closedOpen(new byte[0], new byte[] {-1, -1, -1});
  static final int SEGMENT_BYTES = 32 << 10;

  /** Long enough to stay in the log. A segment holds about 60. */
  public static final int VALUE_BYTES = 500;

  private TestStore() {}

  public static EngineOptions options() {
    return EngineOptions.defaults()
        .withWriteBufferBytes(2 * SEGMENT_BYTES)
        .withBlockCacheBytes(1 << 20)
        .withDiskReserve(0, 0);
  }

  /** Opens a {@link SteppedEngine}, so that no segment changes unless the test causes it. */
  public static OpenedEngine open(Path directory) {
    return open(directory, options());
  }

  public static OpenedEngine open(Path directory, EngineOptions options) {
    SteppedEngine engine = SteppedEngine.open(directory, options);
    return new OpenedEngine(engine, engine.report());
  }

  /** Opens the engine as the store does, for tests that must hold whatever its threads do. */
  static Engine openWithThreads(Path directory) {
    return LevelDbEngine.open(directory, options()).engine();
  }

  /** Opens the store, runs {@code work} and closes it. Returns the report of the opening. */
  static OpenReport use(Path directory, EngineOptions options, Consumer<Engine> work) {
    OpenedEngine opened = open(directory, options);
    try (Engine engine = opened.engine()) {
      work.accept(engine);
    }
    return opened.report();
  }

  static OpenReport use(Path directory, Consumer<Engine> work) {
    return use(directory, options(), work);
  }

  /** Asserts that the store opens with exactly these keys. Returns the report of the opening. */
  static OpenReport assertHolds(Path store, List<Integer> expected) {
    return use(store, engine -> assertThat(numbers(engine)).isEqualTo(expected));
  }

  public static byte[] value(int number) {
    byte[] value = new byte[VALUE_BYTES];
    new SplittableRandom(number).nextBytes(value);
    return value;
  }

  /** Puts the keys from {@code first} to {@code last}, each synced in a batch of its own. */
  public static void put(Engine engine, int first, int last) {
    for (int number = first; number <= last; number++) {
      put(engine, number, Durability.SYNC);
    }
  }

  static void put(Engine engine, int number, Durability durability) {
    Batch batch = new Batch();
    batch.put(EngineProcess.key(number), value(number));
    engine.write(batch, durability);
  }

  /** Like {@link #put(Engine, int, int)}, but buffered. */
  public static void fill(Engine engine, int first, int last) {
    IntStream.rangeClosed(first, last).forEach(number -> put(engine, number, Durability.BUFFERED));
  }

  /** Deletes the chosen keys from 1 to {@code last} in one synced batch. */
  public static void delete(Engine engine, int last, IntPredicate chosen) {
    Batch batch = new Batch();
    IntStream.rangeClosed(1, last).filter(chosen).forEach(n -> batch.delete(EngineProcess.key(n)));
    engine.write(batch, Durability.SYNC);
  }

  /** Brings all writes into the index, and frees the segments that are dead. */
  public static void checkpoint(Engine engine) {
    engine.compact(KeyRange.prefix(new byte[] {'~'}));
  }

  static boolean has(Engine engine, int number) {
    return engine.get(EngineProcess.key(number)).isPresent();
  }

  /** The numbers of all keys. Asserts that each has its value. */
  public static List<Integer> numbers(Engine engine) {
    List<Integer> numbers = new ArrayList<>();
    engine.scan(
        ALL,
        (key, value) -> {
          int number = EngineProcess.number(key);
          assertThat(value).as("value of %d", number).isEqualTo(value(number));
          return numbers.add(number);
        });
    return numbers;
  }

  static List<Integer> numbers(Path store) {
    try (Engine engine = open(store).engine()) {
      return numbers(engine);
    }
  }

  public static List<Integer> range(int first, int last) {
    return IntStream.rangeClosed(first, last).boxed().toList();
  }

  /**
   * Asserts that {@code call} is refused with {@code code} and a message that holds {@code part}.
   */
  public static void assertRefused(Code code, String part, Runnable call) {
    assertCode(code, call::run).hasMessageContaining(part);
  }
}
