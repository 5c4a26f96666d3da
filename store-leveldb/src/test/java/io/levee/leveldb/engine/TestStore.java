package io.levee.leveldb.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A small store to try things on: logs that rotate soon, no reserve on the disk. */
final class TestStore {

  private static final KeyRange ALL = KeyRange.closedOpen(new byte[0], new byte[] {-1, -1});
  private static final byte[] VALUE = "x".repeat(100).getBytes(US_ASCII);

  private TestStore() {}

  static EngineOptions options() {
    return EngineOptions.defaults()
        .withWriteBufferBytes(64 << 10)
        .withBlockCacheBytes(1 << 20)
        .withDiskReserve(0, 0);
  }

  /** Has each value in a file of its own kind, of which there are many small ones. */
  static OpenedEngine open(Path directory) {
    return LevelDbEngine.open(directory, options().withFiledValues(ALL, VALUE.length / 10));
  }

  /** Puts the keys from {@code first} to {@code last}, each synced in a batch of its own. */
  static void put(Engine engine, int first, int last) {
    for (int number = first; number <= last; number++) {
      put(engine, number, Durability.SYNC);
    }
  }

  static void put(Engine engine, int number, Durability durability) {
    Batch batch = new Batch();
    batch.put(EngineProcess.key(number), VALUE);
    engine.write(batch, durability);
  }

  static long endOfRecords(Path log) throws IOException {
    LogRecords.End end = LogRecords.read(log, 0, (offset, head, gap) -> {});
    return end.gap() == LogRecords.NONE ? Files.size(log) : end.gap();
  }

  /** Has LevelDB given what is deferred, as one batch of its log. */
  static void handOver(Engine engine) {
    engine.scan(ALL, (key, value) -> false);
  }

  static boolean has(Engine engine, int number) {
    return engine.get(EngineProcess.key(number)).isPresent();
  }

  /**
   * Asserts that {@code call} is refused with {@code code} and a message that holds {@code part}.
   */
  static void assertRefused(Code code, String part, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            EngineException.class, e -> assertThat(e.code()).as(e.getMessage()).isEqualTo(code))
        .hasMessageContaining(part);
  }
}
