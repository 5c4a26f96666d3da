package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.leveldb.archive.ArchiveReport;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.store.Bytes;
import io.levee.store.StoreException.Code;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Several stores that write into one archive. */
final class ArchiveTimelineTest extends ArchiveCase {

  private List<String> ids() {
    assertThat(report().faults()).isEmpty();
    return report().timelines().stream().map(ArchiveReport.Timeline::id).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRestoredStoreStartsATimelineAndTheOldOneStays(boolean fromArchive) throws Exception {
    start(live);
    long fork = send(1);
    store.backupTo(backup);
    long reused = send(2);
    Instant abandoned = clock.instant();
    Map<Bytes, Bytes> old = states.get(reused);
    close();
    if (fromArchive) {
      restore(RestorePoint.ofCommit(fork));
    } else {
      restore(restored);
    }
    clock.advance(Duration.ofMinutes(1));
    start(restored);
    assertThat(send(3)).isEqualTo(reused);
    assertThat(status().gaps()).isZero();
    close();

    assertThat(ids()).hasSize(2);
    Files.createFile(report().timelines().getFirst().retirementFile());
    assertThat(assertReplays(RestorePoint.NEWEST)).isEqualTo(reused);
    DurableFiles.deleteTree(restored);
    assertRefused(
        Code.DIRECTORY_UNUSABLE, "Several timelines", () -> restore(RestorePoint.ofCommit(reused)));
    states.put(reused, old);
    assertReplays(RestorePoint.at(abandoned));
    assertReplays(RestorePoint.ofCommit(reused).onTimeline(ids().get(0)));
  }

  @Test
  void twoCopiesOfAStoreThatRunAtOnceNeverMix() throws Exception {
    start(live);
    send(1);
    close();
    copy(live, restored);
    LevelDbMessageStore original = start(live);
    Map<Bytes, Bytes> ofOriginal = states.get(send(2));
    archived();
    start(restored);
    long last = send(5);
    archived();
    send(original, 1);
    assertThat(original.awaitArchived(Duration.ofSeconds(60))).isTrue();
    original.close();
    close();

    assertThat(ids()).hasSize(2);
    assertRefused(
        Code.DIRECTORY_UNUSABLE,
        "Several timelines",
        () -> StoreArchive.restore(archive, backup, RestorePoint.NEWEST));
    List<String> longerFirst =
        report().timelines().stream()
            .sorted(Comparator.comparingLong(line -> -line.restorable().get(0).lastCommit()))
            .map(ArchiveReport.Timeline::id)
            .toList();
    assertReplays(RestorePoint.ofCommit(last).onTimeline(longerFirst.get(1)));
    states.put(last, ofOriginal);
    assertReplays(RestorePoint.ofCommit(last).onTimeline(longerFirst.get(0)));
  }

  @Test
  void aRollbackToAFileCopyLeavesTheAbandonedCommitsRestorable() throws Exception {
    start(live);
    send(1);
    close();
    copy(live, restored);
    start(live);
    send(1);
    send(1);
    long abandoned = send(1);
    clock.advance(Duration.ofDays(2));
    send(1);
    close();
    start(live);
    await().until(() -> archiveFiles(".base").size() == 2);
    close();
    start(restored);
    long last = send(2);
    archived();

    assertReplays(RestorePoint.ofCommit(abandoned).onTimeline(ids().get(0)));
    assertThat(assertReplays(RestorePoint.NEWEST.onTimeline(ids().get(1)))).isEqualTo(last);
  }

  @Test
  void aFileOfAnotherHistoryIsNotReplayed() throws Exception {
    start(live);
    close();
    copy(live, restored);
    Path own = archive;
    archive = root.resolve("other");
    archiveOptions = ArchiveOptions.of(archive);
    start(restored);
    send(1);
    archived();
    send(1);
    close();
    Path foreign = archiveFiles(".commits").get(1);
    archive = own;
    archiveOptions = ArchiveOptions.of(archive);
    start(live);
    send(1);
    long reachable = archived();
    send(1);
    close();
    List<Path> files = archiveFiles(".commits");
    Files.write(files.getLast(), Files.readAllBytes(foreign));

    assertRefused(
        Code.CORRUPT,
        "another history",
        () -> StoreArchive.restore(archive, backup, RestorePoint.NEWEST));
    assertThat(report().faults()).singleElement().asString().contains("is " + reachable);
  }

  @Test
  void aNewStoreOnALostDiskNeitherHidesNorDeletesTheOldOne() throws Exception {
    start(live);
    long last = send(5);
    Instant lost = clock.instant();
    Map<Bytes, Bytes> state = states.get(last);
    close();
    clock.advance(Duration.ofDays(30));
    start(restored).close();

    assertRefused(
        Code.DIRECTORY_UNUSABLE,
        "Several timelines",
        () -> StoreArchive.restore(archive, backup, RestorePoint.NEWEST));
    states.put(last, state);
    assertThat(assertReplays(RestorePoint.at(lost).onTimeline(ids().get(0)))).isEqualTo(last);
  }
}
