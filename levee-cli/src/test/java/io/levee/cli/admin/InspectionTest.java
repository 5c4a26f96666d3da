package io.levee.cli.admin;

import static io.levee.cli.BranchStore.ORDERS;
import static io.levee.cli.BranchStore.branch;
import static io.levee.cli.BranchStore.message;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.levee.cli.BranchStore;
import io.levee.cli.FileTree;
import io.levee.cli.Levee;
import io.levee.cli.Main;
import io.levee.cli.console.Exit;
import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.backup.LocalSnapshot;
import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.session.EditEndpoint;
import io.levee.leveldb.engine.session.SessionSource;
import io.levee.leveldb.engine.session.SnapshotServer;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The reading commands on running stores and on backups. */
final class InspectionTest extends InspectionCase {

  private static final StoreOptions OPTIONS = StoreOptions.DEFAULT.withDiskReserveBytes(0);
  private static final List<String> READERS =
      List.of("stats DIR", "browse DIR orders", "export DIR FILE", "xa list DIR");

  private void fill(int messages, String body) {
    try (MessageStore open = LevelDbMessageStore.open(store, OPTIONS)) {
      open.declare(ORDERS);
      StoreTransaction sends = open.begin();
      for (int number = 0; number < messages; number++) {
        sends.enqueue(ORDERS, message(body));
      }
      sends.commit();
    }
  }

  @Test
  void aForeignDirectoryNamedPiecesIsNoBackup() throws IOException {
    Files.createFile(Files.createDirectories(backup.resolve("pieces")).resolve("chess.txt"));

    for (String line : List.of("stats DIR", "purge DIR orders --yes")) {
      Levee.Result result = run(line, backup);
      assertThat(result.err().toString()).doesNotContain("is a backup", "backup is incomplete");
      assertThat(result.status()).isEqualTo(Exit.FAILED);
    }
    assertRefused("restore DIR FILE", backup, "no Levee backup");
  }

  @Test
  void inDoubtBranchesOfAnEmbeddedStoreAreShownAndStayInDoubt() throws IOException {
    new BranchStore(store).prepare("in doubt");
    List<Object> stopped = contents(store, "");
    try (MessageStore open = LevelDbMessageStore.open(store, OPTIONS)) {
      assertThat(contents(store, "running store")).isEqualTo(stopped);
      assertThat(succeed("xa show DIR " + branch(1), store).text()).contains("in doubt");
      backUp();
      open.dtx().rollback(branch(1));
    }
    assertThat(contents(backup, "backup")).isEqualTo(stopped);
    Levee.Result listed = succeed("xa list DIR", backup);
    assertThat(listed.lastLine()).contains("1 in doubt");
    assertThat(listed.err()).anyMatch(line -> line.startsWith("Showing the backup in " + backup));
  }

  @Test
  @Tag("slow")
  void aSnapshotIsConsistentWhileCommitsContinue() throws IOException {
    fill(2_000, "x".repeat(2_000));
    AtomicBoolean done = new AtomicBoolean();
    try (MessageStore open = LevelDbMessageStore.open(store, OPTIONS)) {
      Position first = BranchStore.put(open, ORDERS, message("replaced"));
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(() -> {
            for (Position last = first; !done.get(); ) {
              StoreTransaction replace = open.begin();
              replace.enqueue(ORDERS, message("replaced"));
              replace.acknowledge(last);
              last = replace.commit().outcomes().get(0).position().orElseThrow();
            }
          });
      try {
        Instant began = Instant.now().minusMillis(1);
        JsonNode exported = json("export DIR FILE", store);
        assertThat(exported.get("messages").asLong()).isEqualTo(2_001);
        assertThat(Instant.parse(exported.at("/snapshot/takenAt").asText())).isAfter(began);
        assertThat(succeed("check DIR", store).text())
            .startsWith("no faults in a snapshot of the running store in " + store)
            .contains("Not checked: the files");
        assertThat(succeed("stats DIR", store).text())
            .contains("Snapshot  of a running store", "Messages  2,001");
      } finally {
        done.set(true);
        writer.join();
      }
    }
  }

  @Test
  void checkFindsAnInvalidRecordInARunningStore() throws IOException {
    fill(1, "body");
    try (Engine engine = StorePlace.in(store, System.err::println).openEngine()) {
      Batch stray = new Batch();
      stray.put(new byte[] {0x7E, 1}, new byte[] {1, 2, 3, 4, 5});
      engine.write(stray, Durability.SYNC);

      Levee.Result result = run("check DIR", store);
      assertThat(result.text()).contains("unknown key family", "1 fault in a snapshot");
      assertThat(result.status()).isEqualTo(Exit.BAD);
    }
  }

  @Test
  void checkSaysThatDamageEndedTheSnapshot() throws IOException {
    fill(1, "#".repeat(20_000));
    for (Path segment : FileTree.paths(store)) {
      if (segment.getFileName().toString().startsWith("segment-")) {
        overwriteBody(segment);
      }
    }
    try (MessageStore open = LevelDbMessageStore.open(store, OPTIONS)) {

      Levee.Result result = run("check DIR", store);
      assertThat(result.text()).contains("cannot be read", "the rest was not checked");
      assertThat(result.status()).isEqualTo(Exit.BAD);
      assertThat(BranchStore.put(open, ORDERS, message("still running"))).isNotNull();
    }
  }

  private static void overwriteBody(Path segment) throws IOException {
    int at = Files.readString(segment, ISO_8859_1).indexOf("#".repeat(100));
    if (at >= 0) {
      try (RandomAccessFile out = new RandomAccessFile(segment.toFile(), "rw")) {
        out.seek(at + 50);
        out.write('!');
      }
    }
  }

  @Test
  void aDamagedOrIncompleteBackupIsNamed() throws IOException {
    fill(1, "body");
    backUp();
    Path piece = FileTree.paths(backup.resolve("pieces")).get(1);
    byte[] bytes = Files.readAllBytes(piece);
    bytes[bytes.length / 2] ^= 1;
    Files.write(piece, bytes);
    assertUnreadable("The backup is damaged: " + piece + " does not match its checksum");
    Files.delete(piece);
    assertUnreadable(piece + " is missing");
    Path manifest = backup.resolve("backup.manifest");
    Files.write(manifest, Arrays.copyOf(Files.readAllBytes(manifest), 100));
    assertUnreadable(manifest + " is damaged");
    Files.delete(manifest);
    assertUnreadable("The backup is incomplete");
  }

  private void assertUnreadable(String words) {
    READERS.forEach(line -> assertRefused(line, backup, words, "use another backup"));
    assertThat(file).doesNotExist();
    Levee.Result checked = run("check DIR", backup);
    assertThat(checked.text()).contains(words);
    assertThat(checked.err()).isEmpty();
    assertThat(checked.status()).isEqualTo(Exit.BAD);
  }

  @Test
  void commandsThatChangeAStoreRefuseABackup() throws IOException {
    fill(1, "body");
    backUp();
    Files.writeString(file, "{\"destination\":\"orders\",\"body\":\"new\"}\n");
    Map<Path, String> before = FileTree.state(root);

    for (String line :
        List.of(
            "delete DIR orders --id 1 --yes",
            "purge DIR orders --yes",
            "purge DIR orders --dry-run",
            "move DIR orders --to other --all --yes",
            "dlq retry DIR --all --yes",
            "xa commit DIR --all --yes",
            "xa rollback DIR --all --yes",
            "xa forget DIR --all",
            "import FILE DIR",
            "import --undo DIR",
            "convert DIR --to rocksdb",
            "repair DIR --to FILE",
            "shell DIR",
            "cluster detach DIR",
            "broker --directory DIR --port 0")) {
      assertRefused(line, backup, backup + " is a backup", "levee restore");
    }
    assertThat(FileTree.state(root)).isEqualTo(before);
  }

  @Test
  @SuppressWarnings("try") // only kept open
  void aStoreThatIsDownToItsReserveIsNotCopied() throws IOException {
    fill(1, "body");
    long reserve = Files.getFileStore(store).getUsableSpace() * 3 / 2;
    try (MessageStore open =
        LevelDbMessageStore.open(store, OPTIONS.withDiskReserveBytes(reserve))) {
      assertRefused("export DIR FILE", store, "reserves", "java.io.tmpdir");
      assertThat(json("stats DIR", store).get("messageCount").asLong()).isEqualTo(1);
      backUp();
    }
    assertThat(json("stats DIR", backup).get("messageCount").asLong()).isEqualTo(1);
  }

  @Test
  @SuppressWarnings("try") // only kept open
  @EnabledOnOs(OS.LINUX)
  void aStoreThatIsDownToItsReserveIsCopiedToAnotherDisk() throws IOException {
    fill(1, "saved");
    Path other = Files.createTempDirectory(Path.of("/dev/shm"), "levee");
    file = other.resolve("file");
    long reserve = Files.getFileStore(store).getUsableSpace() * 3 / 2;
    String temporary = System.setProperty("java.io.tmpdir", other.toString());
    try (MessageStore open =
        LevelDbMessageStore.open(store, OPTIONS.withDiskReserveBytes(reserve))) {
      succeed("check DIR", store);
      succeed("export DIR FILE", store);
      assertThat(file).content().contains("saved");
    } finally {
      System.setProperty("java.io.tmpdir", temporary);
      DurableFiles.deleteTree(other);
    }
  }

  @Test
  @SuppressWarnings("try") // only kept open
  @Tag("slow")
  void anInspectionKilledDuringTheTransferLeavesNoFile() throws Exception {
    fill(1, "body");
    Path temporary = Files.createDirectory(root.resolve("tmp"));
    List<String> options = List.of("-Djava.io.tmpdir=" + temporary, "-XX:TieredStopAtLevel=1");
    CountDownLatch underWay = new CountDownLatch(1);
    SessionSource.View endless =
        new SessionSource.View() {
          private long number;

          @Override
          public boolean scan(KeyRange range, ScanVisitor visitor) {
            do {
              if (++number == 200) { // more than the store sends ahead
                underWay.countDown();
              }
            } while (visitor.visit(
                ByteBuffer.allocate(8).putLong(number).array(), new byte[100_000]));
            return false;
          }

          @Override
          public void close() {}
        };
    SnapshotServer server =
        new SnapshotServer(
            store,
            store,
            new LocalSnapshot(visitor -> {}, () -> 0, () -> 1L << 40, 0),
            new SessionSource(() -> endless, range -> 0, new EditEndpoint(store), all -> all));
    server.start();
    try (DirectoryLock running = DirectoryLock.take(store);
        ChildProcess export =
            Launcher.java(options, Main.class).arguments("export", store.toString()).start()) {
      assertThat(underWay.await(1, TimeUnit.MINUTES)).isTrue();
      assertThat(store).isDirectoryContaining("glob:**/levee.backup.*");
      export.kill();

      assertThat(temporary).isEmptyDirectory();
      await()
          .atMost(Duration.ofSeconds(30)) // half the timeout for a stalled command
          .untilAsserted(() -> assertThat(store).isDirectoryNotContaining("glob:**/levee.backup*"));
    } finally {
      server.stop();
    }
  }
}
