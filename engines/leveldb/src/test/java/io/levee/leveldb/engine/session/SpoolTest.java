package io.levee.leveldb.engine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.engine.backup.ContentAddressedPiece;
import io.levee.leveldb.engine.backup.LocalSnapshot;
import io.levee.leveldb.engine.backup.PieceId;
import io.levee.leveldb.engine.backup.Snapshot;
import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How the transfer of an endless snapshot ends when either side stops. */
@Timeout(120)
final class SpoolTest {

  private static final long FLOOR_BYTES = 128 << 20;
  private static final Duration SHORT = Duration.ofMillis(400);

  private final AtomicLong usableBytes = new AtomicLong(1L << 40);
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final LocalSnapshot disk =
      new LocalSnapshot(visitor -> {}, () -> 0, usableBytes::get, FLOOR_BYTES);

  @TempDir private Path directory;
  private DirectoryLock lock;
  private Epoch epoch;
  private SnapshotServer server;
  private Purpose purpose = Purpose.BACKUP;

  @BeforeEach
  void lock() throws IOException {
    lock = DirectoryLock.take(directory);
    epoch = Epoch.raise(directory);
  }

  @AfterEach
  void leavesNoFile() throws IOException {
    if (server != null) {
      server.stop();
    }
    lock.close();
    assertThat(Spool.list(directory, "levee.backup*")).isEmpty();
  }

  private final class Endless implements SessionSource.View {
    private long number;

    @Override
    public boolean scan(KeyRange range, ScanVisitor visitor) {
      while (visitor.visit(ByteBuffer.allocate(8).putLong(number).array(), new byte[50_000])) {
        number++;
      }
      return false;
    }

    @Override
    public void close() {
      released.complete(null);
    }
  }

  private void serve(Duration timeout) {
    SessionSource source =
        new SessionSource(Endless::new, range -> 0, new EditEndpoint(directory), all -> all);
    server = new SnapshotServer(directory, epoch.fencedPath(), disk, source, timeout);
    server.start();
  }

  private void assertFails(String words, Duration timeout, Runnable atBegin) {
    Snapshot.Receiver receiver = receiver(atBegin);
    assertThatThrownBy(
            () -> new RemoteSnapshot(directory, purpose, timeout).read(Set.of(), receiver))
        .hasMessageContaining(words);
  }

  private static Snapshot.Receiver receiver(Runnable atBegin) {
    return new Snapshot.Receiver() {
      @Override
      public void begin(long expectedBytes) {
        atBegin.run();
      }

      @Override
      public void changed(ContentAddressedPiece piece) {}

      @Override
      public void unchanged(PieceId piece) {}
    };
  }

  @Test
  void aClientThatFailsReleasesTheSnapshot() {
    serve(Duration.ofHours(1));
    assertFails(
        "no room",
        Spool.TIMEOUT,
        () -> {
          throw new IllegalStateException("no room");
        });
    released.join();
  }

  @Test
  @Tag("slow")
  void aClientThatStopsReadingIsDropped() {
    serve(SHORT);
    assertFails("stopped waiting", Spool.TIMEOUT, released::join);
  }

  @Test
  void aServerThatStopsSaysSo() {
    serve(Spool.TIMEOUT);
    assertFails("closed during the backup", Spool.TIMEOUT, server::stop);
  }

  @Test
  void aSnapshotIsReleasedBeforeItFillsTheDisk() {
    serve(Spool.TIMEOUT);
    assertFails("free space", Spool.TIMEOUT, () -> usableBytes.set(5 * FLOOR_BYTES));
  }

  @Test
  void theSpoolStaysAboveTheEnginesFloor() {
    usableBytes.set(FLOOR_BYTES + 1);
    serve(Spool.TIMEOUT);
    assertFails("through JMX", Spool.TIMEOUT, () -> {});
  }

  @Test
  void anInspectionIsSentFromADiskThatIsAtItsReserve() {
    purpose = Purpose.INSPECTION;
    usableBytes.set(6 * FLOOR_BYTES);
    serve(Spool.TIMEOUT);
    assertFails("admitted", Spool.TIMEOUT, SpoolTest::leave);
  }

  @Test
  @Tag("slow")
  void inspectionsLeaveASlotForABackup() {
    serve(Spool.TIMEOUT);
    whileInspecting(
        SenderSlots.MAX_INSPECTIONS,
        () -> {
          assertFails("Too many", Spool.TIMEOUT, SpoolTest::leave);
          purpose = Purpose.BACKUP;
          assertFails("admitted", Spool.TIMEOUT, SpoolTest::leave);
        });
  }

  private void whileInspecting(int count, Runnable action) {
    purpose = Purpose.INSPECTION;
    if (count == 0) {
      action.run();
      return;
    }
    Runnable atBegin =
        () -> {
          whileInspecting(count - 1, action);
          leave();
        };
    RemoteSnapshot snapshot = new RemoteSnapshot(directory, purpose, Spool.TIMEOUT);
    assertThatThrownBy(() -> snapshot.read(Set.of(), receiver(atBegin))).hasMessage("admitted");
  }

  private static void leave() {
    throw new IllegalStateException("admitted");
  }

  /** Begins a transfer and then stops reading. */
  static final class StalledClient {
    public static void main(String[] args) {
      Runnable stall =
          () -> {
            System.out.println("begun");
            new Semaphore(0).acquireUninterruptibly();
          };
      new RemoteSnapshot(Path.of(args[0]), Purpose.valueOf(args[1]), Spool.TIMEOUT)
          .read(Set.of(), receiver(stall));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"INSPECTION", "BACKUP"})
  @Tag("slow")
  void aKilledInspectionIsDroppedWithoutATimeout(Purpose purpose) throws Exception {
    serve(Duration.ofHours(1));
    try (ChildProcess client =
        Launcher.java(List.of(), StalledClient.class)
            .arguments(directory.toString(), purpose.name())
            .start()) {
      while (!client.readLine().equals("begun")) {
        assertThat(client.isAlive()).isTrue();
      }
      Thread.sleep(SHORT.toMillis());
      assertThat(released).isNotDone();
      client.kill();
    }
    released.join();
    await().until(() -> Spool.list(directory, "levee.backup.*").isEmpty());
  }

  @Test
  @Tag("slow")
  void aFormerOwnerDoesNotAnswer() throws IOException {
    serve(Spool.TIMEOUT);
    Epoch.raise(directory);
    assertFails("has not answered", SHORT, () -> {});
    assertThat(released).isNotDone();
  }

  @Test
  @Tag("slow")
  void aKilledServerIsNoticedByItsLock() throws IOException {
    lock.close();
    assertFails("has ended", Spool.TIMEOUT, () -> {});
  }

  @Test
  void anOpeningDeletesWhatKilledProcessesLeft() throws IOException {
    Path part = Files.createFile(new Spool(directory, "0123456789abcdef").part(3));
    serve(Spool.TIMEOUT);
    assertThat(part).doesNotExist();
  }
}
