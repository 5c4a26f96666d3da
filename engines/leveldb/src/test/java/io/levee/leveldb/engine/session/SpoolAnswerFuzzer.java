package io.levee.leveldb.engine.session;

import static io.levee.leveldb.engine.session.SessionFrame.writeBytes;
import static io.levee.leveldb.engine.session.SpoolRequestFuzzer.frame;
import static io.levee.leveldb.engine.session.SpoolRequestFuzzer.seed;
import static io.levee.testkit.fuzz.Outcomes.check;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.backup.ContentAddressedPiece;
import io.levee.leveldb.engine.backup.PieceId;
import io.levee.leveldb.engine.backup.Snapshot;
import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.testkit.fuzz.Outcomes;
import io.levee.testkit.fuzz.Scratch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Fuzzes what a client reads from a {@link Spool}. The first byte selects the answer to a request,
 * the next pieces, one such piece, or a page; the rest is its content. All but the first get
 * correct checksums. The client must read it, or throw an {@link EngineException}.
 */
public final class SpoolAnswerFuzzer {

  private static final byte PART = 0;
  private static final byte PIECES = 1;
  private static final byte PIECE = 2;
  private static final byte PAGE = 3;
  private static final byte[] ZERO = frame(SessionFrame.SUCCESS, out -> out.writeLong(0));
  private static final Duration NEVER = Duration.ofHours(1);

  private SpoolAnswerFuzzer() {}

  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length == 0) {
      return;
    }
    byte[] content = Arrays.copyOfRange(input, 1, input.length);
    Outcomes.allowNoError(() -> {
      switch ((input[0] & 0xFF) % (PAGE + 1)) {
        case PART -> open(content);
        case PIECES -> readSnapshot(frame(SessionFrame.SUCCESS, out -> out.write(content)));
        case PIECE -> readSnapshot(partWith(content, true));
        default ->
            check(
                scan(content).filter(e -> e.code() == Code.CLOSED).isEmpty(),
                "the client would ask for the same page for ever");
      }
    });
  }

  static Optional<EngineException> open(byte[] part) throws IOException {
    return answer(List.of(part), store -> session(store).close());
  }

  private static RemoteSession session(Path store) {
    return RemoteSession.open(store, Purpose.INSPECTION, NEVER, Set.of());
  }

  /** Returns a whole snapshot of one piece. */
  static byte[] partWith(byte[] piece, boolean changed) {
    return frame(
        SessionFrame.SUCCESS,
        out -> {
          out.writeBoolean(true);
          out.writeUTF(ContentAddressedPiece.of(piece).name());
          out.writeInt(piece.length);
          writeBytes(out, changed ? piece : new byte[0]);
          out.writeBoolean(false);
          out.writeBoolean(true);
        });
  }

  static Optional<EngineException> readSnapshot(byte[] part) throws IOException {
    Snapshot.Receiver receiver =
        new Snapshot.Receiver() {
          @Override
          public void begin(long expectedBytes) {}

          @Override
          public void changed(ContentAddressedPiece piece) {
            piece.forEachEntry((key, value) -> {});
            new BlockIndex().add(piece, 0);
          }

          @Override
          public void unchanged(PieceId piece) {
            throw new AssertionError("a piece that the client does not have");
          }
        };
    return answer(
        List.of(ZERO, ZERO, part, part, part, part), // the client has four calls under way
        store -> new RemoteSnapshot(store, Purpose.BACKUP, NEVER).read(Set.of(), receiver));
  }

  /** Answers two calls with {@code page}. It cannot fit the second, which begins at its end. */
  static Optional<EngineException> scan(byte[] page) throws IOException {
    byte[] answer = frame(SessionFrame.SUCCESS, out -> out.write(page));
    return answer(
        List.of(ZERO, answer, answer),
        store -> {
          PagedEngine engine = new PagedEngine(session(store));
          try {
            engine.scan(KeyRange.closedOpen(new byte[] {1}, new byte[] {9}), (key, value) -> true);
          } finally {
            engine.close();
          }
        });
  }

  /** Plays a store that sends {@code parts} and then ends. Returns the client's error. */
  @SuppressWarnings("try") // the lock is only held
  private static Optional<EngineException> answer(List<byte[]> parts, Consumer<Path> client)
      throws IOException {
    try (Scratch scratch = Scratch.create();
        DirectoryLock lock = DirectoryLock.take(scratch.directory())) {
      Path store = scratch.directory();
      CompletableFuture<Void> reading =
          CompletableFuture.runAsync(() -> client.accept(store), task -> new Thread(task).start());
      while (!Spool.exists(store.resolve(Spool.BELL)) && !reading.isDone()) {
        LockSupport.parkNanos(50_000);
      }
      for (Path request : Spool.list(store, Spool.BELL + "." + "?".repeat(16))) {
        String id = request.getFileName().toString().substring(Spool.BELL.length() + 1);
        send(new Spool(store, id), parts, reading);
      }
      reading.join();
      return Optional.empty();
    } catch (CompletionException e) {
      if (e.getCause() instanceof EngineException refusal) {
        return Optional.of(refusal);
      }
      throw e;
    }
  }

  private static void send(Spool spool, List<byte[]> parts, CompletableFuture<Void> reading)
      throws IOException {
    // Backwards, because the client may delete all files once it has part 0.
    for (int number = parts.size() - 1; number >= 0; number--) {
      spool.writePart(number, parts.get(number));
    }
    while (Spool.exists(spool.part(0)) && !reading.isDone()) {
      LockSupport.parkNanos(50_000);
    }
    Files.deleteIfExists(spool.request());
  }

  static byte[] page(int end, int... keys) {
    byte[] page =
        frame(
            SessionFrame.SUCCESS,
            out -> {
              for (int key : keys) {
                out.writeBoolean(true);
                writeBytes(out, new byte[] {(byte) key});
                writeBytes(out, new byte[] {7});
              }
              out.writeBoolean(false);
              writeBytes(out, new byte[] {(byte) end});
            });
    return Arrays.copyOfRange(page, 1, page.length - Integer.BYTES);
  }

  /** An admission, a failure, a snapshot, its piece and a page. */
  public static List<byte[]> seeds() {
    byte[] piece = SpoolRequestFuzzer.firstPiece().bytes();
    byte[] pieces = partWith(piece, true);
    byte[] failure =
        frame(
            SessionFrame.FAILURE,
            out -> {
              out.writeUTF(Code.LOCKED.name());
              out.writeUTF("busy");
            });
    return List.of(
        seed(PART, ZERO, 0),
        seed(PART, failure, 0),
        seed(PIECES, Arrays.copyOfRange(pieces, 1, pieces.length), Integer.BYTES),
        seed(PIECE, piece, 0),
        seed(PAGE, page(9, 1, 2, 3), 0));
  }
}
