package io.levee.leveldb.archive.read;

import static io.levee.testkit.fuzz.Outcomes.check;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.levee.leveldb.archive.RestorePoint;
import io.levee.store.Crc32c;
import io.levee.testkit.fuzz.Outcomes;
import io.levee.testkit.fuzz.Scratch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;

/**
 * Fuzzes the contents of an archive's files. The first byte selects the file, and whether its
 * checksum is corrected; the rest is that file. A verification and a replay must agree about it.
 */
public final class ArchiveFileFuzzer {

  private static final byte COMMITS = 0;
  private static final byte CHECKED_COMMITS = 1;
  private static final byte MANIFEST = 2;
  private static final byte CHECKED_MANIFEST = 3;
  private static final byte CHECKED_PIECE = 4;

  private ArchiveFileFuzzer() {}

  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length == 0) {
      return;
    }
    int kind = (input[0] & 0xFF) % (CHECKED_PIECE + 1);
    byte[] file = Arrays.copyOfRange(input, 1, input.length);
    byte[] piece = kind == CHECKED_PIECE ? file : SampleArchive.piece(1);
    byte[] manifest =
        switch (kind) {
          case MANIFEST -> file;
          case CHECKED_MANIFEST -> withSha256(file);
          default -> SampleArchive.manifest(1, piece);
        };
    byte[] commits =
        switch (kind) {
          case COMMITS -> file;
          case CHECKED_COMMITS ->
              ByteBuffer.allocate(file.length + Integer.BYTES)
                  .put(file)
                  .putInt(Crc32c.of(file))
                  .array();
          default -> SampleArchive.commitFile(2, 3);
        };
    SampleArchive files =
        new SampleArchive()
            .run(1, 2)
            .base(1, manifest, piece)
            .commits(2, SampleArchive.commit(3), commits);
    Outcomes.allowNoError(() -> read(files));
  }

  private static void read(SampleArchive files) throws IOException {
    try (Scratch scratch = Scratch.create()) {
      Path archive = files.writeTo(scratch.directory());
      boolean verified =
          SampleArchive.verify(archive).filter(report -> report.faults().isEmpty()).isPresent();
      boolean replayed =
          SampleArchive.replay(archive, RestorePoint.NEWEST, new HashMap<>()).isPresent();
      check(verified == replayed, "verified is " + verified + ", but replayed is " + replayed);
      SampleArchive.replay(archive, RestorePoint.at(Instant.ofEpochMilli(2)), new HashMap<>());
    }
  }

  /** Each kind of file, intact. */
  public static List<byte[]> seeds() {
    byte[] commits = SampleArchive.commitFile(2, 3);
    byte[] piece = SampleArchive.piece(1);
    byte[] manifest = SampleArchive.manifest(1, piece);
    return List.of(
        seed(COMMITS, commits, 0),
        seed(CHECKED_COMMITS, commits, Integer.BYTES),
        seed(MANIFEST, manifest, 0),
        seed(CHECKED_MANIFEST, manifest, withSha256(new byte[0]).length),
        seed(CHECKED_PIECE, piece, 0));
  }

  private static byte[] seed(byte kind, byte[] file, int checksumBytes) {
    int length = file.length - checksumBytes;
    return ByteBuffer.allocate(1 + length).put(kind).put(file, 0, length).array();
  }

  private static byte[] withSha256(byte[] body) {
    try {
      String hash = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(body));
      return (new String(body, ISO_8859_1) + "sha256 " + hash + "\n").getBytes(ISO_8859_1);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("Every JDK has SHA-256", e);
    }
  }
}
