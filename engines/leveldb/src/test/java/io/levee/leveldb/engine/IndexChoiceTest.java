package io.levee.leveldb.engine;

import static io.levee.engine.IndexType.LEVELDB;
import static io.levee.engine.IndexType.ROCKSDB;
import static io.levee.leveldb.engine.TestStore.range;
import static io.levee.leveldb.engine.index.IndexAssumptions.levelDb;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.IndexType;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.engine.index.IndexAssumptions;
import io.levee.store.ProgressListener;
import io.levee.testkit.ForkedJvm;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Which index a store gets, and what happens where a library is missing. */
final class IndexChoiceTest {

  @TempDir private Path temporary;

  private Path create(String name, IndexType type) {
    Path store = temporary.resolve(name);
    EngineOptions options =
        TestStore.options().withIndex(type).withNativeDirectory(IndexAssumptions.LIBRARIES);
    try (Engine engine = LevelDbEngine.open(store, options).engine()) {
      TestStore.fill(engine, 1, 10);
    }
    return store;
  }

  @Test
  void anExistingStoreKeepsItsIndex() {
    Path store = create("store", ROCKSDB);
    try (Engine engine =
        LevelDbEngine.open(store, TestStore.options().withIndex(LEVELDB)).engine()) {
      assertThat(TestStore.numbers(engine)).isEqualTo(range(1, 10));
    }
    assertThat(StoreDirectory.recordedIndex(store)).isEqualTo(ROCKSDB);
  }

  @Test
  void aLostMarkerIsRestoredFromTheManifest() throws IOException {
    Path store = create("store", ROCKSDB);
    Files.delete(store.resolve("FORMAT-2-ROCKSDB"));

    assertThat(TestStore.numbers(store)).isEqualTo(range(1, 10));
    assertThat(StoreDirectory.recordedIndex(store)).isEqualTo(ROCKSDB);
  }

  @Test
  void anInterruptedCreationIsRepeatedWithTheOtherIndex() throws IOException {
    Path store = Files.createDirectory(temporary.resolve("store"));
    for (String name : List.of("levee.creating", "FORMAT-2-ROCKSDB", "OPTIONS-000007")) {
      Files.createFile(store.resolve(name));
    }
    create("store", levelDb());

    assertThat(store).isDirectoryNotContaining("glob:**{ROCKSDB,OPTIONS-*}");
  }

  @Test
  @Tag("slow")
  @EnabledOnOs(OS.LINUX)
  void withoutLevelDbANewStoreUsesRocksDbAndAnOldOneIsConverted() throws Exception {
    Path old = create("old", levelDb()).toRealPath();
    Map<String, ByteBuffer> before = StoreFiles.read(old);
    Path fresh = temporary.resolve("fresh");
    Path tmp = Files.createDirectory(temporary.resolve("tmp"));
    // LevelDB's loader takes arm64 for ARM, and RocksDB's takes it for x86_64.
    List<String> arm = List.of("-Dos.arch=arm64");

    try (ForkedJvm jvm =
        start(
            arm, tmp, "open", fresh, "open", old, "read", old, "wait", old, "rocksdb", old, "open",
            old, "wait", old)) {
      assertThat(jvm.awaitLine("open: ")).isEqualTo("ROCKSDB []");
      assertThat(jvm.awaitLine("open: "))
          .startsWith("NATIVE_LIBRARY: the store in " + old + " has a LevelDB index")
          .endsWith("run: levee convert " + old + " --to rocksdb");
      assertThat(jvm.awaitLine("read: ")).isEqualTo("LEVELDB " + range(1, 10));
      assertThat(StoreFiles.read(old)).isEqualTo(before);
      jvm.sendLine("go on");
      assertThat(jvm.awaitLine("open: ")).isEqualTo("ROCKSDB " + range(1, 10));
      jvm.kill();
    }
    assertThat(tmp).isEmptyDirectory();
    assertThat(fresh.resolve("levee.native")).isDirectoryContaining("glob:**/librocksdb*.so");
  }

  @Test
  @Tag("slow")
  void withoutTheModuleARocksDbStoreIsReadAndConvertedButNotOpened() throws Exception {
    levelDb();
    Path store = create("store", ROCKSDB).toRealPath();
    Path fresh = temporary.resolve("fresh");

    try (ForkedJvm jvm =
        start(
            options(classPathWithout("rocksdb")),
            temporary,
            "open",
            store,
            "read",
            store,
            "leveldb",
            store,
            "open",
            store,
            "open",
            fresh)) {
      assertThat(jvm.awaitLine("open: "))
          .startsWith("NATIVE_LIBRARY: the store in " + store + " has a RocksDB index")
          .contains("add io.levee:levee-store-rocksdb", "--to leveldb");
      assertThat(jvm.awaitLine("read: ")).isEqualTo("ROCKSDB " + range(1, 10));
      assertThat(jvm.awaitLine("open: ")).isEqualTo("LEVELDB " + range(1, 10));
      assertThat(jvm.awaitLine("open: ")).isEqualTo("LEVELDB []");
    }
  }

  @Test
  @Tag("slow")
  @EnabledOnOs(OS.LINUX)
  void withNeitherLibraryBothReasonsAreGivenAndNoStoreIsCreated() throws Exception {
    Path store = temporary.resolve("store");
    List<String> classPath = new ArrayList<>(List.of(foreignLevelDb()));
    classPath.addAll(classPathWithout("rocksdbjni"));

    try (ForkedJvm jvm = start(options(classPath), temporary, "open", store)) {
      assertThat(jvm.awaitLine("open: "))
          .contains(
              "LevelDB: the native library in",
              "cannot be loaded on",
              "add org.rocksdb:rocksdbjni");
    }
    assertThat(StoreFiles.read(store)).isEmpty();
  }

  /** A class path entry that hides LevelDB's library behind one for an unknown processor. */
  private String foreignLevelDb() throws IOException {
    byte[] header = ByteBuffer.allocate(64).putInt(0x7F454C46).array();
    Path root = temporary.resolve("foreign");
    Path place = Files.createDirectories(root.resolve("META-INF/native/linux64"));
    Files.write(place.resolve("libleveldbjni.so"), header);
    return root.toString();
  }

  private static List<String> classPathWithout(String name) {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !entry.matches(".*[/\\\\](store-)?" + name + ".*"))
        .toList();
  }

  private static List<String> options(List<String> classPath) {
    return List.of("-cp", String.join(File.pathSeparator, classPath));
  }

  private static ForkedJvm start(List<String> options, Path tmp, Object... steps)
      throws IOException {
    return ForkedJvm.start(
        Stream.concat(options.stream(), Stream.of("-Dlevee.index=", "-Djava.io.tmpdir=" + tmp))
            .toList(),
        Steps.class,
        Stream.of(steps).map(Object::toString).toArray(String[]::new));
  }

  /** Runs pairs of a step and a store, and prints the result of each. */
  static final class Steps {
    private Steps() {}

    public static void main(String[] args) throws IOException {
      for (int i = 0; i < args.length; i += 2) {
        try {
          System.out.println(args[i] + ": " + run(args[i], Path.of(args[i + 1])));
        } catch (EngineException e) {
          System.out.println(args[i] + ": " + e.getMessage());
        }
      }
    }

    private static Object run(String step, Path store) throws IOException {
      EngineOptions options = TestStore.options();
      return switch (step) {
        case "open" -> contents(LevelDbEngine.open(store, options), store);
        case "read" -> contents(LevelDbEngine.openReadOnly(store, options), store);
        case "wait" -> System.in.read(new byte[64]);
        default ->
            IndexConversion.run(store, IndexType.parse(step), options, ProgressListener.NONE);
      };
    }

    private static String contents(OpenedEngine opened, Path store) {
      try (Engine engine = opened.engine()) {
        return StoreDirectory.recordedIndex(store).name() + " " + TestStore.numbers(engine);
      }
    }
  }
}
