package io.levee.leveldb.engine.index.jni;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.engine.EngineException;
import io.levee.engine.IndexType;
import io.levee.engine.spi.Database;
import io.levee.engine.spi.DatabaseProvider;
import io.levee.engine.spi.DatabaseSettings;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.index.IndexAssumptions;
import io.levee.testkit.ForkedJvm;
import io.levee.testkit.process.Platform;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each case in a process of its own: a library is loaded once. */
@Tag("slow")
final class NativeLibraryTest {

  private static final Path SYSTEM_TEMPORARY =
      Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();

  @TempDir private Path temporary;
  private Path unpacked;

  @BeforeEach
  void nameDirectories() {
    unpacked = temporary.resolve("levee.native");
  }

  @Test
  void aMissingTemporaryDirectoryDoesNotMatter() throws IOException {
    try (ForkedJvm jvm = start("-Djava.io.tmpdir=/nonexistent")) {
      jvm.awaitLine("loaded");
    }
  }

  @Test
  void killedProcessesLeaveNoCopiesBehind() throws IOException {
    Path tmp = Files.createDirectory(temporary.resolve("tmp"));
    for (int kill = 0; kill < 3; kill++) {
      try (ForkedJvm jvm = start("-Djava.io.tmpdir=" + tmp)) {
        jvm.awaitLine("loaded");
        jvm.kill();
      }
    }

    assertThat(names(tmp)).isEmpty();
    assertThat(names(unpacked)).hasSize(1);
  }

  @Test
  void aDamagedCopyIsReplaced() throws IOException {
    Files.createDirectories(unpacked);
    Path copy = unpacked.resolve(System.mapLibraryName("leveldbjni"));
    Files.write(copy, new byte[1000]);
    try (ForkedJvm jvm = start()) {
      jvm.awaitLine("loaded");
    }

    assertThat(copy).isRegularFile();
    assertThat(Files.size(copy)).isGreaterThan(100_000);
    assertThat(names(unpacked)).hasSize(1);
  }

  @Test
  void aDirectoryThatTheUserNamesIsObeyed() throws IOException {
    try (ForkedJvm jvm = start()) {
      jvm.awaitLine("loaded");
    }
    Path own = temporary.resolve("own");
    Files.move(unpacked, own);
    try (ForkedJvm jvm = start("-Dlibrary.leveldbjni.path=" + own)) {
      jvm.awaitLine("loaded");
    }

    assertThat(unpacked).doesNotExist();
  }

  @Test
  void aMachineThatTheLibraryDoesNotServeIsToldWhichBuildsExist() throws IOException {
    try (ForkedJvm jvm = start("-Dos.arch=aarch64")) {
      assertThat(jvm.awaitLine("refused "))
          .startsWith("NATIVE_LIBRARY: no native library for")
          .contains("os.arch=aarch64")
          .contains("has builds for linux32, linux64, osx, windows32, windows64");
    }
  }

  @Test
  void onlyAbandonedCopiesAreDeleted() throws IOException {
    Files.createDirectories(unpacked);
    String name = System.mapLibraryName("leveldbjni");
    age(Files.createFile(unpacked.resolve(name + "1.new")));
    age(Files.createFile(unpacked.resolve("notes.new")));
    Files.createFile(unpacked.resolve(name + "2.new"));
    try (ForkedJvm jvm = start()) {
      jvm.awaitLine("loaded");
    }

    assertThat(names(unpacked)).containsExactlyInAnyOrder(name, name + "2.new", "notes.new");
  }

  private static void age(Path path) throws IOException {
    Files.setLastModifiedTime(path, FileTime.fromMillis(0));
  }

  @ParameterizedTest
  @EnumSource(IndexType.class)
  void anotherUsersStoreIsNotUsedAndNothingIsLeft(IndexType type) throws IOException {
    IndexAssumptions.available(type);
    Path tmp = Files.createDirectory(temporary.resolve("tmp"));
    age(Files.createDirectory(tmp.resolve("levee-native-1")));
    unpacked = giveAway(Files.createDirectory(temporary.resolve("store"))).resolve("levee.native");
    try (ForkedJvm jvm =
        ForkedJvm.start(
            List.of("-Djava.io.tmpdir=" + tmp), Loader.class, unpacked.toString(), type.id())) {
      jvm.awaitLine("loaded");
      jvm.kill();
    }

    assertThat(unpacked).doesNotExist();
    assertThat(names(tmp)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "a/store", "a/store/levee.lock", "a/store/levee.native", "link"})
  void anyPathThatAnotherUserControlsCounts(String foreign) throws IOException {
    Files.createDirectories(temporary.resolve("a/store/levee.native"));
    Files.createFile(temporary.resolve("a/store/levee.lock"));
    Path link = Files.createSymbolicLink(temporary.resolve("link"), temporary.resolve("a/store"));
    Path inStore = link.resolve("levee.native");
    assertThat(chosenFor(inStore)).isEqualTo(inStore);

    giveAway(temporary.resolve(foreign));

    assertThat(chosenFor(inStore)).doesNotExist().hasParentRaw(SYSTEM_TEMPORARY);
  }

  private static Path chosenFor(Path directory) throws IOException {
    List<Path> chosen = new ArrayList<>();
    NativeDirectory.load(
        new DatabaseProvider() {
          @Override
          public IndexType type() {
            return IndexType.ROCKSDB;
          }

          @Override
          public void loadLibrary(Path from) {
            chosen.add(from);
          }

          @Override
          public Database open(File files, DatabaseSettings settings, boolean create) {
            throw new UnsupportedOperationException();
          }
        },
        directory);
    return chosen.get(0);
  }

  @Test
  void anotherUsersStoreNeedsATemporaryDirectoryOrANamedOne() throws IOException {
    giveAway(Files.createDirectory(unpacked));
    String noTmp = "-Djava.io.tmpdir=/nonexistent";
    try (ForkedJvm jvm = start(noTmp)) {
      assertThat(jvm.awaitLine("refused "))
          .contains(unpacked + " belongs to another user", "/nonexistent", "-Dlevee.native.dir");
    }
    for (String property : List.of("levee.native.dir", NativeLibrary.PATH_PROPERTY)) {
      try (ForkedJvm jvm = start(noTmp, "-D" + property + "=" + unpacked)) {
        jvm.awaitLine("loaded");
      }
    }
  }

  private static Path giveAway(Path path) throws IOException {
    assumeTrue(Platform.isRoot(), "needs root");
    return Files.setAttribute(path, "unix:uid", 12_345, NOFOLLOW_LINKS);
  }

  private ForkedJvm start(String... jvmArgs) throws IOException {
    IndexAssumptions.levelDb();
    return ForkedJvm.start(List.of(jvmArgs), Loader.class, unpacked.toString(), "leveldb");
  }

  /** Loads the library and waits to be killed. */
  public static final class Loader {
    private Loader() {}

    public static void main(String[] args) throws IOException, InterruptedException {
      try {
        IndexLibraries.load(IndexType.parse(args[1]), Path.of(args[0]));
        System.out.println("loaded");
      } catch (EngineException e) {
        System.out.println("refused " + e.getMessage());
      }
      Thread.sleep(60_000);
    }
  }

  private static List<String> names(Path directory) throws IOException {
    return DurableFiles.list(directory).stream()
        .map(file -> file.getFileName().toString())
        .filter(name -> !name.startsWith("hsperfdata"))
        .toList();
  }
}
