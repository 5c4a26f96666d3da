package io.levee.leveldb.engine;

import static io.levee.leveldb.engine.TestStore.assertRefused;
import static io.levee.leveldb.engine.TestStore.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.EngineException.Code;
import io.levee.testkit.ForkedJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReadOnlyEngineTest {

  @TempDir private Path temporary;

  private static Engine openReadOnly(Path store) {
    return LevelDbEngine.openReadOnly(store, TestStore.options()).engine();
  }

  private static Map<Path, FileTime> modificationTimes(Path store) throws IOException {
    Map<Path, FileTime> times = new TreeMap<>();
    try (Stream<Path> all = Files.walk(store)) {
      for (Path path : all.toList()) {
        times.put(path, Files.getLastModifiedTime(path, LinkOption.NOFOLLOW_LINKS));
      }
    }
    return times;
  }

  @Test
  void closedAndKilledStoresAreReadWithoutTouchingAnything() throws IOException {
    Path closed = temporary.resolve("closed");
    Path killed = temporary.resolve("killed");
    try (Engine engine = TestStore.open(closed).engine()) {
      TestStore.fill(engine, 1, 1_000);
      TestStore.delete(engine, 500, number -> true);
      StoreFiles.write(StoreFiles.snapshot(closed), killed);
    }

    for (Path store : new Path[] {closed, killed}) {
      Map<Path, FileTime> before = modificationTimes(store);
      try (Engine engine = openReadOnly(store)) {
        assertRefused(Code.READ_ONLY, "read-only", () -> TestStore.put(engine, 1, 1));
        assertRefused(Code.READ_ONLY, "read-only", () -> engine.compact(TestStore.ALL));
        assertThat(TestStore.numbers(engine)).isEqualTo(range(501, 1_000));
      }
      assertThat(modificationTimes(store)).isEqualTo(before);
    }
  }

  @Test
  @Tag("slow")
  void aReaderAndAWriterLockEachOtherOut() throws IOException {
    try (ForkedJvm writer = ForkedJvm.start(EngineProcess.class, temporary.toString())) {
      writer.awaitLine("wrote 1");
      assertRefused(Code.LOCKED, "process " + writer.pid(), () -> openReadOnly(temporary));
      writer.kill();
    }
    try (Engine reader = openReadOnly(temporary);
        ForkedJvm writer = ForkedJvm.start(EngineProcess.class, temporary.toString())) {
      assertThat(writer.awaitLine("refused ")).startsWith("LOCKED").contains("read-only");
      assertThat(TestStore.has(reader, 1)).isTrue();
    }
  }

  @Test
  void noStoreIsMade() {
    Path missing = temporary.resolve("missing");

    assertRefused(Code.DIRECTORY, "there is no Levee store", () -> openReadOnly(missing));
    assertThat(missing).doesNotExist();
  }
}
