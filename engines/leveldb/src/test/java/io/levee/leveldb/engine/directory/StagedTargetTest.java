package io.levee.leveldb.engine.directory;

import static io.levee.leveldb.engine.directory.StoreDirectory.INCOMPLETE_COPY;
import static io.levee.leveldb.engine.directory.StoreDirectory.INCOMPLETE_REPAIR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.engine.EngineException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StagedTargetTest {

  @TempDir private Path root;

  /** Creates the files, and the directories whose names end with a slash. */
  private void create(String names) throws IOException {
    for (String name : names.split(" +", -1)) {
      Path path = root.resolve(name);
      Files.createDirectories(name.endsWith("/") ? path : path.getParent());
      if (!name.endsWith("/")) {
        Files.writeString(path, name);
      }
    }
  }

  private List<String> tree() throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files
          .skip(1)
          .map(file -> root.relativize(file).toString().replace('\\', '/'))
          .toList();
    }
  }

  private StagedTarget target(String name) throws IOException {
    return StagedTarget.at(root.resolve(name));
  }

  private void assertRefused(String name, String words) {
    assertThatThrownBy(() -> target(name))
        .isInstanceOf(EngineException.class)
        .hasMessageContaining(words);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "s/CURRENT s/FORMAT-2 s/levee.lock",
        "s/CURRENT s/MANIFEST-000002 s/000003.mirror",
        "s/segment-0000000001",
        "s/segment-0000000001 s/levee.epoch.3/ s/CURRENT.bak",
        "s/CURRENT s/FORMAT-3 s/unknown",
        "s/incomplete-copy/",
        "s/REPAIR-INCOMPLETE/scratch/",
        "s/repair-in-progress/ s/levee.lock",
        "s/IMPORT-INCOMPLETE",
        "s/levee.creating"
      })
  void refusesEveryPathIntoAnyKindOfStore(String files) throws IOException {
    create(files + " s/.hidden/ other/");
    Files.createSymbolicLink(root.resolve("other/link"), root.resolve("s/.hidden"));

    for (String name :
        List.of(
            "s",
            "s/x",
            "s/a/b/c",
            "s/levee.convert",
            "s/levee.backup.0123456789abcdef",
            "other/../s/x",
            "other/link/x",
            "other/link/../x",
            "missing/../other/link/../x")) {
      assertRefused(name, "inside the store in " + root.toRealPath().resolve("s"));
    }
    assertThat(target("s/../x").path()).isEqualTo(root.toRealPath().resolve("x"));
  }

  @ParameterizedTest
  @CsvSource({
    "store/CURRENT, store.partial, new",
    "store/CURRENT, lock, store2/x",
    "store/CURRENT, replica.properties, new",
    "replica.properties levee.lock, raft/x, backups/x",
    "replica.properties levee.lock, incoming/store, export",
    "replica.properties levee.lock, installed, export",
    "backup.manifest pieces/, pieces/x, weekly",
    "backup.manifest pieces/, backup.new, weekly",
    "levee.lock pieces/, backup.manifest, weekly"
  })
  void refusesOnlyTheReservedNamesOfABrokerNodeOrBackup(String files, String reserved, String free)
      throws IOException {
    assertThat(target(reserved).path()).doesNotExist();
    create(files);

    assertRefused(reserved, "for its own files");
    assertThat(target(free).path()).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "notes segment-0000000001 CURRENT MANIFEST-000002",
        "20260101.log",
        "CURRENT/",
        "levee.lock levee.jsonl",
        "repair-in-progress/ levee/"
      })
  void namesThatResembleAStoresAreNoReasonToRefuse(String files) throws IOException {
    create(files);

    assertThat(target("x").path()).isEqualTo(root.toRealPath().resolve("x"));
  }

  @Test
  void refusesABrokenLink() throws IOException {
    Files.createSymbolicLink(root.resolve("link"), root.resolve("unmounted"));

    assertRefused("link", "broken symbolic link");
    assertRefused("link/x", "broken symbolic link");
  }

  @Test
  void commitsAStoreIntoAMountPointAndDropsTheScratchSpace() throws IOException {
    create("t/lost+found/");
    try (StagedTarget target = target("t")) {
      Path store = Files.createDirectory(target.stageStore(INCOMPLETE_REPAIR));
      Files.createFile(store.resolve("CURRENT"));
      Files.createFile(store.resolveSibling("scratch"));
      target.commit();
    }
    assertThat(tree()).containsExactlyInAnyOrder("t", "t/lost+found", "t/CURRENT");
  }

  @Test
  void aFailureRemovesTheParentsThatItCreatedAndFollowsNoLink() throws IOException {
    create("a/ kept/file");
    try (StagedTarget target = target("a/b/c")) {
      Files.createSymbolicLink(target.stageStore(INCOMPLETE_COPY), root.resolve("kept"));
      create("a/b/c/levee.native/library");
    }
    assertThat(tree()).containsExactlyInAnyOrder("a", "kept", "kept/file");
  }

  @Test
  void aCommitThatMeetsAForeignFileKeepsItAndTakesBackTheRest() throws IOException {
    try (StagedTarget target = target("t")) {
      Path store = Files.createDirectory(target.stageStore(INCOMPLETE_COPY));
      Files.createFile(store.resolve("CURRENT"));
      Files.createFile(store.resolve("LOG"));
      create("t/LOG");

      assertThatThrownBy(target::commit).isInstanceOf(FileAlreadyExistsException.class);
      assertThat(root.resolve("t").resolve(INCOMPLETE_COPY)).exists();
    }
    assertThat(tree()).containsExactlyInAnyOrder("t", "t/LOG");
    assertThat(root.resolve("t/LOG")).hasContent("t/LOG");
  }

  @Test
  void theSecondOfTwoCommandsLeavesTheFirstAlone() throws IOException {
    try (StagedTarget first = target("t")) {
      try (StagedTarget second = target("t")) {
        first.stageStore(INCOMPLETE_COPY);
        assertThatThrownBy(() -> second.stageStore(INCOMPLETE_REPAIR))
            .hasMessageContaining("is running or was interrupted");
      }
      assertThat(tree()).containsExactlyInAnyOrder("t", "t/" + INCOMPLETE_COPY);
    }
    assertThat(tree()).isEmpty();
  }

  @Test
  void aFileThatAppearsAtTheTargetIsNotOverwritten() throws IOException {
    try (StagedTarget target = target("out")) {
      target.stageBeside(false);
      create("out");

      assertThatThrownBy(target::commit).hasMessageContaining("already exists");
    }
    assertThat(tree()).containsExactly("out");
    assertThat(root.resolve("out")).hasContent("out");
  }
}
