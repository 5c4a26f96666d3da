package io.levee.leveldb.engine.session;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.engine.backup.LocalSnapshot;
import io.levee.leveldb.engine.directory.DirectoryLock;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions with a store that has the even numbers as its keys. */
final class SessionTest {

  private static final int KEYS = 1_000_000;
  private static final int DAMAGED = 500_002;
  private static final Duration NEVER = Duration.ofHours(1);
  private static final byte[] EDIT = {1};

  private final AtomicInteger scans = new AtomicInteger();
  private final AtomicInteger visited = new AtomicInteger();
  private final AtomicInteger openViews = new AtomicInteger();
  private final AtomicInteger applied = new AtomicInteger();

  @TempDir private Path directory;
  private DirectoryLock lock;
  private EditEndpoint edits;
  private SnapshotServer server;

  @BeforeEach
  void lock() throws IOException {
    lock = DirectoryLock.take(directory);
    edits = new EditEndpoint(directory);
    edits.attach((edit, wanted) -> new byte[] {(byte) applied.incrementAndGet()});
  }

  @AfterEach
  void leavesNothing() throws IOException {
    await().until(() -> Spool.list(directory, "levee.backup*").isEmpty());
    server.stop();
    lock.close();
    assertThat(openViews).hasValue(0);
  }

  private void serve() {
    LocalSnapshot disk = new LocalSnapshot(visitor -> {}, () -> 0, () -> 1L << 40, 0);
    SessionSource source = new SessionSource(EvenNumbers::new, range -> 0, edits, all -> all);
    server = new SnapshotServer(directory, directory, disk, source);
    server.start();
  }

  private final class EvenNumbers implements SessionSource.View {
    EvenNumbers() {
      openViews.incrementAndGet();
    }

    @Override
    public boolean scan(KeyRange range, ScanVisitor visitor) {
      scans.incrementAndGet();
      for (int n = number(range.first()) & ~1; n < KEYS; n += 2) {
        if (Arrays.compareUnsigned(key(n), range.end()) >= 0) {
          break;
        }
        if (range.contains(key(n))) {
          if (n == DAMAGED) {
            throw new EngineException(Code.CORRUPT, "damaged");
          }
          visited.incrementAndGet();
          if (!visitor.visit(key(n), new byte[1_000])) {
            return false;
          }
        }
      }
      return true;
    }

    @Override
    public void close() {
      openViews.decrementAndGet();
    }
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  private static int number(byte[] key) {
    return ByteBuffer.wrap(key).getInt();
  }

  private Engine open() {
    return OpenedSnapshot.paged(directory, false).engine();
  }

  @Test
  void scatteredReadsTransferLittleAndAScanNeedsFewCalls() {
    serve();
    try (Engine engine = open()) {
      for (int n = 0; n < 100_000; n += 5_000) {
        assertThat(engine.get(key(n))).isPresent();
        assertThat(engine.get(key(n + 1))).isEmpty();
      }
      assertThat(visited).hasValueLessThan(200);

      scans.set(0);
      List<Integer> numbers = new ArrayList<>();
      engine.scan(KeyRange.closed(key(1), key(70_000)), (key, value) -> numbers.add(number(key)));

      assertThat(numbers).isEqualTo(IntStream.rangeClosed(1, 35_000).mapToObj(n -> 2 * n).toList());
      assertThat(scans).hasValueLessThan(200);
      assertThat(engine.get(key(10))).as("after its page was evicted").isPresent();
    }
  }

  @Test
  void damageFailsOnlyTheReadThatNeedsIt() {
    serve();
    try (Engine engine = open()) {
      assertThat(engine.get(key(DAMAGED - 2))).isPresent();
      assertThat(engine.get(key(DAMAGED - 1))).isEmpty();
      assertThatThrownBy(() -> engine.get(key(DAMAGED))).hasMessageContaining("CORRUPT: damaged");
    }
  }

  @Test
  void theClientOfAnotherReleaseIsToldSo() throws IOException {
    serve();
    Spool spool = new Spool(directory, "0123456789abcdef");
    Files.writeString(spool.request(), "inspection\nsession");
    Files.createFile(directory.resolve(Spool.BELL));

    await().until(() -> Spool.exists(spool.part(0)));

    DataInputStream answer = SessionFrame.open(Files.readAllBytes(spool.part(0)));
    assertThat(answer.readByte()).isEqualTo((byte) 'F');
    assertThat(answer.readUTF()).isEqualTo("LOCKED");
    assertThat(answer.readUTF()).contains("runs another release");
    Files.delete(spool.request());
  }

  @Test
  void aMalformedOrOversizedCallIsRefusedAndTheNextSessionWorks() throws IOException {
    serve();
    byte[] flipped = SessionFrame.of(SessionFrame.EDIT, out -> SessionFrame.writeBytes(out, EDIT));
    flipped[5] ^= 1;

    assertThat(refusalOf(flipped)).contains("malformed request", "checksum");
    assertThat(refusalOf(new byte[SessionFrame.MAX_CALL_BYTES + 1])).contains("more than 4194304");
    assertThat(refusalOf(SessionFrame.of((byte) '?', out -> {}))).contains("is unknown");
    assertThat(
            refusalOf(SessionFrame.of(SessionFrame.EDIT, out -> out.writeInt(Integer.MAX_VALUE))))
        .contains("does not fit");

    try (Engine engine = open()) {
      assertThat(engine.service(RemoteSession.class).orElseThrow().edit(EDIT)).containsExactly(1);
    }
  }

  private String refusalOf(byte[] call) throws IOException {
    try (SpoolClient client = new SpoolClient(directory, Purpose.EDIT, NEVER, Set.of())) {
      client.answer(0, false);
      client.call(1, call);
      EngineException refusal = assertThrows(EngineException.class, () -> client.answer(1, true));
      assertThat(refusal.code()).isEqualTo(Code.MISUSE);
      return refusal.detail();
    }
  }

  /** The test plays the server, which is paused before or after it has claimed the call. */
  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aClientGivesUpOnAnEditOnlyIfItCanWithdrawIt(boolean claimed) throws Exception {
    serve();
    server.stop();
    Duration timeout = Duration.ofSeconds(1);
    try (SpoolClient client = new SpoolClient(directory, Purpose.EDIT, timeout, Set.of())) {
      Spool spool = client.spool();
      Files.createFile(spool.request());
      if (claimed) {
        FutureTask<byte[]> answer = new FutureTask<>(() -> client.answer(1, true).readAllBytes());
        new Thread(answer).start();
        assertThatThrownBy(() -> answer.get(1500, MILLISECONDS))
            .isInstanceOf(TimeoutException.class);
        spool.writePart(1, SessionFrame.of(SessionFrame.SUCCESS, out -> out.write(EDIT)));
        assertThat(answer.get()).isEqualTo(EDIT);
      } else {
        client.call(1, EDIT);
        assertThatThrownBy(() -> client.answer(1, true)).hasMessageContaining("has not answered");
        assertThat(spool.call(1)).doesNotExist();
      }
    }
  }

  @Test
  void anEditIsNoLongerWantedOnceItsClientHasEnded() {
    CompletableFuture<BooleanSupplier> begun = new CompletableFuture<>();
    CompletableFuture<Void> finish = new CompletableFuture<>();
    edits.attach((edit, wanted) -> {
      begun.complete(wanted);
      finish.join();
      return edit;
    });
    serve();
    RemoteSession session = RemoteSession.open(directory, Purpose.EDIT, NEVER, Set.of());
    CompletableFuture<byte[]> result = CompletableFuture.supplyAsync(() -> session.edit(EDIT));
    assertThat(begun.join().getAsBoolean()).isTrue();

    session.close();

    assertThat(begun.join().getAsBoolean()).isFalse();
    assertThatThrownBy(result::join).hasCauseInstanceOf(EngineException.class);
    await().until(() -> openViews.get() == 0); // although the edit still runs
    finish.complete(null);
  }
}
