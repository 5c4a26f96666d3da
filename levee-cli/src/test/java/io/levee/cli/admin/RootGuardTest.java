package io.levee.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.cli.FileTree;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Root's commands on the files of a broker's user, who owns {@code data} and {@code mount/*}. */
final class RootGuardTest {

  @TempDir private static Path root;

  @BeforeAll
  static void createStores() throws IOException {
    assumeTrue(Platform.isRoot(), "needs root");
    Files.writeString(root.resolve("in"), "{\"destination\":\"orders\",\"body\":\"x\"}");
    succeed("import ~/in ~/data/levee --create");
    succeed("backup ~/data/levee ~/data/backup");
    succeed("restore ~/data/backup ~/mount");
    succeed("restore ~/data/backup ~/adopted");
    for (String top : new String[] {"data", "mount"}) {
      for (Path path : FileTree.paths(root.resolve(top))) {
        Files.setAttribute(path, "unix:uid", 12_345);
      }
    }
    Files.setAttribute(root.resolve("mount"), "unix:uid", 0);
    Files.setAttribute(root.resolve("adopted"), "unix:uid", 12_345);
    Files.createDirectory(root.resolve("data/roots"));
  }

  private static String expand(String line) {
    return line.replace("~", root.toString());
  }

  private static Levee.Result run(String line) {
    return Levee.run((Object[]) expand(line).split(" ", -1));
  }

  private static void succeed(String line) {
    run(line).assertDone();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "purge ~/data/levee orders --yes",
        "purge ~/mount orders --yes",
        "xa rollback ~/data/levee --all --yes",
        "shell ~/data/levee",
        "shell ~/data/new/levee",
        "import ~/in ~/data/levee --again",
        "import ~/in ~/data/new",
        "import --undo ~/data/levee",
        "convert ~/data/levee --to rocksdb",
        "cluster detach ~/data/levee",
        "broker --directory ~/data/levee --port 0",
        "backup ~/data/levee ~/data/backup",
        "restore ~/data/backup ~/data/new",
        "repair ~/data/levee --to ~/data/new",
        "export ~/data/levee --kahadb ~/kahadb",
        "export ~/data/levee --kahadb ~/data/new --trial"
      })
  void aWriteStopsBeforeItBeginsAndPrintsTheLineToUse(String line) throws IOException {
    Map<Path, String> before = FileTree.state(root);

    Levee.Result result = run(line);

    assertThat(result.status()).as("%s", result).isEqualTo(Exit.FAILED);
    assertThat(result.err()).hasSize(2).endsWith("  sudo -u '#12345' levee " + expand(line));
    assertThat(result.err().getFirst()).contains("belongs to user 12345");
    assertThat(FileTree.state(root)).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "check ~/data/levee",
        "purge ~/data/levee orders --dry-run",
        "export ~/data/levee ~/data/export.jsonl",
        "export ~/data/levee --kahadb ~/trial --trial",
        "backup ~/data/levee ~/data/second-backup",
        "repair ~/data/levee --to ~/repaired",
        "restore ~/data/backup ~/data/roots",
        "purge ~/adopted orders --yes"
      })
  void rootReadsAnyStoreAndWritesItsOwn(String line) throws IOException {
    Map<Path, String> before = FileTree.state(root.resolve("data/levee"));

    succeed(line);

    assertThat(FileTree.state(root.resolve("data/levee"))).isEqualTo(before);
  }

  /** An NFS mount with root_squash gives root's files to another user. */
  @Test
  void rootUpdatesABackupOfAThirdUser(@TempDir Path mount) throws IOException {
    succeed("backup ~/data/levee " + mount);
    for (Path path : FileTree.paths(mount)) {
      Files.setAttribute(path, "unix:uid", 65_534);
    }

    succeed("backup ~/data/levee " + mount);
  }
}
