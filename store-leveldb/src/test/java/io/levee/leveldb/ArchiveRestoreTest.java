package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.engine.EngineException;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.archive.ArchiveReport;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.RestoredState;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Message;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores from whole, damaged and half-copied archives. */
final class ArchiveRestoreTest extends ArchiveCase {

  @ParameterizedTest
  @ValueSource(ints = {1, 256})
  void everyCommitIsRestoredExactlyAcrossRestarts(int logValueBytes) throws Exception {
    Random random = new Random(70);
    StoreOptions options = options().withLogValueBytes(logValueBytes);
    open(live, options);
    long first = archived();
    for (int step = 0; step < 50; step++) {
      switch (step % 17 == 16 ? -1 : random.nextInt(8)) {
        case -1 -> {
          close();
          open(live, options);
        }
        case 0 -> archived();
        case 1 -> store.purge(QUEUE);
        case 2, 3 -> consume(1 + random.nextInt(20));
        case 4 -> {
          StoreTransaction large = store.begin();
          large.enqueue(QUEUE, Message.of(Bytes.EMPTY, Bytes.wrap(new byte[300_000])));
          large.commit(CommitDurability.BUFFERED);
        }
        default -> send(1 + random.nextInt(20));
      }
      remember();
    }
    long last = store.status().commitNumber();
    close();

    for (long commit = first; commit <= last; commit++) {
      assertReplays(commit);
    }
    assertThat(archiveFiles(".base")).hasSize(1);
    assertThat(onlyTimeline().restorable()).hasSize(1);
    assertThat(restore(RestorePoint.NEWEST).commitNumber()).isEqualTo(last);
    assertThat(restoredState()).isEqualTo(states.get(last));
  }

  @Test
  void aTimeGivesTheLastCommitThatIsNotLater() throws Exception {
    start(live);
    long one = send(1);
    Instant second = clock.instant().plusSeconds(1);
    long two = send(1);
    archived();
    clock.advance(Duration.ofHours(2));
    long three = send(1);
    close();

    assertThat(assertReplays(RestorePoint.at(second.minusMillis(1)))).isEqualTo(one);
    assertThat(assertReplays(RestorePoint.at(second.plusSeconds(3_600)))).isEqualTo(two);
    assertThat(assertReplays(RestorePoint.at(Instant.MAX))).isEqualTo(three);
    assertRefused(
        Code.DIRECTORY_UNUSABLE,
        "A base backup starts at commit",
        () -> restore(RestorePoint.at(START.minusMillis(1))));
    assertRefused(
        Code.DIRECTORY_UNUSABLE,
        "can be reached is " + three,
        () -> restore(RestorePoint.ofCommit(three + 1)));
    RestoredState state = restore(RestorePoint.at(second));
    assertThat(state.commitNumber()).isEqualTo(two);
    assertThat(state.committedAt()).isEqualTo(second);
  }

  @Test
  void aClockThatWasSetBackHidesNoLaterCommit() throws Exception {
    start(live);
    long before = send(1);
    Instant wanted = clock.instant().plusSeconds(5);
    clock.advance(Duration.ofSeconds(10));
    send(1);
    clock.set(wanted.minusSeconds(3));
    send(1);
    archived();
    clock.advance(Duration.ofMinutes(1));
    send(1);
    close();

    RestoredState state = restore(RestorePoint.at(wanted));
    assertThat(state.commitNumber()).isEqualTo(before);
    assertThat(state.warnings()).singleElement().asString().contains("clock was set back");
  }

  @ParameterizedTest
  @ValueSource(strings = {"deleted", "flipped", "truncated", "emptied"})
  void aLostFileIsNamedWithTheLastCommitThatCanBeReached(String loss) throws Exception {
    start(live);
    send(1);
    long reachable = archived();
    send(1);
    archived();
    send(1);
    close();
    List<Path> files = archiveFiles(".commits");
    Path lost = files.get(files.size() - 2);
    switch (loss) {
      case "deleted" -> Files.delete(lost);
      case "flipped" -> flipMiddleByte(lost);
      case "truncated" -> Files.write(lost, new byte[100]);
      default -> Files.write(lost, new byte[0]);
    }
    String name = loss.equals("deleted") ? "%012d-*.commits".formatted(reachable + 1) : "" + lost;

    assertRefused(Code.CORRUPT, name, () -> restore(RestorePoint.NEWEST));
    assertRefused(
        Code.CORRUPT,
        "can be reached is " + reachable,
        () -> restore(RestorePoint.at(clock.instant())));
    assertThat(restored).doesNotExist();
    ArchiveReport report = report();
    assertThat(report.faults()).singleElement().asString().contains(name, "is " + reachable);
    assertThat(report.timelines().get(0).restorable())
        .extracting(ArchiveReport.Range::lastCommit)
        .containsExactly(reachable);
    assertReplays(reachable);
  }

  @Test
  void verifyNamesADamagedFileWhoseCommitsAnotherFileHasToo() throws Exception {
    start(live);
    hang();
    send(1);
    long last = send(1);
    resume();
    archived();
    close();
    List<Path> files = archiveFiles(".commits");
    Path both = files.getLast();
    assertThat(both.getFileName().toString()).startsWith("%012d-%012d".formatted(last - 1, last));
    // A successor copies again what its predecessor had not yet recorded as archived.
    Path second =
        both.resolveSibling("%012d".formatted(last) + both.getFileName().toString().substring(12));
    Files.write(second, new byte[100]);

    assertThat(report().faults()).singleElement().asString().contains("" + second);
    assertReplays(last);
  }

  @Test
  void aDamagedBaseIsReportedAndAnOlderOneIsUsed() throws Exception {
    start(live);
    clock.advance(Duration.ofDays(2));
    long last = send(3);
    close();
    start(live);
    await().until(() -> archiveFiles(".base").size() == 2);
    close();
    Path newer = archiveFiles(".base").get(1);
    Path piece = largestIn(newer.resolveSibling("base-%012d".formatted(last)), "");
    flipMiddleByte(piece);

    assertThat(restore(RestorePoint.NEWEST).warnings())
        .singleElement()
        .asString()
        .contains("" + piece);
    assertThat(restoredState()).isEqualTo(states.get(last));
    assertThat(report().faults()).singleElement().asString().contains("" + piece);
  }

  @Test
  void aCopyInAnyOrderRestoresExactlyOrSaysWhyNot() throws Exception {
    start(live);
    for (int i = 0; i < 6; i++) {
      send(2);
      archived();
      if (i % 2 == 1) {
        close();
        start(live);
      }
    }
    long last = store.status().commitNumber();
    close();
    Path source = archive;
    List<Path> files = new ArrayList<>(archiveFiles(""));
    for (int seed = 0; seed < 5; seed++) {
      Collections.shuffle(files, new Random(seed));
      archive = root.resolve("copy-" + seed);
      for (Path file : files) {
        Path target = archive.resolve(source.relativize(file));
        Files.createDirectories(target.getParent());
        Files.copy(file, target);
        try {
          assertReplays(RestorePoint.NEWEST);
        } catch (EngineException refused) {
          assertThat(refused.getMessage()).containsAnyOf("can be reached", "no complete file");
        }
      }
      assertThat(assertReplays(RestorePoint.NEWEST)).isEqualTo(last);
    }
  }

  @Test
  void aBaseThatIsReadDuringCommitsIsConsistentFromItsLastOne() throws Exception {
    open(live, OPTIONS);
    send(1_000);
    close();
    long[] during = {0};
    CompletableFuture<Void> opened = new CompletableFuture<>();
    engine =
        new ForwardingEngine(LevelDbEngine.open(live, options().engineOptions()).engine()) {
          @Override
          public boolean scan(KeyRange range, ScanVisitor visitor) {
            boolean ended = super.scan(range, visitor);
            if (!ended && during[0] == 0 && Thread.currentThread().getName().endsWith("-bases")) {
              opened.join();
              during[0] = store.status().commitNumber();
              consume(900); // of this page and of the next
              send(3);
            }
            return ended;
          }
        };
    try (LevelDbMessageStore running = LevelDbMessageStore.open(engine, options())) {
      store = running;
      opened.complete(null);
      archived();
    }

    assertThat(onlyTimeline().restorable().get(0).firstCommit()).isEqualTo(during[0] + 2);
    assertReplays(during[0] + 2);
    assertRefused(
        Code.DIRECTORY_UNUSABLE,
        "A base backup starts",
        () -> restore(RestorePoint.ofCommit(during[0] + 1)));
  }

  @Test
  void aBackupAndAnArchiveAreNotMistakenForEachOther() throws Exception {
    start(live).backupTo(backup);
    close();

    assertThat(StoreArchive.isArchive(archive)).isTrue();
    assertThat(List.of(backup, live, restored)).noneMatch(StoreArchive::isArchive);
    assertRefused(
        Code.DIRECTORY_UNUSABLE, "is an archive", () -> StoreBackup.restore(archive, restored));
    assertRefused(
        Code.DIRECTORY_UNUSABLE,
        "no Levee archive",
        () -> StoreArchive.verify(backup, ProgressListener.NONE));
  }

  @Test
  void anArchiveInsideTheStoreIsRefusedBeforeAnythingIsWritten() {
    assertRefused(
        Code.DIRECTORY_UNUSABLE,
        "inside the store",
        () -> LevelDbMessageStore.open(live, OPTIONS.withArchive(live.resolve("a/../archive"))));
    assertRefused(
        Code.DIRECTORY_UNUSABLE,
        "contains the store",
        () -> LevelDbMessageStore.open(live, OPTIONS.withArchive(root)));
    assertThat(live).doesNotExist();
  }
}
