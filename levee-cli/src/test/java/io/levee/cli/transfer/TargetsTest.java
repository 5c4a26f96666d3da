package io.levee.cli.transfer;

import static io.levee.cli.transfer.Transfers.fail;
import static io.levee.cli.transfer.Transfers.succeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreBackup;
import io.levee.leveldb.StoreRepair;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every command that writes a file or directory applies the same rules to its target. */
class TargetsTest {

  @TempDir private Path root;
  private Path input;
  private Path source;
  private Path other;
  private Path backup;

  @BeforeEach
  void createStores() throws IOException {
    input = Transfers.write(root, "{'destination':'orders','body':'one'}");
    source = root.resolve("source");
    other = root.resolve("other");
    backup = root.resolve("backup");
    succeed("import", input, source);
    succeed("import", input, other);
    succeed("backup", source, backup);
  }

  /** Each lacks its last argument, the target. */
  private List<List<Object>> commands() {
    return List.of(
        List.of("backup", source),
        List.of("restore", backup),
        List.of("repair", source, "--to"),
        List.of("import", input),
        List.of("export", source),
        List.of("export", source, "--kahadb"),
        List.of("browse", source, "orders", "--save-body"));
  }

  private static Object[] with(List<Object> command, Path target) {
    return Stream.concat(command.stream(), Stream.of(target)).toArray();
  }

  @Test
  void noCommandCreatesAnythingInsideAStore() throws IOException {
    Path link = Files.createSymbolicLink(root.resolve("link"), other.resolve("store/levee.native"));
    Files.createDirectories(other.resolve("store/levee.native"));
    List<String> before = Transfers.files(root);

    for (List<Object> command : commands()) {
      for (Path target : List.of(other.resolve("store/x"), link.resolve("../x"))) {
        assertThat(fail(with(command, target))).contains("inside the store");
      }
      assertThat(fail(with(command, source.resolve("store/x")))).contains("inside");
      assertThat(fail(with(command, backup.resolve("pieces/x")))).contains("its own files");
    }
    assertThat(fail("shell", other.resolve("store/x"))).contains("inside the store");
    assertThat(fail("demo", "--directory", other.resolve("store/x"))).contains("inside the store");

    assertThat(Transfers.files(root)).isEqualTo(before);
  }

  @Test
  @SuppressWarnings("try") // the second store is only held
  void noMethodCreatesAnythingInsideARunningStore() {
    Path target = other.resolve("store/a/b");
    Path store = source.resolve("store");
    try (var running = LevelDbMessageStore.open(other.resolve("store"), Transfers.OPTIONS)) {
      assertRefused(() -> StoreRepair.repair(store, target, ProgressListener.NONE));
      assertRefused(() -> StoreBackup.create(source, target, ProgressListener.NONE));
      assertRefused(() -> StoreBackup.restore(backup, target));
      try (var open = LevelDbMessageStore.open(store, Transfers.OPTIONS)) {
        assertRefused(() -> open.backupTo(target));
        assertRefused(() -> open.checkpointTo(target));
      }
    }
    assertThat(target.getParent()).doesNotExist();
  }

  private static void assertRefused(ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContaining("inside the store")
        .isInstanceOfSatisfying(
            StoreException.class,
            e -> assertThat(e.code()).isEqualTo(StoreException.Code.DIRECTORY_UNUSABLE));
  }

  @Test
  void everyCommandCanWriteBesideABrokersStore() {
    int number = 0;
    for (List<Object> command : commands()) {
      Path target = other.resolve("x" + number++);
      succeed(with(command, target));
      assertThat(target).exists();
    }
    succeed("check", other);
  }

  @Test
  void aStoreOrBackupCanGoIntoAMountPointOrBelowMissingParents() throws IOException {
    for (List<Object> command : commands().subList(0, 4)) {
      Path mount = root.resolve("mount-" + command.get(0));
      Path found = Files.createDirectories(mount.resolve("lost+found"));
      succeed(with(command, mount));
      assertThat(found).exists();

      assertThat(succeed(with(command, root.resolve("gone/../a/" + command.get(0)))).err())
          .isEmpty();
      assertThat(root.resolve("a/" + command.get(0))).isNotEmptyDirectory();
    }
    assertThat(root.resolve("gone")).doesNotExist();
  }

  @Test
  void aFailedRestoreKeepsAFileThatItDidNotCreate() {
    Path store = root.resolve("restored/store");
    ProgressListener failing =
        (phase, done, total) -> {
          assertThat(store.resolve("notes").toFile().mkdir()).isTrue();
          throw new IllegalStateException("cancelled");
        };

    assertThatThrownBy(
            () -> StoreBackup.restore(backup, store.getParent(), Transfers.OPTIONS, failing))
        .hasMessage("cancelled");
    assertThat(store.toFile().list()).containsExactly("notes");
  }

  @Test
  void aFirstBackupKeepsAFileWithItsTemporaryName() throws IOException {
    Path directory = Files.createDirectory(root.resolve("mine"));
    Path file = Files.writeString(directory.resolve("backup.new"), "mine");

    assertThat(fail("backup", source, directory)).contains("contains 'backup.new'");
    assertThat(file).hasContent("mine");
  }
}
