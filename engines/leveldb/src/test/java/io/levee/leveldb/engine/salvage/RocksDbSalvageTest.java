package io.levee.leveldb.engine.salvage;

import static io.levee.leveldb.engine.TestStore.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.IndexType;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.EngineProcess;
import io.levee.leveldb.engine.SteppedEngine;
import io.levee.leveldb.engine.StoreFiles;
import io.levee.leveldb.engine.TestStore;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.IndexAssumptions;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Salvage reads RocksDB's files although their footers and manifests differ from LevelDB's. */
final class RocksDbSalvageTest {

  /** Enough to fill more than a segment. */
  private static final int MESSAGES = 200;

  private static Map<String, ByteBuffer> intact;

  @TempDir private Path temporary;
  private Path store;

  /** Leaves values without sequence numbers in the last level, and their tombstones above them. */
  @BeforeAll
  static void createStore(@TempDir Path original) throws IOException {
    EngineOptions options =
        TestStore.options()
            .withIndex(IndexType.ROCKSDB)
            .withNativeDirectory(IndexAssumptions.LIBRARIES)
            .withFiledValues(TestStore.ALL, EngineOptions.MAX_FILED_BYTES);
    try (Engine engine = TestStore.open(original, options).engine()) {
      TestStore.fill(engine, 1, 400);
      engine.compact(TestStore.ALL);
      TestStore.delete(engine, 100, number -> true);
      TestStore.checkpoint(engine);
      TestStore.fill(engine, 401, 420);
    }
    intact = StoreFiles.read(original);
  }

  @BeforeEach
  void copyStore() throws IOException {
    store = StoreFiles.write(intact, temporary.resolve("store"));
  }

  @Test
  void anIntactIndexIsNotReportedAsDamaged() throws IOException {
    assertThat(Salvage.isIndexDamaged(store, RocksDbSalvageTest::isSealed)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"CURRENT", "MANIFEST-", "FORMAT-2-ROCKSDB"})
  void nothingIsLostWithoutAFile(String prefix) throws IOException {
    for (String name : intact.keySet()) {
      if (name.startsWith(prefix)) {
        Files.delete(store.resolve(name));
      }
    }
    assertEverythingIsSalvaged();
  }

  @Test
  void nothingIsLostWithADamagedManifest() throws IOException {
    Path manifest = oldest(NumberedFiles.MANIFEST);
    StoreFiles.zero(manifest, (int) Files.size(manifest) / 2, (int) Files.size(manifest) / 2 + 8);
    assertEverythingIsSalvaged();
  }

  /** The magic number, the handles, the metaindex block, the properties and the index block. */
  @ParameterizedTest
  @ValueSource(ints = {8, 53, 70, 400, 1200})
  void nothingIsLostWithDamageAfterATablesData(int fromEnd) throws IOException {
    Path table = oldest(NumberedFiles.TABLE);
    int start = (int) Files.size(table) - fromEnd;
    for (int at = start; at < start + 8; at++) {
      StoreFiles.flip(table, at);
    }
    assertThat(Salvage.isIndexDamaged(store, RocksDbSalvageTest::isSealed)).isTrue();
    assertEverythingIsSalvaged();
  }

  @Test
  void aValueInTheLastLevelWinsOverAnOlderOneInTheLog() throws IOException {
    assertItemSurvivesTheLossOfANewerTable(work -> {
      work.put("item", 20);
      send(work, "kept");
      putInFreedSegment(work, "item");
      send(work, "later");
      work.compact();
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aValueInTheLastLevelLosesToALaterOperationInTheLog(boolean deleted) throws IOException {
    assertItemSurvivesTheLossOfANewerTable(work -> {
      putInFreedSegment(work, "item");
      work.put("pointer into the next operation's segment", 1000);
      work.commit();
      work.compact();
      if (deleted) {
        work.delete("item");
      } else {
        work.put("item", 20);
      }
      send(work, "kept");
      putInFreedSegment(work, "other");
    });
  }

  private void assertItemSurvivesTheLossOfANewerTable(Consumer<SalvageSample> history)
      throws IOException {
    EngineOptions options =
        TestStore.options()
            .withIndex(IndexType.ROCKSDB)
            .withNativeDirectory(IndexAssumptions.LIBRARIES)
            .withWriteBufferBytes(64 << 10);
    Path directory = temporary.resolve("sample");
    SalvageSample sample =
        SalvageSample.of(
            directory,
            options,
            true,
            history.andThen(work -> {
              work.put("h", 20);
              work.put("j", 20);
              work.commit();
              work.reopen(() -> SteppedEngine.open(directory, options));
              work.reopen(() -> SteppedEngine.open(directory, options));
            }));

    List<String> tables = sample.names(".*\\.sst");
    assertThat(tables).hasSizeGreaterThan(1);
    for (String newer : tables.subList(1, tables.size())) {
      SalvageSample.Outcome outcome = sample.salvage(sample.without(newer), temporary);
      assertThat(outcome.outdated()).isEmpty();
      assertThat(outcome.back()).doesNotContain("item");
    }
  }

  private static void putInFreedSegment(SalvageSample work, String key) {
    send(work, "before");
    work.put(key, 20);
    send(work, "after");
    for (int number = 0; number < MESSAGES; number++) {
      work.delete(SalvageSample.key("before", number));
      work.delete(SalvageSample.key("after", number));
    }
    work.commit();
    work.reclaimSpace();
  }

  private static void send(SalvageSample work, String queue) {
    for (int number = 0; number < MESSAGES; number++) {
      work.put(SalvageSample.key(queue, number), 1000);
      work.commit();
    }
  }

  private Path oldest(Pattern kind) throws IOException {
    return NumberedFiles.in(store, kind).firstEntry().getValue();
  }

  private void assertEverythingIsSalvaged() throws IOException {
    Map<String, ByteBuffer> before = StoreFiles.read(store);
    try (Salvage salvage =
        Salvage.open(
            store,
            Files.createDirectory(temporary.resolve("scratch")),
            RocksDbSalvageTest::isSealed,
            EngineProcess.key(1),
            ProgressListener.NONE)) {
      assertThat(TestStore.numbers(salvage.engine())).isEqualTo(range(101, 420));
    }
    assertThat(StoreFiles.read(store)).isEqualTo(before);
  }

  private static boolean isSealed(byte[] key, byte[] value) {
    return key.length == 8 && Arrays.equals(value, TestStore.value(EngineProcess.number(key)));
  }
}
