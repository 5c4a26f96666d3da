package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.engine.Engine;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store that has an archive keeps it until it is switched off. */
final class ArchiveSwitchTest extends ArchiveCase {

  private Path checkpoint;

  @BeforeEach
  void archiveThreeMessages() throws InterruptedException {
    checkpoint = root.resolve("checkpoint");
    start(live);
    send(3);
    store.checkpointTo(checkpoint);
    close();
  }

  private static void assertOpensWithoutArchive(Path directory) {
    try (MessageStore opened = LevelDbMessageStore.open(directory, OPTIONS)) {
      assertThat(opened.archiveStatus()).isEmpty();
      assertThat(opened.browse(QUEUE, PageRequest.first(10)).items()).hasSize(3);
    }
  }

  @Test
  void openingWithoutTheArchiveIsRefusedAndCostsNoGap() throws Exception {
    var before = entries(live);

    assertThatThrownBy(() -> LevelDbMessageStore.open(live, OPTIONS))
        .isInstanceOf(StoreException.class)
        .hasMessageContainingAll("has an archive in " + archive, "=none", "withoutArchive()");
    Engine own = LevelDbEngine.open(live, OPTIONS.engineOptions()).engine();
    assertThatThrownBy(() -> LevelDbMessageStore.open(own, OPTIONS))
        .hasMessageContaining("has an archive");

    assertThat(entries(live)).isEqualTo(before);
    start(live);
    assertThat(status().gaps()).isZero();
  }

  @Test
  void oneOpeningSwitchesItOffEvenWithoutACommit() throws Exception {
    LevelDbMessageStore.open(live, OPTIONS.withoutArchive()).close();

    assertOpensWithoutArchive(live);
    assertThat(live.resolve("levee.archive-hint")).doesNotExist();

    start(live);
    assertThat(status().gaps()).isOne();
    close();
    assertThatThrownBy(() -> LevelDbMessageStore.open(live, OPTIONS))
        .hasMessageContaining("has an archive");
  }

  @Test
  void aToolsCommitsKeepTheArchiveOn() {
    Engine tool = LevelDbEngine.open(live, options().engineOptions()).engine();
    try (MessageStore edited = LevelDbMessageStore.open(tool, OPTIONS)) {
      send(edited, 1);
    }
    LevelDbMessageStore.openReadOnly(live, OPTIONS).close();

    assertThatThrownBy(() -> LevelDbMessageStore.open(live, OPTIONS))
        .hasMessageContaining("has an archive");
  }

  @Test
  void restoredStoresStopArchivingOnlyWhenAskedAndLeaveTheArchiveAlone() throws Exception {
    var archived = files(archive);
    create();
    restore(root.resolve("from-backup"));
    restore(RestorePoint.NEWEST);

    for (Path directory : List.of(root.resolve("from-backup"), restored)) {
      Path request = directory.resolve("levee.archive-off");
      LevelDbMessageStore.openReadOnly(directory, OPTIONS).close();
      assertThatThrownBy(() -> LevelDbMessageStore.open(directory, OPTIONS))
          .hasMessageEndingWith("create the empty file " + request);
      Files.createFile(request);
      assertOpensWithoutArchive(directory);
      assertThat(request).doesNotExist();
      assertOpensWithoutArchive(directory);
    }
    assertOpensWithoutArchive(checkpoint);
    assertThat(files(archive)).isEqualTo(archived);
  }

  @Test
  void aBackupFromAfterTheSwitchNeedsNoArchive() {
    LevelDbMessageStore.open(live, OPTIONS.withoutArchive()).close();
    create();
    restore(restored);

    assertOpensWithoutArchive(restored);
  }

  @Test
  void aRequestOutlastsAToolButNotAStartWithTheArchive() throws Exception {
    Path request = Files.createFile(live.resolve("levee.archive-off"));
    Engine tool = LevelDbEngine.open(live, options().engineOptions()).engine();
    LevelDbMessageStore.open(tool, OPTIONS).close();
    assertThat(request).exists();

    LevelDbMessageStore.open(live, options()).close();

    assertThat(request).doesNotExist();
    assertThatThrownBy(() -> LevelDbMessageStore.open(live, OPTIONS))
        .hasMessageContaining("has an archive");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRepairedStoreKeepsItsArchiveOnANewTimeline(boolean edited) throws Exception {
    Path repaired = root.resolve("repaired");
    StoreRepair.repair(live, repaired, ProgressListener.NONE);
    if (edited) {
      Engine tool = LevelDbEngine.open(repaired, options().engineOptions()).engine();
      try (MessageStore editing = LevelDbMessageStore.open(tool, OPTIONS)) {
        send(editing, 1);
      }
    }

    assertThatThrownBy(() -> LevelDbMessageStore.open(repaired, OPTIONS).close())
        .hasMessageContainingAll("has an archive", "=none");

    clock.advance(Duration.ofSeconds(1));
    start(repaired);
    long commit = send(1);
    archived();
    assertThat(status().gaps()).isZero();
    assertThat(report().faults()).isEmpty();
    assertThat(report().timelines()).hasSize(2);
    Files.createFile(report().timelines().getFirst().retirementFile());
    assertThat(assertReplays(RestorePoint.NEWEST)).isEqualTo(commit);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theArchiveCanBeSwitchedOffBeforeOrAfterARepair(boolean before) {
    Path repaired = root.resolve("repaired");
    if (before) {
      LevelDbMessageStore.open(live, OPTIONS.withoutArchive()).close();
    }
    StoreRepair.repair(live, repaired, ProgressListener.NONE);
    if (!before) {
      LevelDbMessageStore.open(repaired, OPTIONS.withoutArchive()).close();
    }

    assertOpensWithoutArchive(repaired);
  }
}
