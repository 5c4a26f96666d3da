package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.leveldb.archive.RestorePoint;
import io.levee.store.Destination;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What an archive deletes, and what it never does. An opening checks the archive at once. */
final class ArchiveRetentionTest extends ArchiveCase {

  /** Reopens the store, and closes it once it has written a base of its last commit. */
  private void writeBase() throws Exception {
    long last = store.status().commitNumber();
    close();
    start(live);
    await().until(() -> hasBase(last));
  }

  private boolean hasBase(long commit) {
    try {
      return archiveFiles(".base").stream()
          .anyMatch(file -> file.getFileName().toString().startsWith("%012d".formatted(commit)));
    } catch (IOException | UncheckedIOException deletedMeanwhile) {
      return false;
    }
  }

  private long firstRestorable() {
    return report().timelines().get(0).restorable().get(0).firstCommit();
  }

  @Test
  void everyMomentOfTheRetentionStaysAndOlderOnesGo() throws Exception {
    start(live);
    long[] commits = new long[4];
    for (int i = 0; i < commits.length; i++) {
      clock.advance(Duration.ofDays(3));
      commits[i] = send(1);
      writeBase();
    }
    Instant oldest = clock.instant().minus(Duration.ofDays(7));

    await().until(() -> firstRestorable() == commits[0]);
    close();
    assertThat(assertReplays(RestorePoint.at(oldest))).isEqualTo(commits[0]);
    assertThat(archiveFiles(".commits")).hasSize(3);
    assertThat(onlyTimeline().restorable()).hasSize(1);
  }

  @Test
  void anIdleStoreKeepsItsLastStateAndForgetsWhatWasConsumed() throws Exception {
    start(live);
    send(3);
    long last = consume(2);
    clock.advance(Duration.ofDays(400));
    writeBase();

    await().ignoreExceptions().until(() -> archiveFiles(".commits").isEmpty());
    close();
    assertThat(archiveFiles(".base")).hasSize(1);
    assertReplays(last);
  }

  @Test
  void anIdleStoreWritesNothingEvenWhenItRestarts() throws Exception {
    start(live);
    send(1);
    close();
    Map<Path, String> before = files(archive);
    for (int day = 0; day < 3; day++) {
      clock.advance(Duration.ofDays(2));
      start(live).close();
    }

    assertThat(files(archive)).isEqualTo(before);
  }

  @Test
  void theSizeLimitDeletesTheOldestCommits() throws Exception {
    archiveOptions = archiveOptions.withMaxBytes(2 * MIB);
    start(live);
    long first = store.status().commitNumber();
    for (int i = 0; i < 5; i++) {
      churn(MIB);
      archived();
    }

    await().ignoreExceptions().until(() -> report().bytes() <= 2 * MIB + MIB / 4);
    close();
    assertThat(onlyTimeline().restorable().get(0).firstCommit()).isGreaterThan(first);
    assertReplays(RestorePoint.NEWEST);
  }

  @Test
  void theSizeLimitCountsABlockForEachSmallFile() throws Exception {
    start(live);
    for (int i = 0; i < 270; i++) {
      store.declare(Destination.queue("q" + i));
      archived();
    }
    long last = remember();
    close();
    assertThat(report().bytes()).isLessThan(MIB / 4);
    archiveOptions = archiveOptions.withMaxBytes(MIB);
    start(live);

    await().ignoreExceptions().until(() -> archiveFiles("").size() < 256);
    assertReplays(last);
  }

  @Test
  void aStoreThatExceedsTheSizeLimitCanStillBeRestored() throws Exception {
    archiveOptions = archiveOptions.withMaxBytes(MIB);
    start(live);
    long last = send(600);
    close();
    start(live).close();

    assertReplays(last);
  }

  @Test
  void nothingIsDeletedForTheSakeOfADamagedBase() throws Exception {
    start(live);
    clock.advance(Duration.ofDays(2));
    long last = send(3);
    writeBase();
    close();
    Path manifest = archiveFiles(".base").get(1);
    flipMiddleByte(largestIn(manifest.resolveSibling("base-%012d".formatted(last)), ""));
    clock.advance(Duration.ofDays(30));
    start(live);

    await().until(() -> !Files.exists(manifest));
    close();
    assertReplays(last);
    assertThat(report().faults()).isEmpty();
  }

  @Test
  void aBaseFromAClockThatWasBehindDeletesNothingRecent() throws Exception {
    start(live);
    long recent = send(1);
    close();
    Instant right = clock.instant();
    clock.set(Instant.EPOCH);
    open(live, options().withoutArchive());
    send(1);
    close();
    start(live).close();
    clock.set(right);
    start(live).close();

    assertReplays(recent);
  }

  @Test
  void anIdleCopyOfAnOlderStateKeepsWhatRestoresIt() throws Exception {
    start(live);
    long copied = send(1);
    close();
    copy(live, restored);
    start(live);
    clock.advance(Duration.ofDays(2));
    send(1);
    writeBase();
    close();
    clock.advance(Duration.ofDays(30));
    start(restored);

    await().until(() -> hasBase(copied));
    close();
    String own = report().timelines().getLast().id();
    assertThat(assertReplays(RestorePoint.NEWEST.onTimeline(own))).isEqualTo(copied);
  }

  @Test
  void anArchiveOnTheStoresDiskGivesItsOldestHistoryBackWhenThatRunsLow() throws Exception {
    start(live);
    send(1);
    clock.advance(Duration.ofDays(2));
    long last = send(1);
    writeBase();
    close();
    open(live, options().withDiskReserveBytes(Files.getFileStore(root).getUsableSpace() / 4 * 3));

    await().ignoreExceptions().until(() -> archiveFiles(".commits").isEmpty());
    assertReplays(last);
  }

  @Test
  void aRetiredTimelineExpiresWhole() throws Exception {
    start(live);
    send(1);
    close();
    Files.createFile(onlyTimeline().retirementFile());
    restore(RestorePoint.NEWEST);
    clock.advance(Duration.ofDays(30));
    start(restored).close();
    clock.advance(Duration.ofDays(6));
    start(restored).close();
    assertThat(report().timelines()).hasSize(2);
    clock.advance(Duration.ofDays(2));
    start(restored);

    await().ignoreExceptions().until(() -> list(list(archive).get(0)).size() == 1);
    assertReplays(RestorePoint.NEWEST);
  }
}
