package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.store.Bytes;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups that succeed, and backups that are cut short. */
final class StoreBackupTest extends BackupCase {

  @Test
  void aStoppedStoreIsOnlyReadAndComesBackEntryForEntry() throws IOException {
    open(live, 500).close();
    Map<Path, String> before = files(live);

    BackupInfo info = create();

    assertThat(files(live)).isEqualTo(before);
    assertThat(info.copiedBytes()).isEqualTo(info.bytes()).isGreaterThan(2_000_000);
    assertThat(restore(restored)).isEqualTo(info);
    assertThat(entries(restored)).isEqualTo(entries(live));
    assertThat(create().copiedBytes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void aSecondBackupCopiesWhatChangedAndDropsWhatIsGone(boolean byDirectory) throws IOException {
    BackupInfo second;
    try (LevelDbMessageStore store = open(live, 4_000)) {
      BackupInfo first = byDirectory ? create() : store.backupTo(backup);
      StoreTransaction transaction = store.begin();
      store
          .browse(QUEUE, PageRequest.first(500))
          .items()
          .forEach(message -> transaction.acknowledge(message.position()));
      transaction.commit();
      send(store, 10);

      second = byDirectory ? create() : store.backupTo(backup);

      assertThat(second.commitNumber()).isEqualTo(first.commitNumber() + 2);
      assertThat(second.copiedBytes()).isBetween(40_000L, first.bytes() / 4);
    }
    List<Path> pieces = list(backup.resolve("pieces"));
    assertThat(pieces.stream().mapToLong(file -> file.toFile().length()).sum())
        .isEqualTo(second.bytes());
    restore(restored);
    assertThat(entries(restored)).isEqualTo(entries(live));
    assertThat(list(live)).noneMatch(file -> file.toString().contains("levee.backup"));
  }

  @Test
  void commitsDuringABackupAreNeitherBlockedNorInIt() {
    try (LevelDbMessageStore store = open(live, 1_000)) {
      store.backupTo(
          backup, (phase, done, total) -> CompletableFuture.runAsync(() -> send(store, 1)).join());
      assertThat(store.find(QUEUE).orElseThrow().messageCount()).isGreaterThan(1_000);
    }
    restore(restored);
    try (MessageStore store = LevelDbMessageStore.openReadOnly(restored, OPTIONS)) {
      assertThat(store.browse(QUEUE, PageRequest.first(2_000)).items()).hasSize(1_000);
    }
  }

  @Test
  void anInterruptedBackupLeavesThePreviousOneWhole() throws IOException {
    open(live, 100).close();
    create();
    Map<Bytes, Bytes> first = entries(live);
    Map<Path, String> pieces = files(backup.resolve("pieces"));
    open(live, 1_000).close();

    ProgressListener interrupting =
        (phase, done, total) -> {
          if (done > 1_000_000) {
            Thread.currentThread().interrupt();
          }
        };
    assertRefused(
        Code.INTERRUPTED, "interrupted", () -> StoreBackup.create(live, backup, interrupting));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(files(backup.resolve("pieces"))).isEqualTo(pieces);
    restore(restored);
    assertThat(entries(restored)).isEqualTo(first);
  }

  @Test
  void thePiecesOfAKilledFirstBackupAreNoBackupButAreReused() throws IOException {
    open(live, 100).close();
    create();
    Files.move(backup.resolve("backup.manifest"), backup.resolve("backup.new"));

    assertRefused(Code.CORRUPT, "incomplete", () -> restore(restored));
    assertThat(create().copiedBytes()).isZero();
    assertThat(verify().warnings()).isEmpty();
  }

  @Test
  void closingTheStoreEndsItsBackup() {
    LevelDbMessageStore store = open(live, 1_000);
    AtomicReference<CompletableFuture<Void>> closing = new AtomicReference<>();
    ProgressListener closes =
        (phase, done, total) -> {
          closing.set(CompletableFuture.runAsync(store::close));
          while (isOpen(store)) {
            Thread.onSpinWait();
          }
        };

    assertRefused(Code.STORE_CLOSED, "closed", () -> store.backupTo(backup, closes));

    closing.get().join();
    assertThat(backup).doesNotExist();
  }

  private static boolean isOpen(MessageStore store) {
    try {
      store.begin().rollback();
      return true;
    } catch (StoreException e) {
      return false;
    }
  }

  @Test
  void aRestoreIsNoStoreUntilItHasEnded() {
    open(live, 500).close();
    create();
    AtomicBoolean tried = new AtomicBoolean();

    StoreBackup.restore(
        backup,
        restored,
        OPTIONS,
        (phase, done, total) -> {
          assertThatThrownBy(() -> LevelDbMessageStore.open(restored, OPTIONS))
              .hasMessageContainingAll("incomplete-copy", "restore again");
          assertThatThrownBy(() -> LevelDbMessageStore.openReadOnly(restored, OPTIONS))
              .hasMessageContaining("restore again");
          tried.set(true);
        });

    assertThat(tried).isTrue();
  }

  @Test
  void aBrokersStoreIsRestoredAsABrokersDirectory() throws IOException {
    Path store = live.resolve("store");
    open(store, 1).close();
    Files.writeString(live.resolve("broker"), "Zürich 1\n");
    StoreBackup.create(store, backup, ProgressListener.NONE);

    restore(restored);
    assertThat(Files.readString(restored.resolve("broker"))).isEqualTo("Zürich 1\n");
    assertThat(entries(restored.resolve("store"))).isEqualTo(entries(store));

    Files.move(store, root.resolve("old"));
    restore(store);
    assertThat(entries(store)).isEqualTo(entries(root.resolve("old")));
  }
}
