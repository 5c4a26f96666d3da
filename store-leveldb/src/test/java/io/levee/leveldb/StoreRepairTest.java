package io.levee.leveldb;

import static io.levee.testkit.contract.ErrorCodes.assertCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.NameResolver;
import io.levee.store.ProgressListener;
import io.levee.store.RepairReport;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.testkit.StoreText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The repair of a directory. What is rebuilt from which records is tested in {@code repair}. */
class StoreRepairTest {

  private static final StoreOptions OPTIONS = StoreOptions.DEFAULT.withDiskReserveBytes(0);
  private static final Destination ORDERS = Destination.queue("orders");

  @TempDir Path temp;
  private Path source;
  private Path target;
  private String contents;

  @BeforeEach
  void fill() {
    source = temp.resolve("source");
    target = temp.resolve("new/target");
    try (MessageStore store = LevelDbMessageStore.open(source, OPTIONS)) {
      store.declare(ORDERS, DestinationOptions.DEFAULT);
      StoreTransaction transaction = store.begin();
      for (int i = 0; i < 50; i++) {
        transaction.enqueue(ORDERS, Message.of(Bytes.utf8("h" + i), Bytes.wrap(new byte[i * 200])));
      }
      transaction.commit();
      contents = StoreText.describe(store);
    }
  }

  private RepairReport repair(Path to, StoreOptions options, ProgressListener progress) {
    return StoreRepair.repair(source, to, options, NameResolver.NONE, progress);
  }

  private void assertRefused(Path to, StoreOptions options, Code code, String text) {
    assertCode(code, () -> repair(to, options, ProgressListener.NONE)).hasMessageContaining(text);
  }

  @Test
  void aStoreWithoutItsManifestIsRepairedWithoutLoss() throws IOException {
    Files.delete(source.resolve(Files.readString(source.resolve("CURRENT")).strip()));

    RepairReport report = repair(target, OPTIONS, ProgressListener.NONE);

    assertThat(report.damage()).isNotEmpty();
    assertThat(report.lossless()).isTrue();
    assertThat(report.lines())
        .endsWith("queue://orders: 50 saved, 0 lost", "Messages in total: 50 saved, 0 lost");
    try (MessageStore store = LevelDbMessageStore.openExisting(target, OPTIONS)) {
      assertThat(StoreText.describe(store)).isEqualTo(contents);
    }
  }

  @Test
  void theTargetDoesNotOpenBeforeTheRepairIsFinished() {
    Set<String> phases = new HashSet<>();
    repair(
        target,
        OPTIONS,
        (phase, done, total) -> {
          if (phases.add(phase)) {
            assertThatThrownBy(() -> LevelDbMessageStore.open(target, OPTIONS))
                .hasMessageContaining("REPAIR-INCOMPLETE");
            assertRefused(
                target, OPTIONS, Code.DIRECTORY_UNUSABLE, "is running or was interrupted");
          }
        });
    assertThat(phases).contains("Copying messages");
  }

  @Test
  void aPartialImportStaysMarked() throws IOException {
    Files.createFile(source.resolve("IMPORT-INCOMPLETE"));

    repair(target, OPTIONS, ProgressListener.NONE);

    assertThatThrownBy(() -> LevelDbMessageStore.open(target, OPTIONS))
        .hasMessageContaining("An import into");
  }

  @Test
  void aTargetThatIsNotEmptyIsLeftAlone() throws IOException {
    Path file = Files.writeString(Files.createDirectories(target).resolve("notes.txt"), "mine");

    assertRefused(
        target, OPTIONS, Code.DIRECTORY_UNUSABLE, "is not empty: it contains 'notes.txt'");
    assertRefused(file, OPTIONS, Code.DIRECTORY_UNUSABLE, "is not a directory");
    assertThat(target.toFile().list()).containsExactly("notes.txt");
  }

  @Test
  void aTargetInsideTheSourceIsRefusedEvenThroughALink() throws IOException {
    Path link = Files.createSymbolicLink(temp.resolve("link"), source);

    assertRefused(
        link.resolve("new"), OPTIONS, Code.DIRECTORY_UNUSABLE, "inside the damaged store");
    assertRefused(source, OPTIONS, Code.DIRECTORY_UNUSABLE, "inside the damaged store");
  }

  @Test
  void aFullDiskLeavesNothingBehind() {
    assertRefused(target, OPTIONS.withDiskReserveBytes(1L << 50), Code.DISK_FULL, "too full");
    assertThat(target.getParent()).doesNotExist();
  }

  @Test
  void aStoreInUseIsRefused() {
    try (MessageStore store = LevelDbMessageStore.open(source, OPTIONS)) {
      assertRefused(target, OPTIONS, Code.DIRECTORY_LOCKED, source.getFileName().toString());
      assertThat(StoreText.describe(store)).isEqualTo(contents);
    }
    assertThat(target).doesNotExist();
  }

  @Test
  void aDirectoryWithoutAStoreIsRefused() {
    source = temp.resolve("missing");
    assertRefused(target, OPTIONS, Code.DIRECTORY_UNUSABLE, "no Levee store");
    assertThat(target).doesNotExist();
  }
}
