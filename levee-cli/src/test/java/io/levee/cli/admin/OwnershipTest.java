package io.levee.cli.admin;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.attribute.PosixFilePermissions.fromString;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.cli.BranchStore;
import io.levee.cli.FileTree;
import io.levee.engine.EngineException;
import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only root can change owners, so these tests are skipped for other users. */
@SuppressWarnings("try")
final class OwnershipTest {

  private static final int ROOT = 0;
  private static final int BROKER = 12_345;
  private static final int OPERATOR = 23_456;

  @TempDir private Path directory;
  private Path store;

  @BeforeEach
  void createAStoreOfTheBrokersUser() throws IOException {
    assumeTrue(Platform.isRoot(), "needs root");
    store = directory.resolve("data");
    new BranchStore(store).prepare("body");
    give(store, BROKER);
  }

  private static Path give(Path top, int id) throws IOException {
    for (Path path : FileTree.paths(top)) {
      Files.setAttribute(path, "unix:uid", id);
      Files.setAttribute(path, "unix:gid", id);
    }
    return top;
  }

  private static int user(Path path) throws IOException {
    return (int) Files.getAttribute(path, "unix:uid", NOFOLLOW_LINKS);
  }

  private static void assertOwned(Path top, int id) throws IOException {
    for (Path path : FileTree.paths(top)) {
      assertThat(Files.readAttributes(path, "unix:uid,gid").values())
          .as("%s", path)
          .containsOnly(id);
    }
  }

  private StorePlace place() {
    return StorePlace.in(store, warning -> {});
  }

  @Test
  void everyWayToOpenAStoreKeepsItsOwner() throws IOException {
    place().open().close();
    assertOwned(store, BROKER);
    place().openOrMake().close();
    assertOwned(store, BROKER);
    place().openEngine().close();
    assertOwned(store, BROKER);
  }

  @Test
  void aFailedOpeningKeepsTheOwner() throws IOException {
    Files.delete(store.resolve("levee.lock"));
    Files.writeString(store.resolve("CURRENT"), "damaged");

    assertThatThrownBy(() -> place().open()).isInstanceOf(EngineException.class);

    assertThat(store.resolve("levee.lock")).exists();
    assertOwned(store, BROKER);
  }

  @Test
  void newFilesGetTheModeOfTheStoresFilesEvenInRootsMountPoint() throws IOException {
    Files.setAttribute(store, "unix:uid", ROOT);
    Files.setPosixFilePermissions(store.resolve("levee.lock"), fromString("rw-rw----"));
    Path file = store.resolve("levee.new");

    try (Ownership ownership = Ownership.of(store)) {
      Files.setPosixFilePermissions(Files.createFile(file), fromString("---------"));
    }

    assertOwned(file, BROKER);
    assertThat(Files.getPosixFilePermissions(file)).isEqualTo(fromString("rw-rw----"));
    assertThat(user(store)).isEqualTo(ROOT);
  }

  @Test
  void aCopyBelongsToItsTargetsOwnerThenToItsSourcesOwner() throws IOException {
    Path home = give(Files.createDirectory(directory.resolve("home")), OPERATOR);
    Path prepared = give(Files.createDirectory(home.resolve("prepared")), OPERATOR);

    try (Ownership first = Ownership.ofCopy(store, home.resolve("new/copy"));
        Ownership second = Ownership.ofCopy(store, prepared);
        Ownership third = Ownership.of(home.resolve("restored"), store)) {
      for (String name : new String[] {"new/copy", "prepared", "restored"}) {
        Files.createFile(Files.createDirectories(home.resolve(name)).resolve("file"));
      }
    }

    assertOwned(home.resolve("new"), BROKER);
    assertOwned(prepared, OPERATOR);
    assertOwned(home.resolve("restored"), OPERATOR);
  }

  @Test
  void aRefusedTargetOfRootIsLeftAlone() throws IOException {
    Path etc = Files.createDirectory(directory.resolve("etc"));
    Files.createFile(etc.resolve("settings"));

    Ownership.ofCopy(store, etc).close();

    assertOwned(etc, ROOT);
  }

  @Test
  void linksDoNotLeadOutOfTheStore() throws IOException {
    Path outside = Files.createDirectory(directory.resolve("outside"));
    Path file = Files.createFile(outside.resolve("file"));
    Files.setLastModifiedTime(file, FileTime.fromMillis(0));
    Files.createSymbolicLink(store.resolve("levee.directory"), outside);
    Files.createSymbolicLink(store.resolve("levee.file"), file);
    Files.createLink(store.resolve("levee.hard"), file);

    place().open().close();

    assertOwned(outside, ROOT);
  }
}
