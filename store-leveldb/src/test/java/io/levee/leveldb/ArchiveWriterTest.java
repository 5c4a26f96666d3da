package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.leveldb.archive.ArchiveReport;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A quiet original, and a copy of it that has the same archive or its own. */
final class ArchiveWriterTest extends ArchiveCase {

  enum Copy {
    BACKUP,
    ARCHIVE,
    REPAIR,
    FILES
  }

  private long last;
  private String original;
  private Map<Path, String> history;

  @BeforeEach
  void archiveTwoCommits() throws Exception {
    start(live);
    send(1);
    last = send(2);
    close();
    original = onlyTimeline().id();
    history = files(archive);
    clock.advance(Duration.ofMinutes(1));
  }

  private void copyTo(Path target, Copy how) throws IOException {
    switch (how) {
      case BACKUP -> StoreBackup.restore(createdBackup(), target, OPTIONS, ProgressListener.NONE);
      case ARCHIVE ->
          StoreArchive.restore(
              archive, target, RestorePoint.NEWEST, OPTIONS, ProgressListener.NONE);
      case REPAIR -> StoreRepair.repair(live, target, ProgressListener.NONE);
      case FILES -> copy(live, target);
    }
  }

  private Path createdBackup() {
    create();
    return backup;
  }

  private ArchiveReport.Timeline timelineOf(Path writer) {
    return report().timelines().stream()
        .filter(line -> line.writer().contains(" " + writer + " "))
        .findFirst()
        .orElseThrow();
  }

  /** Runs the copy until its retention has deleted its own first commit. */
  private void ageCopy() throws Exception {
    start(restored);
    long first = send(1);
    send(1);
    close();
    clock.advance(Duration.ofDays(400));
    start(restored);
    await()
        .ignoreExceptions()
        .until(() -> timelineOf(restored).restorable().getFirst().firstCommit() > first);
    close();
  }

  @ParameterizedTest
  @EnumSource
  void aCopyPrunesOnlyItsOwnHistoryAndNoRestoreChooses(Copy how) throws Exception {
    copyTo(restored, how);
    ageCopy();

    assertThat(files(archive)).containsAllEntriesOf(history);
    for (RestorePoint point :
        List.of(
            RestorePoint.NEWEST,
            RestorePoint.at(clock.instant()),
            RestorePoint.ofCommit(last + 2))) {
      assertThatThrownBy(() -> StoreArchive.restore(archive, root.resolve("new"), point))
          .hasMessageContainingAll(original, "in " + live, "in " + restored, "--timeline ID");
    }
    start(live);
    long next = send(1);
    archived();
    assertThat(status().gaps()).isZero();
    assertThat(assertReplays(RestorePoint.NEWEST.onTimeline(original))).isEqualTo(next);
  }

  @Test
  void neitherASizeLimitNorALowDiskTakesTheOriginalsHistory() throws Exception {
    start(live);
    clock.advance(Duration.ofDays(2));
    send(300);
    close();
    start(live);
    await().until(() -> archiveFiles(".base").size() == 2);
    close();
    history = files(archive);
    copyTo(restored, Copy.FILES);
    start(restored);
    clock.advance(Duration.ofDays(2));
    long own = send(1);
    close();
    start(restored);
    await().until(() -> archiveFiles(".base").size() == 4);
    close();

    archiveOptions = archiveOptions.withMaxBytes(MIB);
    long reserve = Files.getFileStore(root).getUsableSpace() / 4 * 3;
    open(restored, options().withDiskReserveBytes(reserve));
    await()
        .ignoreExceptions()
        .until(() -> timelineOf(restored).restorable().getFirst().firstCommit() == own);
    store.close();

    assertThat(files(archive)).containsAllEntriesOf(history);
  }

  @Test
  void aRetiredTimelineIsPassedOverAndExpires() throws Exception {
    copyTo(restored, Copy.BACKUP);
    start(restored);
    long newest = send(1);
    close();
    Files.createFile(timelineOf(live).retirementFile());

    assertThat(timelineOf(live).retired()).isTrue();
    assertThat(assertReplays(RestorePoint.NEWEST)).isEqualTo(newest);
    assertThat(assertReplays(RestorePoint.at(START.plusSeconds(30)))).isEqualTo(last);
    ageCopy();
    start(restored);
    await().ignoreExceptions().until(() -> history.keySet().stream().allMatch(Files::notExists));
    assertThat(onlyTimeline().writer()).contains(restored.toString());
  }

  @Test
  void noRestoreChoosesBetweenAQuietOriginalAndItsCopyOnceBothAreRetired() throws Exception {
    Path staging = root.resolve("staging");
    copyTo(staging, Copy.FILES);
    copyTo(restored, Copy.FILES);
    start(staging);
    send(1);
    send(1);
    long stagings = send(1);
    close();
    clock.advance(Duration.ofMinutes(1));
    RestorePoint meanwhile = RestorePoint.at(clock.instant());
    clock.advance(Duration.ofMinutes(1));
    start(restored);
    long newest = send(1);
    close();
    Files.createFile(timelineOf(live).retirementFile());
    Files.createFile(timelineOf(staging).retirementFile());

    for (RestorePoint point : List.of(meanwhile, RestorePoint.ofCommit(stagings))) {
      assertThatThrownBy(() -> StoreArchive.restore(archive, root.resolve("new"), point))
          .hasMessageContainingAll("retired, written by", "in " + staging, "--timeline ID");
    }
    assertThat(assertReplays(meanwhile.onTimeline(original))).isEqualTo(last);
    assertThat(assertReplays(RestorePoint.NEWEST)).isEqualTo(newest);
  }

  @Test
  void aWriterThatReturnsVoidsItsRetirement() throws Exception {
    Path file = Files.createFile(timelineOf(live).retirementFile());
    start(live);
    await().until(() -> Files.notExists(file));
    send(1);
    close();
    Files.createFile(file); // as in a copy of the archive that never deletes

    assertThat(timelineOf(live).retired()).isFalse();
  }

  @Test
  void retiringTheCopyLeavesTheQuietOriginalAsTheNewest() throws Exception {
    copyTo(restored, Copy.FILES);
    start(restored);
    send(1);
    close();
    Files.createFile(timelineOf(restored).retirementFile());

    assertThat(assertReplays(RestorePoint.NEWEST)).isEqualTo(last);
  }

  @Test
  void twoCopiesOfOneRestoreHaveATimelineEach() throws Exception {
    copyTo(restored, Copy.ARCHIVE);
    Path twin = root.resolve("twin");
    copy(restored, twin);
    start(restored).close();
    start(twin);
    send(1);
    close();

    assertThat(report().timelines()).hasSize(3);
  }

  /** A link gives the image the inode that a block-level copy would have. */
  @Test
  void aDiskImagePrunesNothingThatItSharesWithTheOriginal() throws Exception {
    copyTo(restored, Copy.FILES);
    Files.delete(restored.resolve("FORMAT-2"));
    Files.createLink(restored.resolve("FORMAT-2"), live.resolve("FORMAT-2"));
    for (Path each : List.of(live, restored)) {
      start(each);
      send(1);
      close();
    }
    clock.advance(Duration.ofDays(400));
    for (Path each : List.of(live, restored, live, restored)) {
      start(each).close();
    }

    assertThat(files(archive)).containsAllEntriesOf(history);
    assertThat(report().timelines()).hasSize(2).noneMatch(ArchiveReport.Timeline::retired);
  }

  @Test
  void aRenamedStoreKeepsItsTimeline() throws Exception {
    start(Files.move(live, restored));
    long next = send(1);
    archived();

    assertThat(onlyTimeline()).isEqualTo(timelineOf(restored));
    assertThat(onlyTimeline().id()).isEqualTo(original);
    assertThat(assertReplays(RestorePoint.NEWEST)).isEqualTo(next);
    assertThat(archiveFiles(".base")).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  void aCopyStartsAnArchiveOfItsOwnAtOnce(Copy how) throws Exception {
    copyTo(restored, how);
    Path production = archive;
    archive = root.resolve("staging/archive");
    archiveOptions = ArchiveOptions.of(archive);
    start(restored);
    long next = send(1);
    archived();

    assertThat(status().gaps()).isZero();
    assertThat(onlyTimeline().gaps()).isEmpty();
    assertThat(assertReplays(RestorePoint.NEWEST)).isEqualTo(next);
    assertThat(files(production)).isEqualTo(history);
  }
}
