package io.levee.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.cli.FileTree;
import io.levee.cli.Levee;
import io.levee.cli.Main;
import io.levee.cli.console.Exit;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.testkit.process.Platform;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the broker's user, an operator in its group and a stranger can do with a store's files. */
@Tag("slow")
final class OtherUsersTest {

  private static final int GROUP = 12_345;
  private static final User BROKER = new User(GROUP, GROUP, "007");
  private static final User OPERATOR = new User(23_456, GROUP, "022");
  private static final User STRANGER = new User(34_567, 34_567, "022");

  @TempDir private static Path root;
  private static Path libraries;

  private record Result(int status, String output) {}

  /** Each has a primary group of its own. */
  private record User(int id, int group, String umask) {

    Process start(List<String> command) throws IOException {
      List<String> line =
          new ArrayList<>(
              List.of("setpriv", "--reuid=" + id, "--regid=" + id, "--groups=" + group));
      line.addAll(List.of("sh", "-c", "umask " + umask + " && exec \"$@\"", "sh"));
      line.addAll(command);
      return new ProcessBuilder(line).directory(root.toFile()).redirectErrorStream(true).start();
    }

    Result run(List<String> command) throws Exception {
      Process process = start(command);
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      return new Result(process.waitFor(), output);
    }

    String does(String arguments) throws Exception {
      Result result = run(levee(arguments));
      assertThat(result.status()).as("%s: %s", arguments, result.output()).isEqualTo(Exit.DONE);
      return result.output();
    }

    List<String> readableFiles(String directory) throws Exception {
      return run(List.of("sh", "-c", "find " + directory + " -type f -readable 2>/dev/null"))
          .output()
          .lines()
          .toList();
    }
  }

  /** The build's own class path may be in root's home. */
  @BeforeAll
  static void installWhereAllCanRead() throws IOException {
    assumeTrue(Platform.isRoot() && Platform.isLinux(), "needs root");
    chmod(root, 0755);
    libraries = chmod(Files.createDirectory(root.resolve("lib")), 0755);
    int number = 0;
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      Path from = Path.of(entry);
      if (!entry.isEmpty() && Files.exists(from)) {
        Path to = libraries.resolve("%03d".formatted(number++));
        try (Stream<Path> files = Files.walk(from.toRealPath())) {
          for (Path file : files.toList()) {
            chmod(Files.copy(file, to.resolve(from.toRealPath().relativize(file))), 0755);
          }
        }
      }
    }
  }

  private static List<String> levee(String arguments) {
    List<String> classPath =
        Stream.of(libraries.toFile().listFiles()).map(File::toString).sorted().toList();
    List<String> line = new ArrayList<>();
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    line.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData"));
    line.addAll(List.of("-cp", String.join(File.pathSeparator, classPath), Main.class.getName()));
    line.addAll(List.of(arguments.split(" ", -1)));
    return line;
  }

  private static Path chmod(Path path, int mode) throws IOException {
    return Files.setAttribute(path, "unix:mode", mode);
  }

  private static Path directory(String name, int owner, int mode) throws IOException {
    Path directory = Files.createDirectory(root.resolve(name));
    Files.setAttribute(directory, "unix:uid", owner);
    Files.setAttribute(directory, "unix:gid", owner);
    return chmod(directory, mode);
  }

  @Test
  void aStrangerIsToldOfThePermissionAndNotOfAMissingStore() throws Exception {
    directory("closed", BROKER.id(), 0755);
    Files.writeString(
        root.resolve("one.jsonl"), "{\"destination\": \"orders\", \"body\": \"one\"}\n");
    chmod(root.resolve("one.jsonl"), 0644);
    BROKER.does("import one.jsonl closed/levee --create");
    BROKER.does("backup closed/levee closed/backup");

    for (String command :
        List.of(
            "stats closed",
            "browse closed/levee orders",
            "check closed/levee/store",
            "purge closed/levee orders --yes",
            "backup --verify closed/backup",
            "restore closed/backup restored",
            "broker --directory closed/levee --port 0")) {
      Result result = STRANGER.run(levee(command));
      assertThat(result.output())
          .as(command)
          .contains("Permission denied", "Run as user " + BROKER.id())
          .doesNotContain("no store", "no Levee store");
      assertThat(result.status()).as(command).isEqualTo(Exit.FAILED);
    }
  }

  @Test
  void anOperatorInTheGroupWorksWithARunningBrokerAndAStrangerReadsNoCopy() throws Exception {
    directory("data", BROKER.id(), 0755);
    directory("copies", OPERATOR.id(), 0755);
    Process broker =
        BROKER.start(levee("broker --directory data/levee --archive data/archive --port 0"));
    try (BufferedReader lines = broker.inputReader()) {
      String ready =
          lines.lines().filter(line -> line.contains("ready on")).findFirst().orElseThrow();
      String url = ready.replaceAll(".*ready on |,.*", "");
      Levee.run("send", "--url", url, "--queue", "orders", "--count", 3).assertDone();

      OPERATOR.does("backup data/levee copies/backup");
      OPERATOR.does("export data/levee copies/export.jsonl");
      OPERATOR.does("purge data/levee orders --online --yes");
      broker.toHandle().destroy();
      broker.waitFor();
    } finally {
      broker.destroyForcibly().waitFor();
    }
    OPERATOR.does("check data/levee");
    OPERATOR.does("repair data/levee --to copies/repaired");
    OPERATOR.does("restore data/archive copies/restored");

    assertThat(BROKER.readableFiles("copies/backup")).isNotEmpty();
    assertThat(OPERATOR.readableFiles("copies/restored")).isNotEmpty();
    assertThat(STRANGER.readableFiles("copies")).isEmpty();
    assertThat(STRANGER.readableFiles("data")).isEmpty();
  }

  @Test
  void rootsCopiesOfAnOpenStoreArePrivateAndItsOwnerCanRestoreTheBackup() throws Exception {
    Path store = directory("open", BROKER.id(), 0755);
    LevelDbMessageStore.open(store, StoreOptions.DEFAULT).close();
    Files.setAttribute(chmod(store.resolve("levee.lock"), 0644), "unix:uid", BROKER.id());
    chmod(store, 0755);
    Path copies = directory("roots", 0, 0755);

    Levee.run("backup", store, copies.resolve("backup")).assertDone();
    Levee.run("export", store, copies.resolve("export.jsonl")).assertDone();

    assertThat(BROKER.readableFiles("roots")).contains("roots/backup/backup.manifest");
    directory("again", BROKER.id(), 0755);
    BROKER.does("restore roots/backup again/levee");
    assertThat(STRANGER.readableFiles("roots")).isEmpty();
  }

  @Test
  void anotherUsersOpenMountPointTakesAStoreOnlyInASubdirectory() throws Exception {
    Path store = root.resolve("small");
    LevelDbMessageStore.open(store, StoreOptions.DEFAULT).close();
    directory("volume", 0, 0777);
    Levee.run("backup", store, root.resolve("backups")).assertDone();
    for (Path path : FileTree.paths(root.resolve("backups"))) {
      Files.setAttribute(path, "unix:uid", BROKER.id());
    }

    Result refused = BROKER.run(levee("restore backups volume"));

    assertThat(refused.output()).contains("Every user could read", "chmod o-rwx");
    assertThat(root.resolve("volume")).isEmptyDirectory();
    BROKER.does("restore backups volume/store");
    assertThat(STRANGER.readableFiles("volume")).isEmpty();
  }
}
