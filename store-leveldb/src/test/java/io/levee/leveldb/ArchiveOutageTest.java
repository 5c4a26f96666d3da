package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.engine.EngineException;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.archive.ArchiveReport;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.ArchiveStatus;
import io.levee.store.MessageStore;
import io.levee.store.StoreException.Code;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An archive that hangs, fails, vanishes or is switched off. The store must go on. */
final class ArchiveOutageTest extends ArchiveCase {

  @Test
  void aHungArchiveCatchesUpFromSegmentsThatDoNotCountAsDiskUse() throws Exception {
    start(live);
    hang();
    long during = send(1);
    churn(3 * MIB);
    clock.advance(Duration.ofMinutes(1));

    await().until(() -> status().backlogBytes() > 2 * MIB);
    await().until(() -> store.status().diskBytes() < MIB);
    assertThat(status().lagMillis()).isEqualTo(61_000);
    assertThat(status().lagCommits()).isEqualTo(store.status().commitNumber() - during + 1);
    resume();
    assertReplays(archived());
    assertReplays(during);
    assertThat(status()).extracting(ArchiveStatus::gaps, ArchiveStatus::lagMillis).containsOnly(0L);
    store.close();
    assertThat(list(live))
        .filteredOn(file -> file.toString().contains("segment-"))
        .hasSizeLessThan(4);
  }

  @Test
  void beyondTheBacklogLimitAGapShowsAtOnceAndANewBaseFollows() throws Exception {
    archiveOptions = archiveOptions.withMaxBacklogBytes(MIB);
    start(live);
    send(1);
    long before = archived();
    hang();
    send(1);
    Instant during = clock.instant();
    consume(2);
    churn(3 * MIB);
    long lost = send(1);

    await().until(() -> status().gaps() == 1);
    assertThat(status().restorable()).isFalse();
    await().until(() -> status().backlogBytes() <= MIB);
    resume();
    archived();
    send(1);

    assertReplays(archived());
    assertReplays(before);
    assertThat(status().gaps()).isEqualTo(1);
    assertThat(onlyTimeline().gaps()).containsExactly(new ArchiveReport.Gap(before + 1, lost));
    assertRefused(Code.DIRECTORY_UNUSABLE, "has a gap", () -> restore(RestorePoint.at(during)));
    assertRefused(
        Code.DIRECTORY_UNUSABLE,
        "can be reached is " + before,
        () -> restore(RestorePoint.ofCommit(lost - 1)));
  }

  @Test
  void theNextOpeningArchivesWhatAFailingArchiveRefused() throws Exception {
    start(live);
    Path away = Files.move(archive, root.resolve("away"));
    Files.createFile(archive);
    long first = send(1);
    churn(MIB);
    await().until(() -> !store.awaitArchived(Duration.ZERO) && !status().error().isEmpty());
    store.close();
    try (MessageStore stopped = LevelDbMessageStore.openReadOnly(live, OPTIONS)) {
      assertThat(stopped.archiveStatus().orElseThrow().archivedCommit()).isEqualTo(first - 1);
    }
    Files.delete(archive);
    Files.move(away, archive);
    start(live);

    assertReplays(first);
    assertReplays(archived());
    assertThat(status().error()).isEmpty();
    assertThat(onlyTimeline().gaps()).isEmpty();
    assertThat(archiveFiles(".base")).hasSize(1);
  }

  @Test
  @Tag("slow")
  void aHungArchiveDoesNotKeepTheStoreFromClosing() throws Exception {
    start(live);
    hang();
    long last = send(1);
    store.close();
    resume();
    start(live);

    assertReplays(last);
  }

  @Test
  void commitsWithoutTheArchiveBecomeAGapOnTheSameTimeline() throws Exception {
    start(live);
    long before = send(1);
    close();
    open(live, options().withoutArchive());
    send(1);
    long after = send(1);
    store.close();
    try (MessageStore stopped = LevelDbMessageStore.openReadOnly(live, OPTIONS)) {
      assertThat(stopped.archiveStatus()).isEmpty();
    }
    start(live);

    assertThat(status().gaps()).isEqualTo(1);
    assertThat(onlyTimeline().gaps()).containsExactly(new ArchiveReport.Gap(before + 1, after));
    assertReplays(before);
    assertReplays(after);
  }

  @Test
  void anEmptiedArchiveGetsANewBaseOnRequest() throws Exception {
    start(live);
    send(1);
    long last = archived();
    Files.move(archive, root.resolve("away"));
    await().until(() -> status().error().contains("files are gone"));
    assertThat(archive).doesNotExist();

    Path request = Files.createFile(Files.createDirectory(archive).resolve("start-afresh"));

    archived();
    assertThat(status().gaps()).isEqualTo(1);
    assertThat(request).doesNotExist();
    assertReplays(last);
  }

  @Test
  void aFailedReadOfTheStoreOnlyDelaysTheBase() throws Exception {
    AtomicBoolean failed = new AtomicBoolean();
    engine =
        new ForwardingEngine(LevelDbEngine.open(live, options().engineOptions()).engine()) {
          @Override
          public boolean scan(KeyRange range, ScanVisitor visitor) {
            if (Thread.currentThread().getName().endsWith("-bases") && !failed.getAndSet(true)) {
              throw new EngineException(EngineException.Code.FAILED, "Too many open files");
            }
            return super.scan(range, visitor);
          }
        };
    try (LevelDbMessageStore running = LevelDbMessageStore.open(engine, options())) {
      store = running;
      remember();
      assertReplays(archived());
    }
    assertThat(failed).isTrue();
  }

  @Test
  void anArchiveLeavesTheStoresDiskReserveAlone() throws Exception {
    long usable = Files.getFileStore(root).getUsableSpace();
    open(live, options().withDiskReserveBytes(usable / 4 * 3));
    send(1);

    await().until(() -> status().error().contains("left to the store"));
    assertThat(archiveFiles("")).isEmpty();
    store.close();
    start(live);
    assertReplays(archived());
  }
}
