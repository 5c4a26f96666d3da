package io.levee.leveldb.engine;

import static io.levee.leveldb.engine.salvage.SalvageSample.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.IndexType;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.IndexAssumptions;
import io.levee.leveldb.engine.log.KeptFiles;
import io.levee.leveldb.engine.salvage.Salvage;
import io.levee.leveldb.engine.salvage.SalvageSample;
import io.levee.leveldb.engine.salvage.SalvageSample.TestSeal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An opening neither cuts off nor deletes what a repair could use, and blames the right file. */
class KeptEvidenceTest {
  private static final EngineOptions TOLERANT = TestStore.options().withToleratesDamage(true);
  private static final EngineOptions ROCKSDB =
      TestStore.options()
          .withIndex(IndexType.ROCKSDB)
          .withNativeDirectory(IndexAssumptions.LIBRARIES);
  private static final String FIRST_SEGMENT = "segment-0000000001";

  @TempDir Path work;

  @Test
  void anIndexLogThatLostTheMoveOfValuesIsRefusedEvenIfDamageIsTolerated() throws IOException {
    SalvageSample sample = killedAfterAMove();
    String log = sample.names("\\d+\\.log").getLast();
    Map<String, ByteBuffer> torn = sample.flipped(log, sample.usedBytes(log) - 2, 1);
    Map<String, ByteBuffer> emptied = sample.zeroed(log, 0, Integer.MAX_VALUE);

    for (Map<String, ByteBuffer> files : List.of(torn, emptied, sample.without(log))) {
      Path store = StoreFiles.write(files, work.resolve("copy"));
      TestStore.assertRefused(Code.CORRUPT, log, () -> TestStore.open(store, TOLERANT));
      assertThat(StoreFiles.read(store)).containsAllEntriesOf(files);
      assertThat(Salvage.isIndexDamaged(store, TestSeal::isIntact)).isTrue();
      assertThat(sample.salvage(store, work).lost()).isEmpty();
    }
  }

  @Test
  void theTableOfAnInterruptedFlushStandsInForAnEmptiedLog() throws IOException {
    SalvageSample sample = killedAfterAMove();
    Path flushed = StoreFiles.write(sample.files(), work.resolve("flushed"));
    TestStore.open(flushed).engine().close();
    Map<String, ByteBuffer> files =
        sample.zeroed(sample.names("\\d+\\.log").getLast(), 0, Integer.MAX_VALUE);
    files.keySet().removeIf(name -> name.startsWith("levee.spare."));
    StoreFiles.read(flushed)
        .forEach((name, bytes) -> {
          if (name.endsWith(".sst")) {
            files.putIfAbsent(name, bytes);
          }
        });

    Path store = StoreFiles.write(files, work.resolve("copy"));
    TestStore.assertRefused(Code.CORRUPT, ".log", () -> TestStore.open(store, TOLERANT));
    assertThat(sample.salvage(store, work).lost()).isEmpty();
  }

  @Test
  void aManifestThatLostItsEndIsBlamedAndNotBelieved() throws IOException {
    SalvageSample sample =
        sample(
            false,
            store -> {
              for (int n = 0; n < 400; n++) {
                store.put(key("q", n), 100);
                store.delete(key("q", n - 50));
                store.commit();
                if (n % 100 == 99) {
                  store.compact();
                }
              }
            });
    String manifest = sample.names("MANIFEST.*").getLast();
    Map<String, ByteBuffer> files =
        sample.zeroed(manifest, sample.usedBytes(manifest) / 2, 1 << 20);

    Path store = StoreFiles.write(files, work.resolve("copy"));
    TestStore.assertRefused(Code.CORRUPT, manifest, () -> TestStore.open(store, TOLERANT));
    SalvageSample.Outcome outcome = sample.salvage(store, work);
    assertThat(outcome.isExact()).as("%s", outcome).isTrue();
    assertThat(outcome.findings().uncertainRanges()).isEmpty();
    assertThat(outcome.findings().damage()).singleElement().asString().startsWith(manifest);
  }

  @Test
  void theCommitLogIsKeptIfATableIsDamaged() throws IOException {
    SalvageSample sample =
        closedSample(store -> {
          IntStream.range(0, 20).forEach(n -> store.put(key("large", n), 1000));
          IntStream.range(0, 100).forEach(n -> store.put(key("small", n), 60));
          store.commit();
          store.compact();
        });
    String table = sample.names(".*\\.sst").getLast();
    Path store = StoreFiles.write(sample.zeroed(table, 6000, 500), work.resolve("copy"));

    OpenedEngine opened = TestStore.open(store);
    opened.engine().close();
    Files.delete(store.resolve(FIRST_SEGMENT)); // as if it had been freed

    assertThat(opened.report().damage()).singleElement().asString().contains(table, "levee.kept");
    assertThat(sample.salvage(store, work).lost()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"000001.sst", "levee.retained/000001.sst"})
  void anObsoleteTableIsKeptIfItsSuccessorIsDamaged(String obsolete) throws IOException {
    SalvageSample sample =
        closedSample(store -> {
          IntStream.range(0, 200).forEach(n -> store.put(key("small", n), 60));
          store.commit();
          store.compact();
        });
    String table = sample.names(".*\\.sst").getLast();
    Map<String, ByteBuffer> files = sample.zeroed(table, 6000, 500);
    assertThat(sample.salvage(files, work).lost()).isNotEmpty();
    Path store = StoreFiles.write(files, work.resolve("copy"));
    Files.createDirectories(store.resolve(obsolete).getParent());
    Files.write(store.resolve(obsolete), sample.files().get(table).array());
    assertThat(sample.salvage(store, work).lost()).isEmpty();

    TestStore.open(store).engine().close();

    assertThat(store.resolve(obsolete)).doesNotExist();
    assertThat(sample.salvage(store, work).lost()).isEmpty();
  }

  @Test
  void unsyncedCommitsThatRecoveryDropsAreKept() throws IOException {
    Map<String, ByteBuffer> files;
    try (Engine engine = TestStore.open(work.resolve("store")).engine()) {
      TestStore.put(engine, 1, 1);
      files = StoreFiles.snapshot(work.resolve("store"));
      TestStore.fill(engine, 2, 10);
      files.put(FIRST_SEGMENT, StoreFiles.snapshot(work.resolve("store")).get(FIRST_SEGMENT));
    }
    Path store = StoreFiles.write(files, work.resolve("copy"));
    StoreFiles.flip(store.resolve(FIRST_SEGMENT), 2 * TestStore.VALUE_BYTES);
    byte[] original = Files.readAllBytes(store.resolve(FIRST_SEGMENT));

    OpenReport report = TestStore.assertHolds(store, List.of(1));

    assertThat(report.damage()).singleElement().asString().contains("levee.kept");
    assertThat(store.resolve("levee.kept/dropped-" + FIRST_SEGMENT)).hasBinaryContent(original);
  }

  /** RocksDB's last level has no sequence numbers, so any older table seems to be newer. */
  @Test
  void aKeptTableDoesNotStandInForLostIndexWrites() throws IOException {
    Path live = work.resolve("store");
    Path kept = Files.createDirectory(work.resolve("kept"));
    EngineOptions options = ROCKSDB.withWriteBufferBytes(4 << 20);
    SalvageSample sample =
        SalvageSample.of(
            live,
            options,
            true,
            store -> {
              IntStream.range(0, 100).forEach(n -> store.put(key("q", n), 60));
              store.commit();
              store.checkpoint();
              store.reopen(() -> copyTablesAndOpen(live, kept, options));
              IntStream.range(0, 90).forEach(n -> store.delete(key("q", n)));
              store.commit();
              store.compact();
              store.put("last", 60);
              store.commit();
            });
    String log = sample.names("\\d+\\.log").getLast();
    Path store = StoreFiles.write(sample.zeroed(log, 0, 30), work.resolve("copy"));
    Files.move(kept, store.resolve("levee.kept"));

    assertThat(sample.salvage(store, work).back()).isEmpty();
  }

  private static SteppedEngine copyTablesAndOpen(Path store, Path to, EngineOptions options) {
    try {
      for (Path table : NumberedFiles.in(store, NumberedFiles.TABLE).values()) {
        Files.copy(table, to.resolve(table.getFileName()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return SteppedEngine.open(store, options);
  }

  @Test
  void laterOpeningsKeepNothingMoreForTheSameDamage() throws IOException {
    SalvageSample sample =
        closedSample(store -> {
          IntStream.range(0, 300).forEach(n -> store.put(key("zsmall", n), 60));
          store.commit();
          store.compact();
        });
    String table = sample.names(".*\\.sst").getLast();
    Path store = StoreFiles.write(sample.zeroed(table, 9000, 100), work.resolve("copy"));
    TestStore.use(store, TOLERANT, engine -> TestStore.fill(engine, 1, 200));
    String[] kept = store.resolve("levee.kept").toFile().list();

    OpenedEngine opened = TestStore.open(store, TOLERANT);
    opened.engine().close();

    assertThat(opened.report().damage()).singleElement().asString().contains(table);
    assertThat(store.resolve("levee.kept").toFile().list()).containsExactlyInAnyOrder(kept);
  }

  @Test
  void withoutHardLinksNothingIsCopiedUnlessAllFits() throws IOException {
    try (FileSystem noLinks =
        FileSystems.newFileSystem(work.resolve("store.zip"), Map.of("create", "true"))) {
      Path store = Files.createDirectory(noLinks.getPath("/store"));
      KeptFiles kept =
          new KeptFiles(
              store,
              bytes -> {
                throw new EngineException(Code.DISK_FULL, bytes + " bytes");
              });
      kept.add(Files.write(store.resolve("000001.sst"), new byte[100]));
      kept.add(Files.write(store.resolve("000002.sst"), new byte[200]));

      assertThatThrownBy(kept::keep).hasMessageContaining("300 bytes");
      assertThat(store.resolve("levee.kept")).isEmptyDirectory();
    }
  }

  /** After an opening, RocksDB's manifest has only a lower bound for the number of its log. */
  @Test
  void aReopenedRocksDbIndexLacksNoLogAfterAKill() throws IOException {
    Path live = work.resolve("store");
    SalvageSample sample =
        SalvageSample.of(
            live,
            ROCKSDB,
            false,
            store -> {
              for (int n = 0; n < 200; n++) {
                store.put(key("q", n), 500);
                store.commit();
              }
              store.compact();
              store.reopen(() -> SteppedEngine.open(live, ROCKSDB));
            });
    Path store = StoreFiles.write(sample.files(), work.resolve("copy"));
    assertThat(Salvage.isIndexDamaged(store, TestSeal::isIntact)).isFalse();

    Files.delete(store.resolve(FIRST_SEGMENT));
    OpenedEngine opened = TestStore.open(store, ROCKSDB.withToleratesDamage(true));
    opened.engine().close();

    assertThat(opened.report().damage()).singleElement().asString().contains(FIRST_SEGMENT);
  }

  private SalvageSample killedAfterAMove() throws IOException {
    return SalvageSample.of(
        work.resolve("store"),
        TestStore.options().withWriteBufferBytes(1 << 20),
        false,
        store -> {
          IntStream.range(0, 200).forEach(n -> store.put(key("q", n), 400));
          store.commit();
          store.checkpoint();
          IntStream.range(20, 200).forEach(n -> store.delete(key("q", n)));
          store.commit();
          store.reclaimSpace();
          Path first = work.resolve("store").resolve(FIRST_SEGMENT);
          assertThat(first).doesNotExist();
        });
  }

  private SalvageSample closedSample(Consumer<SalvageSample> workload) throws IOException {
    return sample(true, workload);
  }

  private SalvageSample sample(boolean closed, Consumer<SalvageSample> workload)
      throws IOException {
    return SalvageSample.of(work.resolve("store"), TestStore.options(), closed, workload);
  }
}
