package io.levee.leveldb.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.engine.index.IndexAssumptions;
import io.levee.leveldb.engine.session.OpenedSnapshot;
import io.levee.store.ProgressListener;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A store in a process whose system calls fail as they do on a file system without an ability. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class LimitedFileSystemTest {

  private static final String SOURCE = "limited-file-system.c";

  @TempDir private Path temporary;

  private String run(String index, String... lacks) throws IOException {
    IndexAssumptions.levelDb();
    Path source = temporary.resolve(SOURCE);
    try (InputStream in = getClass().getResourceAsStream(SOURCE)) {
      Files.copy(in, source);
    }
    String library = temporary.resolve("limited.so").toString();
    Launcher.of("cc", "-shared", "-fPIC", "-o", library, source.toString())
        .arguments(Stream.of(lacks).map(macro -> "-D" + macro).toList())
        .run();
    return Launcher.java(List.of("-XX:TieredStopAtLevel=1", "-Dlevee.index=" + index), User.class)
        .environment("LD_PRELOAD", library)
        .arguments(temporary.resolve("store").toString())
        .run();
  }

  @Test
  void aRunningStoreIsInspectedWithoutLinksAndPermissions() throws IOException {
    assertThat(run("", "NO_LINKS", "NO_PERMISSIONS")).contains("LEVELDB has [1, 2, 3]");
  }

  @Test
  void withoutSharedMapsANewStoreUsesRocksDb() throws IOException {
    assertThat(run("", "NO_SHARED_MAPS")).contains("ROCKSDB has [1, 2, 3]");
  }

  @Test
  void withoutSharedMapsLevelDbIsRefusedForThatReason() throws IOException {
    assertThat(run("leveldb", "NO_SHARED_MAPS"))
        .contains("refused DIRECTORY", "LevelDB needs shared memory maps", "RocksDB");
  }

  @Test
  void withoutADirectorySyncTheStoreIsRefusedForThatReason() throws IOException {
    assertThat(run("", "NO_DIRECTORY_SYNC"))
        .contains("refused DIRECTORY", "cannot fsync the directory " + temporary.resolve("store"));
  }

  /** Writes to a new store, and prints its index and what an inspection finds. */
  static final class User {
    private User() {}

    public static void main(String[] args) throws IOException {
      Path store = Path.of(args[0]);
      try (Engine engine = TestStore.openWithThreads(store)) {
        TestStore.put(engine, 1, 3);
        try (Engine copy =
            OpenedSnapshot.ofRunning(store, store.getParent(), false, ProgressListener.NONE)
                .engine()) {
          System.out.println(
              StoreDirectory.recordedIndex(store).name() + " has " + TestStore.numbers(copy));
        }
      } catch (EngineException e) {
        System.out.println("refused " + e.getMessage());
      }
    }
  }
}
