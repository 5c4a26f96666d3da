package io.levee.leveldb.engine.session;

import static io.levee.leveldb.engine.session.SessionFrame.writeBytes;
import static io.levee.testkit.fuzz.Outcomes.check;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.engine.backup.ContentAddressedPiece;
import io.levee.leveldb.engine.backup.LocalSnapshot;
import io.levee.testkit.fuzz.Outcomes;
import io.levee.testkit.fuzz.Scratch;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Fuzzes what a running store reads from a {@link Spool}. The first byte selects a request, a call,
 * or a call with a corrected checksum; the rest is that file. The store must serve it, or refuse a
 * request as that of another release and a call as malformed.
 */
public final class SpoolRequestFuzzer {

  private static final byte REQUEST = 0;
  private static final byte CALL = 1;
  private static final byte CHECKED_CALL = 2;
  private static final Duration NEVER = Duration.ofHours(1);
  private static final List<byte[]> KEYS = List.of(new byte[] {1}, new byte[] {2}, new byte[] {3});

  private static final LocalSnapshot DISK =
      new LocalSnapshot(visitor -> {}, () -> 0, () -> 1L << 40, 0);

  /** The start of a request, before the names of pieces. */
  static final String BACKUP = String.join("\n", Purpose.BACKUP.requestLines()) + "\n";

  static final byte[] NEXT_PIECES = frame(SessionFrame.NEXT_PIECES, out -> {});

  private SpoolRequestFuzzer() {}

  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length < 2) {
      return;
    }
    byte[] file = Arrays.copyOfRange(input, 1, input.length);
    Outcomes.allowNoError(() -> {
      switch ((input[0] & 0xFF) % (CHECKED_CALL + 1)) {
        case REQUEST -> checkAnswer(lastAnswerTo(file, NEXT_PIECES), "LOCKED", "another release");
        case CALL -> call(file);
        default -> call(SessionFrame.of(file[0], out -> out.write(file, 1, file.length - 1)));
      }
    });
  }

  private static void call(byte[] call) throws IOException {
    checkAnswer(lastAnswerTo(BACKUP.getBytes(ISO_8859_1), call), "MISUSE", "malformed request");
  }

  private static void checkAnswer(DataInputStream answer, String code, String refusal)
      throws IOException {
    if (answer.readByte() != SessionFrame.SUCCESS) {
      String error = answer.readUTF() + ": " + answer.readUTF();
      check(error.startsWith(code) && error.contains(refusal), error);
    }
  }

  /** Returns the answer to the call, or to the request if that has ended the session. */
  @SuppressWarnings("try") // the lock is only held
  static DataInputStream lastAnswerTo(byte[] request, byte[] call) throws IOException {
    try (Scratch scratch = Scratch.create()) {
      Path directory = scratch.directory();
      Spool spool = new Spool(directory, "0");
      Files.write(spool.call(1), call);
      EditEndpoint edits = new EditEndpoint(directory);
      edits.attach((edit, wanted) -> edit);
      SessionSource source = new SessionSource(ThreeKeys::new, range -> 0, edits, all -> all);
      try (Closeable lock = ClientLock.take(Files.write(spool.request(), request))) {
        new SessionServer(directory, spool, DISK, source, NEVER, () -> Spool.exists(spool.part(1)))
            .run(new SenderSlots(), new CatchUp());
      }
      return SessionFrame.open(Files.readAllBytes(spool.part(Spool.exists(spool.part(1)) ? 1 : 0)));
    }
  }

  private static final class ThreeKeys implements SessionSource.View {
    @Override
    public boolean scan(KeyRange range, ScanVisitor visitor) {
      return KEYS.stream().filter(range::contains).allMatch(key -> visitor.visit(key, key));
    }

    @Override
    public void close() {}
  }

  /** Each kind of request, and each kind of call with and without its checksum. */
  public static List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    for (Purpose purpose : Purpose.values()) {
      String request = String.join("\n", purpose.requestLines()) + "\n" + firstPiece().name();
      seeds.add(seed(REQUEST, request.getBytes(ISO_8859_1), 0));
    }
    for (byte kind :
        List.of(
            SessionFrame.PAGE, SessionFrame.NEXT_PIECES, SessionFrame.SIZE, SessionFrame.EDIT)) {
      byte[] call =
          frame(
              kind,
              out -> {
                for (byte[] key : KEYS) {
                  writeBytes(out, key);
                }
                out.writeInt(3);
              });
      seeds.add(seed(CALL, call, 0));
      seeds.add(seed(CHECKED_CALL, call, Integer.BYTES));
    }
    return seeds;
  }

  static ContentAddressedPiece firstPiece() {
    return ContentAddressedPiece.of(new byte[] {0, 0, 0, 1, 1, 0, 0, 0, 1, 1});
  }

  static byte[] frame(byte kind, SessionFrame.Content content) {
    try {
      return SessionFrame.of(kind, content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static byte[] seed(byte kind, byte[] file, int checksumBytes) {
    int length = file.length - checksumBytes;
    return ByteBuffer.allocate(1 + length).put(kind).put(file, 0, length).array();
  }
}
