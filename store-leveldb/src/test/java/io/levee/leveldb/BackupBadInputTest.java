package io.levee.leveldb;

import static io.levee.store.StoreException.Code.CORRUPT;
import static io.levee.store.StoreException.Code.DIRECTORY_LOCKED;
import static io.levee.store.StoreException.Code.DIRECTORY_UNUSABLE;
import static io.levee.store.StoreException.Code.DISK_FULL;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Wrong directories, damage and full disks. */
final class BackupBadInputTest extends BackupCase {

  @Test
  void whatIsNoStoreOrNoBackupCreatesNothing() throws IOException {
    assertRefused(DIRECTORY_UNUSABLE, "no Levee store", this::create);
    assertRefused(DIRECTORY_UNUSABLE, "no Levee backup", this::verify);
    assertRefused(DIRECTORY_UNUSABLE, "no Levee backup", () -> restore(restored));
    assertThat(list(root)).isEmpty();
  }

  @Test
  void targetsThatAreInUseAreRefused() throws IOException {
    Path notes = Files.writeString(Files.createDirectory(restored).resolve("notes"), "text");
    try (LevelDbMessageStore store = open(live, 1)) {
      store.backupTo(backup);
      assertRefused(DIRECTORY_UNUSABLE, "contains 'notes'", () -> store.backupTo(restored));
      assertRefused(DIRECTORY_UNUSABLE, "not a directory", () -> store.backupTo(notes));
      assertRefused(DIRECTORY_UNUSABLE, "inside the store", () -> store.backupTo(live));
      assertRefused(DIRECTORY_UNUSABLE, "inside the store", () -> restore(live.resolve("a/b")));
      assertRefused(DIRECTORY_UNUSABLE, "not empty", () -> restore(restored));
      assertRefused(DIRECTORY_UNUSABLE, "not empty", () -> restore(live));
      send(store, 1);
    }
    assertThat(list(restored)).containsExactly(notes);
  }

  @Test
  void aBackupIsReplacedOnlyByALaterStateOfItsStore() {
    BackupInfo kept;
    try (LevelDbMessageStore store = open(live, 1)) {
      store.checkpointTo(restored);
      send(store, 1);
      kept = store.backupTo(backup);
    }
    try (LevelDbMessageStore other = open(root.resolve("other"), 1)) {
      assertRefused(DIRECTORY_UNUSABLE, "another store", () -> other.backupTo(backup));
    }
    assertRefused(
        DIRECTORY_UNUSABLE,
        "newer than the store",
        () -> StoreBackup.create(restored, backup, ProgressListener.NONE));
    assertThat(verify().commitNumber()).isEqualTo(kept.commitNumber());
  }

  @Test
  void aBackupThatIsBeingWrittenIsLocked() {
    AtomicBoolean tried = new AtomicBoolean();
    try (LevelDbMessageStore store = open(live, 1)) {
      store.backupTo(
          backup,
          (phase, done, total) -> {
            assertRefused(DIRECTORY_LOCKED, "Another backup", this::create);
            assertRefused(DIRECTORY_LOCKED, "Another backup", () -> restore(restored));
            tried.set(true);
          });
    }
    assertThat(tried).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"flipped", "truncated", "missing"})
  void aDamagedPieceIsFoundAndTheNextBackupReplacesIt(String damage) throws IOException {
    open(live, 300).close();
    create();
    Path piece = largestIn(backup.resolve("pieces"), "");
    switch (damage) {
      case "flipped" -> flipMiddleByte(piece);
      case "truncated" -> Files.write(piece, new byte[0]);
      default -> Files.delete(piece);
    }

    assertRefused(CORRUPT, piece.toString(), this::verify);
    assertRefused(CORRUPT, piece.toString(), () -> restore(restored.resolve("deeper")));
    assertThat(restored).doesNotExist();

    assertThat(create().warnings()).singleElement().asString().contains("damaged files (1)");
    restore(restored);
    assertThat(entries(restored)).isEqualTo(entries(live));
  }

  @Test
  void anyFlippedByteOrCutInTheManifestIsFound() throws IOException {
    open(live, 1).close();
    create();
    Path manifest = backup.resolve("backup.manifest");
    String whole = Files.readString(manifest);
    for (int at = 0; at < whole.length(); at += 7) {
      char flipped = (char) (whole.charAt(at) ^ 1);
      Files.writeString(manifest, whole.substring(0, at) + flipped + whole.substring(at + 1));
      assertRefused(CORRUPT, "backup.manifest is damaged", this::verify);
      Files.writeString(manifest, whole.substring(0, at));
      assertRefused(CORRUPT, "backup.manifest is damaged", this::verify);
    }
  }

  @Test
  void aDamagedStoreDoesNotReplaceItsBackup() throws IOException {
    open(live, 300).close();
    create();
    flipMiddleByte(largestIn(live, "segment-"));

    assertRefused(CORRUPT, "The store is damaged", this::create);
    try (LevelDbMessageStore store = open(live, 1)) {
      assertRefused(CORRUPT, "The store is damaged", this::create);
      assertRefused(CORRUPT, "The store is damaged", () -> store.backupTo(backup));
      send(store, 1);
    }
    assertThat(verify().bytes()).isGreaterThan(300 * 4_000);
  }

  @Test
  void aValueWithABrokenSealIsDamageToo() {
    open(live, 1).close();
    try (Engine engine = LevelDbEngine.open(live, OPTIONS.engineOptions()).engine()) {
      Batch batch = new Batch();
      batch.put(new byte[] {0x50, 0, 0, 0, 1, 'k'}, new byte[] {1, 2, 3, 4, 5});
      engine.write(batch, Durability.SYNC);
    }

    assertRefused(CORRUPT, "does not match its checksum", this::create);
  }

  @Test
  void aBrokersRestoreThatFailsAtItsLastStepLeavesNothing() throws IOException {
    open(live.resolve("store"), 1).close();
    Files.writeString(live.resolve("broker"), "main\n");
    create();
    ProgressListener obstacle =
        (phase, done, total) -> restored.resolve("store/CURRENT/obstacle").toFile().mkdirs();

    assertRefused(
        DIRECTORY_UNUSABLE,
        "CURRENT",
        () -> StoreBackup.restore(backup, restored, OPTIONS, obstacle));

    assertThat(restored).doesNotExist();
  }

  @Test
  void aRestoreOntoAFullDiskLeavesNothing() {
    open(live, 1).close();
    create();
    StoreOptions noRoom = OPTIONS.withDiskReserveBytes(1L << 50);

    assertRefused(
        DISK_FULL,
        "Nothing was restored",
        () -> StoreBackup.restore(backup, restored, noRoom, ProgressListener.NONE));
    assertThat(restored).doesNotExist();
  }

  @Test
  void aRefusedBackupLeavesItsTargetAsItWas() throws IOException {
    open(live, 300).close();
    create();
    Files.delete(backup.resolve("levee.lock")); // as in a copy of the backup
    List<Path> before = list(backup);
    try (LevelDbMessageStore other = open(root.resolve("other"), 1)) {
      assertRefused(DIRECTORY_UNUSABLE, "another store", () -> other.backupTo(backup));
    }
    assertThat(list(backup)).containsExactlyInAnyOrderElementsOf(before);

    flipMiddleByte(largestIn(live, "segment-"));
    Files.createDirectory(restored);
    for (Path target : List.of(restored, restored.resolve("new/deeper"))) {
      assertRefused(
          CORRUPT,
          "The store is damaged",
          () -> StoreBackup.create(live, target, ProgressListener.NONE));
      assertThat(restored).isEmptyDirectory();
    }
  }
}
