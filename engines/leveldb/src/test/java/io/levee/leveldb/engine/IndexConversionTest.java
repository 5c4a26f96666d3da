package io.levee.leveldb.engine;

import static io.levee.engine.IndexType.LEVELDB;
import static io.levee.engine.IndexType.ROCKSDB;
import static io.levee.leveldb.engine.TestStore.assertRefused;
import static io.levee.leveldb.engine.TestStore.range;
import static io.levee.leveldb.engine.index.IndexAssumptions.levelDb;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.EngineException.Code;
import io.levee.engine.IndexType;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.engine.index.IndexAssumptions;
import io.levee.leveldb.engine.index.IndexFiles;
import io.levee.leveldb.engine.salvage.Salvage;
import io.levee.store.ProgressListener;
import io.levee.testkit.ForkedJvm;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class IndexConversionTest {

  private static final EngineOptions OPTIONS =
      TestStore.options().withNativeDirectory(IndexAssumptions.LIBRARIES);
  private static final List<Integer> KEPT = range(101, 600);

  @TempDir private Path temporary;
  private Path store;

  @BeforeEach
  void nameDirectory() {
    levelDb();
    store = temporary.resolve("store");
  }

  private static IndexType other(IndexType type) {
    return type == LEVELDB ? ROCKSDB : LEVELDB;
  }

  private static IndexConversion.Result convert(Path store, IndexType target) {
    return IndexConversion.run(store, target, OPTIONS, ProgressListener.NONE);
  }

  /** Leaves entries in tables, in the index's log and in the commit log only. */
  private Engine fill(IndexType type) {
    Engine engine = TestStore.open(store, OPTIONS.withIndex(type)).engine();
    TestStore.fill(engine, 1, 400);
    engine.compact(TestStore.ALL);
    TestStore.fill(engine, 401, 600);
    TestStore.delete(engine, 100, number -> true);
    return engine;
  }

  private static void assertUsable(Path store, IndexType type) throws IOException {
    assertThat(IndexFiles.validateWithOptionalLog(store).type()).isEqualTo(type);
    try (Engine engine = TestStore.open(store).engine()) {
      assertThat(TestStore.numbers(engine)).isEqualTo(KEPT);
      TestStore.fill(engine, 601, 700);
      engine.compact(TestStore.ALL);
    }
    assertThat(TestStore.numbers(store)).isEqualTo(range(101, 700));
    assertThat(StoreDirectory.recordedIndex(store)).isEqualTo(type);
  }

  @ParameterizedTest
  @EnumSource
  void aClosedStoreIsConvertedAndBack(IndexType from) throws IOException {
    fill(from).close();
    Map<String, ByteBuffer> before = StoreFiles.read(store);

    IndexConversion.Result result = convert(store, other(from));

    assertThat(result.from()).isEqualTo(from);
    assertThat(result.entries()).isGreaterThan(KEPT.size());
    assertThat(result.warnings()).isEmpty();
    assertThat(Salvage.isIndexDamaged(store, (key, value) -> true)).isFalse();
    assertThat(StoreDirectory.recordedIndex(store)).isEqualTo(other(from));
    Map<String, ByteBuffer> after = StoreFiles.read(store);
    before.forEach((name, bytes) -> {
      if (name.startsWith("segment-")) {
        assertThat(after).containsEntry(name, bytes);
      } else if (name.matches(".*\\.(sst|log)|MANIFEST.*|OPTIONS.*")) {
        assertThat(after).doesNotContainKey(name);
      }
    });
    assertThat(convert(store, from).entries()).isEqualTo(result.entries());
    assertThat(store.resolve("levee.convert")).doesNotExist();
    assertUsable(store, from);
  }

  @ParameterizedTest
  @EnumSource
  void aKilledStoreKeepsTheCommitsThatOnlyItsLogHas(IndexType from) throws IOException {
    Path killed;
    try (Engine engine = fill(from)) {
      assertThat(TestStore.has(engine, 600)).isTrue();
      killed = StoreFiles.write(StoreFiles.snapshot(store), temporary.resolve("killed"));
    }
    convert(killed, other(from));

    assertUsable(killed, other(from));
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void whileTheFilesOfBothIndexesArePresentCurrentDecides(IndexType from) throws IOException {
    fill(from).close();
    Map<String, ByteBuffer> before = StoreFiles.read(store);
    convert(store, other(from));
    Map<String, ByteBuffer> both = new HashMap<>(before);
    both.putAll(StoreFiles.read(store));
    both.remove("levee.closed");

    assertUsable(StoreFiles.write(both, temporary.resolve("switched")), other(from));
    both.put("CURRENT", before.get("CURRENT"));
    assertUsable(StoreFiles.write(both, temporary.resolve("unswitched")), from);
    convert(StoreFiles.write(both, temporary.resolve("repeated")), other(from));
    assertUsable(temporary.resolve("repeated"), other(from));
  }

  @Test
  void theSameIndexChangesNoFile() throws IOException {
    fill(ROCKSDB).close();
    Map<String, ByteBuffer> before = StoreFiles.read(store);

    assertThat(convert(store, ROCKSDB).from()).isEqualTo(ROCKSDB);
    assertThat(StoreFiles.read(store)).isEqualTo(before);
  }

  @ParameterizedTest
  @EnumSource
  void aDamagedTableIsRefusedAndNothingChanges(IndexType from) throws IOException {
    fill(from).close();
    Path table = NumberedFiles.in(store, NumberedFiles.TABLE).values().iterator().next();
    StoreFiles.flip(table, Files.size(table) / 2);
    Map<String, ByteBuffer> before = StoreFiles.read(store);

    assertRefused(Code.CORRUPT, table.toString(), () -> convert(store, other(from)));
    assertThat(StoreFiles.read(store)).isEqualTo(before);
    assertThat(store.resolve("levee.convert")).doesNotExist();
  }

  @Test
  void anInterruptLeavesTheOldIndex() throws IOException {
    fill(LEVELDB).close();
    Map<String, ByteBuffer> before = StoreFiles.read(store);
    ProgressListener interrupt = (phase, done, total) -> Thread.currentThread().interrupt();

    try {
      assertRefused(
          Code.DIRECTORY,
          "interrupted",
          () -> IndexConversion.run(store, ROCKSDB, OPTIONS, interrupt));
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(StoreFiles.read(store)).isEqualTo(before);
    assertThat(store.resolve("levee.convert")).doesNotExist();
  }

  @Test
  void aMissingStoreAndAnOpenOneAreRefused() {
    assertRefused(Code.DIRECTORY, "no Levee store", () -> convert(store, ROCKSDB));
    assertThat(store).doesNotExist();
    try (Engine engine = fill(LEVELDB)) {
      assertRefused(Code.LOCKED, "already open", () -> convert(store, ROCKSDB));
      TestStore.put(engine, 601, 601);
    }
  }

  /** {@code -Dlevee.convert.kills=200} makes a campaign of it. */
  @Test
  @Tag("slow")
  void aKillAtAnyPointLosesNothing() throws Exception {
    fill(LEVELDB).close();
    SplittableRandom random = new SplittableRandom(28);
    for (int kill = Integer.getInteger("levee.convert.kills", 3); kill > 0; kill--) {
      try (ForkedJvm converter = ForkedJvm.start(Converter.class, store.toString())) {
        converter.awaitLine(random.nextBoolean() ? "verified rocksdb" : "verified leveldb");
        LockSupport.parkNanos(random.nextLong(1L << random.nextInt(20, 27)));
        converter.kill();
      }
      assertThat(TestStore.numbers(store)).isEqualTo(KEPT);
      assertThat(store.resolve("levee.convert")).doesNotExist();
    }
  }

  /** Converts a store back and forth until it is killed. */
  static final class Converter {
    private Converter() {}

    public static void main(String[] args) {
      for (IndexType target = ROCKSDB; ; target = other(target)) {
        String line = "verified " + target.id();
        IndexConversion.run(
            Path.of(args[0]),
            target,
            OPTIONS,
            (phase, done, total) -> System.out.println(phase.startsWith("Verif") ? line : phase));
      }
    }
  }
}
