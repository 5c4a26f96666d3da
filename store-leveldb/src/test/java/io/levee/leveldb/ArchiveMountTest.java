package io.levee.leveldb;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.engine.Engine;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.ArchiveStatus;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An archive whose disk comes and goes. A link stands in for the mount. */
final class ArchiveMountTest extends ArchiveCase {

  private Path disk;
  private Path bare;

  @BeforeEach
  void archiveACommit() throws Exception {
    disk = Files.createDirectory(root.resolve("disk"));
    bare = Files.createDirectory(root.resolve("bare"));
    mount(disk);
    archive = root.resolve("mount/archive");
    archiveOptions = ArchiveOptions.of(archive).withMaxBacklogBytes(MIB);
    start(live);
    send(1);
    archived();
  }

  private void mount(Path target) throws IOException {
    Files.move(
        Files.createSymbolicLink(root.resolve("link"), target), root.resolve("mount"), ATOMIC_MOVE);
  }

  private void awaitGone() {
    await()
        .until(
            () -> !store.awaitArchived(Duration.ZERO) && status().error().contains("start-afresh"));
    assertThat(status().restorable()).isFalse();
  }

  @Test
  void commitsWaitThroughAnUnmountAndAStartBeforeTheMount() throws Exception {
    mount(bare);
    long first = send(1);
    awaitGone();
    store.close();
    try (MessageStore stopped = LevelDbMessageStore.openReadOnly(live, OPTIONS)) {
      ArchiveStatus stored = stopped.archiveStatus().orElseThrow();
      assertThat(stored.restorable()).isFalse();
      assertThat(stored.error()).contains("cannot find its files");
    }
    open(live, options());
    send(1);
    awaitGone();
    assertThat(status().lagCommits()).isEqualTo(2);
    assertThat(store.scrubber().orElseThrow().startPass().get().findings()).isEmpty();
    mount(disk);

    assertReplays(archived());
    assertReplays(first);
    assertThat(status().gaps()).isZero();
    assertThat(archiveFiles(".base")).hasSize(1);
    assertThat(bare).isEmptyDirectory();
  }

  @Test
  void olderFilesBelowTheMountPointAreNotTakenForTheArchive() throws Exception {
    close();
    copy(archive, bare.resolve("archive"));
    Map<Path, String> before = files(bare);
    start(live);
    send(1);
    close();
    mount(bare);
    open(live, options());
    assertThat(status().restorable()).isFalse();
    long during = send(1);
    awaitGone();
    store.close();
    mount(disk);
    start(live);

    assertReplays(during);
    assertThat(status().gaps()).isZero();
    assertThat(files(bare)).isEqualTo(before);
  }

  @Test
  void filesThatWereGivenUpAreNotTakenForTheArchive() throws Exception {
    Path late = Files.createDirectories(root.resolve("late/archive")).getParent();
    mount(late);
    Files.createFile(archive.resolve("start-afresh"));
    await().until(() -> status().gaps() == 1);
    archived();
    assertThat(archiveFiles(".afresh"))
        .singleElement()
        .asString()
        .matches(".*[0-9a-f]{8}-\\d{12}\\.afresh");
    Map<Path, String> givenUp = files(disk);

    mount(disk);
    long during = send(1);
    awaitGone();
    store.close();
    open(live, options());
    awaitGone();
    mount(late);

    archived();
    assertReplays(during);
    assertThat(report().faults()).isEmpty();
    assertThat(status().gaps()).isEqualTo(1);
    assertThat(files(disk)).isEqualTo(givenUp);
  }

  @Test
  void anotherDirectoryIsRefusedUntilItStartsAfreshAndIsThenRemembered() throws Exception {
    close();
    archive = root.resolve("mount/other");
    archiveOptions = ArchiveOptions.of(archive);
    Path request = archive.resolve("start-afresh");
    var before = entries(live);
    assertThatThrownBy(() -> LevelDbMessageStore.open(live, options()))
        .hasMessageContaining("has an archive in " + root.resolve("mount/archive"))
        .hasMessageEndingWith("create the empty file " + request);
    try (Engine stopped = LevelDbEngine.openReadOnly(live, OPTIONS.engineOptions()).engine()) {
      assertThat(ArchiveSwitch.refusal(stopped, options(), Optional.of(live)).orElseThrow())
          .endsWith(request.toString());
    }
    assertThat(archive).doesNotExist();
    assertThat(entries(live)).isEqualTo(before);

    Files.createDirectory(archive);
    Files.createFile(request);
    start(live);
    assertThat(request).doesNotExist();
    assertThat(status().gaps()).isEqualTo(1);
    assertReplays(RestorePoint.NEWEST);
    mount(bare);
    send(1);

    awaitGone();
    assertThat(bare).isEmptyDirectory();
  }

  @Test
  void aStartOnTheKnownPathNeedsNoDisk() throws Exception {
    close();
    mount(root.resolve("mount")); // every access fails

    try (LevelDbMessageStore opened = LevelDbMessageStore.open(live, options())) {
      send(opened, 1);
      await().until(() -> !opened.archiveStatus().orElseThrow().error().isEmpty());
      mount(disk);
      assertThat(opened.awaitArchived(Duration.ofMinutes(1))).isTrue();
    }
    assertThat(onlyTimeline().gaps()).isEmpty();
  }

  @Test
  void aMovedArchiveContinues() throws Exception {
    close();
    archive = Files.move(archive, root.resolve("moved"));
    archiveOptions = ArchiveOptions.of(archive);
    start(live);
    send(1);

    assertReplays(archived());
    assertThat(status().gaps()).isZero();
  }

  @Test
  void aRestoredStoreNeedsNoneOfTheOldFiles() throws Exception {
    close();
    restore(RestorePoint.NEWEST);
    mount(bare);
    start(restored);

    assertReplays(RestorePoint.NEWEST);
    assertThat(status().gaps()).isZero();
  }

  @Test
  @Tag("slow")
  void anArchiveThatCanOnlyBeReadGetsOneGap() throws Exception {
    Path run = archiveFiles(".base").get(0).getParent();
    String id = run.getFileName().toString().replaceAll(".*-", "");
    // No commit file can be created, also not by root. The archive must not use the name meanwhile.
    hang();
    Path obstacle = Files.createDirectories(run.resolveSibling(id + "-commits.tmp/obstacle"));
    resume();
    consume(1);
    churn(3 * MIB);
    await().until(() -> status().gaps() > 0);

    await().during(Duration.ofMillis(2_200)).until(() -> !status().restorable());
    Files.delete(obstacle);
    assertReplays(archived());
    assertThat(status().gaps()).isEqualTo(1);
    assertThat(onlyTimeline().gaps()).hasSize(1);
  }
}
