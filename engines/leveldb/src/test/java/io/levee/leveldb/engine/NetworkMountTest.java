package io.levee.leveldb.engine;

import static io.levee.leveldb.engine.TestStore.assertRefused;
import static io.levee.leveldb.engine.TestStore.range;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.IndexType;
import io.levee.engine.WritePipeline.PendingWrite;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.Mount;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.engine.index.CrashPoints;
import io.levee.leveldb.engine.index.IndexAssumptions;
import io.levee.leveldb.engine.index.NativeIndex;
import io.levee.leveldb.engine.index.jni.IndexLibraries;
import io.levee.store.ProgressListener;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The layout and the fence of a store on a network mount, tried on a local disk. {@code
 * scripts/campaign shared-storage} runs them on NFS and SMB.
 */
final class NetworkMountTest {

  private static final List<Integer> WRITTEN = range(1, 150);

  @TempDir private Path temporary;
  private Path store;
  private IndexType index = IndexType.ROCKSDB;

  @BeforeEach
  void onANetworkMount() {
    System.setProperty(Mount.NETWORK_PROPERTY, "true");
    store = temporary.resolve("store");
  }

  @AfterEach
  void onALocalDisk() {
    System.clearProperty(Mount.NETWORK_PROPERTY);
  }

  private EngineOptions options() {
    return TestStore.options().withIndex(index).withNativeDirectory(IndexAssumptions.LIBRARIES);
  }

  private Engine open(Path directory) {
    return TestStore.open(directory, options()).engine();
  }

  private List<Integer> opened(Path directory) {
    try (Engine engine = open(directory)) {
      return TestStore.numbers(engine);
    }
  }

  private List<Integer> read(Path directory) {
    try (Engine engine = LevelDbEngine.openReadOnly(directory, options()).engine()) {
      return TestStore.numbers(engine);
    }
  }

  private static void fill(Engine engine) {
    TestStore.fill(engine, 1, 100);
    TestStore.checkpoint(engine);
    TestStore.fill(engine, 101, 149);
    TestStore.put(engine, 150, 150);
  }

  /** A store with tables, several segments and unindexed commits in {@code owner-1}. */
  private Path killed() throws IOException {
    return killed(NetworkMountTest::fill);
  }

  private Path killed(Consumer<Engine> work) throws IOException {
    Path killed = temporary.resolve("killed");
    try (Engine engine = open(store)) {
      work.accept(engine);
      Map<String, ByteBuffer> files = StoreFiles.snapshot(store.resolve("owner-1"));
      StoreFiles.write(StoreFiles.read(store), killed);
      StoreFiles.write(files, killed.resolve("owner-1"));
      copy(store.resolve("levee.epoch.1"), killed.resolve("levee.epoch.1"));
    }
    return killed;
  }

  private static Path copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
    return to;
  }

  private static List<String> names(Path directory) throws IOException {
    return DurableFiles.list(directory).stream().map(f -> f.getFileName().toString()).toList();
  }

  @ParameterizedTest
  @EnumSource
  void theFilesAreInTheOwnersDirectoryUntilTheStoreIsClosed(IndexType type) throws IOException {
    index = IndexAssumptions.available(type);
    try (Engine engine = open(store)) {
      fill(engine);
      assertThat(names(store))
          .allMatch(name -> name.matches("FORMAT.*|levee.(lock|epoch.1)|owner-1"));
      assertThat(names(store.resolve("owner-1"))).contains("CURRENT", "levee.tail");
      assertThat(engine.diskBytes()).isGreaterThan(150 * TestStore.VALUE_BYTES);
      assertThat(StoreDirectory.holdsStore(store)).isTrue();
      assertThat(StoreDirectory.hasIndex(store)).isTrue();
      assertRefused(Code.DIRECTORY, "is part of a store", () -> open(store.resolve("owner-1")));
    }
    assertThat(names(store)).contains("CURRENT", "levee.closed").doesNotContain("owner-1");
    assertThat(opened(store)).isEqualTo(WRITTEN);
    onALocalDisk();
    assertThat(opened(store)).isEqualTo(WRITTEN);
  }

  /** The first step of a takeover leaves the paths valid, as a client's cache does for longer. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @EnabledOnOs(OS.LINUX)
  void noSyncedWriteIsConfirmedOnceTheServerHasANewEpoch(boolean pipelined) throws IOException {
    try (Engine engine = open(store)) {
      fill(engine);
      Batch batch = new Batch();
      batch.put(EngineProcess.key(151), TestStore.value(151));
      Runnable confirm = () -> engine.write(batch, Durability.SYNC);
      if (pipelined) {
        PendingWrite pending = engine.pipeline().orElseThrow().begin(batch, Durability.SYNC);
        confirm = pending::confirm;
      }
      Files.move(store.resolve("levee.epoch.1"), store.resolve("levee.epoch.2"));

      assertRefused(Code.TAKEN_OVER, "another process has opened", confirm);
    }
    assertThat(names(store)).as("the former owner moves nothing").doesNotContain("CURRENT");
    assertThat(opened(store)).containsAll(WRITTEN);
  }

  /** An open directory is a handle like the one in an NFS request that is sent again. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void aHandleOfTheFormerDirectoryReachesNoFile() throws IOException {
    Path killed = killed();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(killed.resolve("owner-1"));
        Engine engine = open(killed)) {
      SecureDirectoryStream<Path> handle = (SecureDirectoryStream<Path>) stream;
      for (String name : names(killed.resolve("owner-2"))) {
        Path file = Path.of(name);
        assertThatThrownBy(() -> handle.deleteFile(file)).isInstanceOf(NoSuchFileException.class);
        assertThatThrownBy(() -> handle.newByteChannel(file, Set.of(CREATE, WRITE)))
            .isInstanceOf(NoSuchFileException.class);
      }
      assertThat(TestStore.numbers(engine)).isEqualTo(WRITTEN);
    }
  }

  @Test
  void aKilledStoreIsReadWithoutAChangeAndConverted() throws IOException {
    Path killed = killed();
    List<String> before = names(killed.resolve("owner-1"));
    assertThat(read(killed)).isEqualTo(WRITTEN);
    assertThat(names(killed.resolve("owner-1"))).isEqualTo(before);

    index = IndexAssumptions.levelDb();
    IndexConversion.run(killed, index, options(), ProgressListener.NONE);
    assertThat(names(killed)).contains("CURRENT").noneMatch(name -> name.startsWith("owner-"));
    assertThat(StoreDirectory.recordedIndex(killed)).isEqualTo(index);
    assertThat(opened(killed)).isEqualTo(WRITTEN);
  }

  @Test
  @Tag("slow")
  void aKillAtEachStepOfATakeoverAndOfACloseLosesNothing() throws IOException {
    Path killed = killed();
    List<Path> points = new ArrayList<>();
    Path observed =
        CrashPoints.observed(
            killed, () -> points.add(copy(killed, temporary.resolve("point-" + points.size()))));
    Epoch.raise(observed, true).release();

    assertThat(points).hasSizeGreaterThan(20);
    for (Path point : points) {
      assertThat(read(copy(point, Path.of(point + "-read")))).as("%s", point).isEqualTo(WRITTEN);
      assertThat(opened(point)).as("%s", point).isEqualTo(WRITTEN);
      assertThat(names(point)).noneMatch(name -> name.startsWith("owner-"));
    }
  }

  @Test
  @Tag("slow")
  void anOwnerThatIsPausedAtEachStepOfATakeoverOrACloseTakesNoFileFromItsSuccessor()
      throws IOException {
    Path killed = killed();
    for (int step = 1; ; step++) {
      Path point = copy(killed, temporary.resolve("step-" + step));
      AtomicInteger left = new AtomicInteger(step);
      AtomicReference<Engine> successor = new AtomicReference<>();
      Path observed =
          CrashPoints.observed(
              point,
              () -> {
                if (left.decrementAndGet() == 0) {
                  successor.set(open(point));
                }
              });
      Throwable failure = catchThrowable(() -> Epoch.raise(observed, true).release());
      if (successor.get() == null) {
        assertThat(failure).isNull();
        assertThat(step).isGreaterThan(20);
        return;
      }
      assertThat(failure)
          .satisfiesAnyOf(
              none -> assertThat(none).isNull(),
              refusal -> assertThat(refusal).hasMessageMatching("(LOCKED|TAKEN_OVER): .*"));
      try (Engine engine = successor.get()) {
        TestStore.put(engine, 151, 160);
        TestStore.checkpoint(engine);
        assertThat(TestStore.numbers(engine)).as("step %d", step).isEqualTo(range(1, 160));
      }
      assertThat(opened(point)).as("step %d", step).isEqualTo(range(1, 160));
    }
  }

  /** The former owner was paused just before it opened its index, and sees a part of the files. */
  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void anIndexThatIsOpenedAtEachStepOfTheMoveLosesNothing(IndexType type) throws IOException {
    index = IndexAssumptions.available(type);
    Path killed =
        killed(engine -> { // frees the first segment, so that only the index's log has some keys
          TestStore.fill(engine, 1, 150);
          TestStore.delete(engine, 150, number -> true);
          TestStore.fill(engine, 1, 150);
          engine.service(Maintenance.class).orElseThrow().reclaimNow();
        });
    for (int step = 1; ; step++) {
      Path point = copy(killed, temporary.resolve("step-" + step));
      Epoch former = Epoch.raise(point, true);
      AtomicInteger left = new AtomicInteger(step);
      Epoch.raise(
          CrashPoints.observed(
              point,
              () -> {
                if (left.decrementAndGet() == 0) {
                  openIndex(former);
                }
              }),
          true);
      assertThat(opened(point)).as("step %d", step).isEqualTo(WRITTEN);
      if (left.get() > 0) {
        assertThat(step).isGreaterThan(10);
        return;
      }
    }
  }

  private void openIndex(Epoch epoch) throws IOException {
    try {
      NativeIndex.open(index, epoch.files(), epoch, options().indexSettings(store), false).close();
    } catch (EngineException e) {
      assertThat(e.code()).as(e.getMessage()).isEqualTo(Code.TAKEN_OVER);
    }
  }

  @Test
  void aSecondLinkOfAMovedFileDoesNotHoldUpTheMove() throws IOException {
    Path killed = killed();
    Path moved = Files.createDirectory(killed.resolve("owner-2"));
    Files.delete(killed.resolve("owner-1/levee.complete"));
    Files.createLink(moved.resolve("CURRENT"), killed.resolve("owner-1/CURRENT"));

    assertThat(opened(killed)).isEqualTo(WRITTEN);
  }

  @Test
  void aFileThatTheFormerOwnerCreatesDuringTheMoveIsMovedToo() throws IOException {
    Path killed = killed();
    Path former = killed.resolve("owner-1");
    AtomicInteger created = new AtomicInteger();
    Path observed =
        CrashPoints.observed(
            killed,
            () -> {
              if (Files.exists(former) && names(former).isEmpty() && created.get() < 5) {
                Files.createFile(former.resolve("00090" + created.incrementAndGet() + ".sst"));
              }
            });

    Epoch epoch = Epoch.raise(observed, true);

    assertThat(former).doesNotExist();
    assertThat(names(epoch.files())).contains("000901.sst", "000905.sst");
  }

  @Test
  void filesThatWereDeletedWhileOpenBlockNeitherATakeoverNorADeletion() throws IOException {
    Path killed = killed();
    Files.createFile(killed.resolve("owner-1/.nfs000000000001"));
    Path retained = Files.createDirectory(killed.resolve("owner-1/levee.retained"));
    Files.createFile(retained.resolve(".nfs000000000002"));
    Path observed = CrashPoints.observed(killed, () -> {});

    Epoch epoch = Epoch.raise(observed, true);
    DurableFiles.deleteTree(epoch.files().resolve("levee.retained"));

    assertThat(killed.resolve("owner-1")).doesNotExist();
    assertThat(killed.resolve("owner-2/levee.retained")).doesNotExist();
    assertThat(opened(killed)).isEqualTo(WRITTEN);
    assertThat(names(killed)).as("once they are closed").noneMatch(name -> name.startsWith("."));
  }

  @Test
  void aCopyBesideTheOwnersFilesIsRefusedAndNothingIsOverwritten() throws IOException {
    Path killed = killed();
    Files.writeString(killed.resolve("CURRENT"), "of a restored copy");

    assertRefused(Code.DIRECTORY, "move owner-1 away", () -> open(killed));
    assertRefused(Code.DIRECTORY, "move owner-1 away", () -> read(killed));
    assertThat(killed.resolve("CURRENT")).hasContent("of a restored copy");
    assertThat(names(killed)).filteredOn(name -> name.startsWith("owner-")).hasSize(1);

    Files.delete(killed.resolve("CURRENT"));
    assertThat(opened(killed)).isEqualTo(WRITTEN);
  }

  @Test
  void aRefusalNamesTheDamagedFileWhereItIs() throws IOException {
    Path killed = killed();
    Path segment = StoreFiles.newestSegment(killed.resolve("owner-1"));
    StoreFiles.truncate(segment, 100);

    Path named = killed.resolve(segment.getFileName());
    assertRefused(Code.CORRUPT, named + " is damaged", () -> open(killed));
    assertThat(named).hasSize(100);
  }

  @Test
  void aNewStoreGetsRocksDbUnlessAnIndexIsSet() throws IOException {
    String configured = System.getProperty(IndexLibraries.INDEX_PROPERTY, "");
    System.clearProperty(IndexLibraries.INDEX_PROPERTY);
    try {
      assertThat(IndexLibraries.choose(Optional.empty(), store, IndexAssumptions.LIBRARIES))
          .isEqualTo(IndexType.ROCKSDB);
      Optional<IndexType> set = Optional.of(IndexAssumptions.levelDb());
      assertThat(IndexLibraries.choose(set, store, IndexAssumptions.LIBRARIES))
          .isEqualTo(IndexType.LEVELDB);
    } finally {
      System.setProperty(IndexLibraries.INDEX_PROPERTY, configured);
    }
  }

  @ParameterizedTest
  @EnumSource
  void onlyALevelDbIndexIsAdvisedAgainst(IndexType type) {
    index = IndexAssumptions.available(type);
    open(store).close();
    PrintStream original = System.err;
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    System.setErr(new PrintStream(log, true, UTF_8));
    try {
      open(store).close();
    } finally {
      System.setErr(original);
    }
    assertThat(log.toString(UTF_8).lines())
        .filteredOn(line -> line.endsWith("levee convert " + store + " --to rocksdb"))
        .hasSize(type == IndexType.LEVELDB ? 1 : 0);
  }

  @Test
  void aMistypedOverrideIsRefused() {
    System.setProperty(Mount.NETWORK_PROPERTY, "yes");
    assertThatThrownBy(() -> open(store))
        .isInstanceOf(EngineException.class)
        .hasMessageContaining("levee.network.mount is 'yes'; set it to true or false");
  }
}
