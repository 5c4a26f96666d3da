package io.levee.leveldb.engine;

import static io.levee.leveldb.engine.TestStore.assertRefused;
import static io.levee.testkit.contract.StoreContractCase.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.index.EpochSymlink;
import io.levee.leveldb.engine.index.IndexFiles;
import io.levee.leveldb.engine.index.IndexFixture;
import io.levee.testkit.ForkedJvm;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two processes that both believe that the store is theirs. On a local disk a lock goes with its
 * process alone; so the tests delete the lock files, which leaves each process a lock on a file of
 * its own, as a network file system does that has forgotten the first one.
 */
final class EpochTest {

  private static final int RACES = 25;
  private static final KeyRange EVERYTHING =
      KeyRange.closedOpen(new byte[1], new byte[] {Byte.MAX_VALUE});

  @TempDir private Path store;

  private void loseTheLocks() throws IOException {
    Files.delete(store.resolve("levee.lock"));
    Files.delete(store.resolve("LOCK"));
  }

  private static void signal(String name, ForkedJvm process) throws Exception {
    Launcher.of("kill", "-" + name, String.valueOf(process.pid())).run();
  }

  private static int lastWritten(List<String> lines) {
    return lines.stream()
        .filter(line -> line.startsWith("wrote "))
        .mapToInt(line -> Integer.parseInt(line.substring(6)))
        .max()
        .orElse(-1);
  }

  private List<String> files() throws IOException {
    return DurableFiles.list(store).stream()
        .map(file -> file.getFileName() + " " + file.toFile().length())
        .filter(file -> !file.startsWith("LOG"))
        .sorted()
        .toList();
  }

  /**
   * All but the former owner's records of names, and the segment that it was paused in, where a
   * write may still end after the part that counts.
   */
  private List<String> filesOfTheNewOwner(Path pausedIn) throws IOException {
    return files().stream()
        .filter(file -> !file.matches("levee\\.(names|former)\\.\\d+ .*"))
        .filter(file -> !file.startsWith(pausedIn.getFileName() + " "))
        .toList();
  }

  @Test
  @Tag("slow")
  void anOwnerThatWasPausedWritesNothingMoreAndIsToldWhy() throws Exception {
    try (ForkedJvm paused = ForkedJvm.start(EngineProcess.class, store.toString())) {
      paused.awaitLine("wrote 500");
      signal("STOP", paused);
      loseTheLocks();

      try (Engine engine = TestStore.open(store).engine()) {
        Path pausedIn = StoreFiles.segments(store).get(StoreFiles.segments(store).size() - 2);
        TestStore.put(engine, 1_000_000, 1_000_600);
        engine.compact(EVERYTHING);
        IndexFixture.awaitIdle(store);
        List<String> before = filesOfTheNewOwner(pausedIn);
        signal("CONT", paused);
        assertThat(paused.awaitLine("refused "))
            .startsWith("TAKEN_OVER: another process has opened " + store.toRealPath());
        assertThat(paused.exitCode()).isZero();
        assertThat(filesOfTheNewOwner(pausedIn)).isEqualTo(before);

        for (int number = lastWritten(paused.readAll()); number >= 0; number--) {
          assertThat(TestStore.has(engine, number)).as("confirmed %d", number).isTrue();
        }
        TestStore.put(engine, 1_000_601, 1_001_200);
      }
    }
    assertHolds(1_000_000, 1_001_200);
  }

  /** The former owner is in the middle of its work when the new one opens, wherever that is. */
  @Test
  @Tag("slow")
  void whatAnOwnerConfirmedBeforeItLostTheStoreIsThere() throws Exception {
    for (int race = 0; race < RACES; race++) {
      try (ForkedJvm former = ForkedJvm.start(EngineProcess.class, store.toString())) {
        former.awaitLine("wrote " + (100 + race * 37));
        loseTheLocks();
        try (Engine engine = TestStore.openWithThreads(store)) {
          int first = 1_000_000 + race * 1_000;
          TestStore.put(engine, first, first + 300);
          assertThat(former.awaitLine("refused ")).startsWith("TAKEN_OVER: ");
          for (int number = lastWritten(former.readAll()); number >= 0; number--) {
            assertThat(TestStore.has(engine, number)).as("%d in race %d", number, race).isTrue();
          }
        }
        assertHolds(first(race), first(race) + 300);
      }
    }
  }

  private static int first(int race) {
    return 1_000_000 + race * 1_000;
  }

  private void assertHolds(int first, int last) {
    try (Engine engine = TestStore.open(store).engine()) {
      for (int number = first; number <= last; number++) {
        assertThat(TestStore.has(engine, number)).as("number %d", number).isTrue();
      }
    }
  }

  @Test
  void aFormerOwnerNeitherCompactsNorMarksAClose() throws IOException {
    Engine former = TestStore.open(store).engine();
    TestStore.put(former, 1, 10);
    Epoch.raise(store);

    assertRefused(
        Code.TAKEN_OVER,
        "has stopped writing",
        () -> former.compact(KeyRange.closedOpen(new byte[1], new byte[2])));
    former.close();
    assertThat(store.resolve("levee.closed")).doesNotExist();
    assertHolds(1, 10);
  }

  /** Left alone, LevelDB tries for ever to write a table, and its close waits for that. */
  @Test
  @Tag("slow")
  void aFormerOwnerClosesWhateverItIsDoing() throws Exception {
    for (int race = 0; race < RACES; race++) {
      Engine former = TestStore.openWithThreads(store);
      AtomicInteger written = new AtomicInteger();
      Thread writer =
          untilRefused(() -> TestStore.put(former, written.incrementAndGet(), Durability.BUFFERED));
      Thread merger = untilRefused(() -> former.compact(EVERYTHING));
      int enough = 50 * race;
      eventually().until(() -> written.get() > enough);
      Epoch next = Epoch.raise(store);
      IndexFiles.validateWithOptionalLog(store).prepare(next);

      assertTimeoutPreemptively(
          Duration.ofSeconds(60),
          () -> {
            writer.join();
            merger.join();
            former.close();
          });
      assertThat(files()).noneMatch(file -> file.matches("levee.(names|former).*"));
      assertHolds(1, written.get() - 1);
    }
  }

  private static Thread untilRefused(Runnable work) {
    Thread thread =
        new Thread(() ->
            assertRefused(
                Code.TAKEN_OVER,
                "another process",
                () -> {
                  while (true) {
                    work.run();
                  }
                }));
    thread.start();
    return thread;
  }

  @Test
  void ofTwoThatOpenAtOnceOneIsRefused() throws IOException {
    TestStore.open(store).engine().close();
    Epoch first = Epoch.raise(store);
    Epoch second = Epoch.raise(store);

    assertRefused(Code.TAKEN_OVER, "another process", first::requireCurrent);
    second.requireCurrent();
    assertThat(store.resolve("levee.epoch.3")).isEmptyDirectory();
  }

  @Test
  void aCopyThatHasFollowedLinksIsOpened() throws IOException {
    TestStore.open(store).engine().close();
    Files.createDirectory(store.resolve("levee.names.1"));
    Files.createDirectories(store.resolve("levee.former.2/names")); // a former owner still wrote
    Files.createDirectory(store.resolve("levee.names.2"));
    Files.createFile(store.resolve("levee.names.2/000009.sst"));
    TestStore.open(store).engine().close();

    assertThat(files()).noneMatch(file -> file.startsWith("levee.names"));
  }

  @Test
  @Tag("slow")
  void aFormerOwnerThatIsClosedAtTheSameMomentIsInNobodysWay() throws IOException {
    for (int round = 0; round < 200; round++) {
      EpochSymlink former = EpochSymlink.of(Epoch.raise(store));
      Epoch.raise(store);
      CompletableFuture<Void> closing = CompletableFuture.runAsync(former::release);
      EpochSymlink.redirectFormerLinks(store);
      closing.join();
    }
    EpochSymlink.redirectFormerLinks(store);
    EpochSymlink.redirectFormerLinks(store);

    assertThat(files()).allMatch(file -> file.startsWith("levee.epoch."));
  }

  @Test
  void aTableThatNoManifestNamesIsNotWrittenAgain() throws IOException {
    Engine engine = TestStore.open(store).engine();
    TestStore.put(engine, 1, 1_000);
    Epoch next = Epoch.raise(store);
    Path unfinished = store.resolve("999999.sst");
    Files.write(unfinished, new byte[10]);
    IndexFiles.validateWithOptionalLog(store).prepare(next);
    engine.close();

    assertThat(unfinished).doesNotExist();
    assertHolds(1, 1_000);
  }
}
