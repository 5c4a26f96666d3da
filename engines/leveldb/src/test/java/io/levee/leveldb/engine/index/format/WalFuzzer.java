package io.levee.leveldb.engine.index.format;

import static io.levee.testkit.fuzz.Outcomes.allowCorrupt;
import static io.levee.testkit.fuzz.Outcomes.check;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Fuzzes {@link WalReader}, {@link BatchHeader} and {@link WalRun}. The input is read as a log
 * file, and as one write batch in a log with valid checksums.
 */
public final class WalFuzzer {

  private WalFuzzer() {}

  public static void fuzzerTestOneInput(byte[] input) {
    allowCorrupt(() -> read(input));
    // Some inputs follow a record that nearly fills the block, so that they are fragmented.
    boolean fragmented = input.length > 0 && (input[0] & 1) != 0;
    allowCorrupt(() -> read(fragmented ? FuzzFiles.log(filler(), input) : FuzzFiles.log(input)));
  }

  /** Two batches, and a log of both. */
  public static List<byte[]> seeds() {
    byte[] put = {1, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 1, 1, 'a', 3, 'x', 'y', 'z'};
    byte[] mixed = {2, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0, 0, 0, 1, 'a', 1, 2, 'b', 'c', 1, 'x'};
    return List.of(put, mixed, FuzzFiles.log(put, mixed));
  }

  /** A batch with one put that leaves 16 bytes of payload in its block. */
  private static byte[] filler() {
    ByteBuffer out = ByteBuffer.allocate(WalFormat.BLOCK_BYTES - 2 * WalFormat.HEADER_BYTES - 16);
    out.order(ByteOrder.LITTLE_ENDIAN).putLong(0).putInt(1).put((byte) 1).put((byte) 0);
    int length = out.remaining() - 3;
    out.put((byte) (length | 0x80)).put((byte) ((length >>> 7) | 0x80)).put((byte) (length >>> 14));
    return out.array();
  }

  private static void read(byte[] bytes) throws IOException {
    Path file = FuzzFiles.write("000003.log", bytes);
    WalReader.End end =
        WalReader.read(
            file,
            BatchHeader.BYTES,
            (offset, head, gap) -> {
              check(gap <= offset && offset < bytes.length, "record outside the log");
              BatchHeader.parse(offset, head)
                  .ifPresent(batch -> check(batch.operations() >= 0, "negative count"));
            });
    check(end.validBytes() + end.droppedBytes() <= bytes.length, "end outside the log");
    try (WalRun run = WalRun.read(List.of(new WalRun.Wal(file, end.validBytes())))) {
      RunIterator entries = run.iterator();
      byte[] previous = null;
      for (entries.seek(new byte[0]); entries.key() != null; entries.next()) {
        check(Arrays.compareUnsigned(previous, entries.key()) < 0, "keys are not sorted");
        check(entries.sequence() >= 0, "negative sequence number");
        check(entries.isTombstone() || entries.value().length < bytes.length, "long value");
        previous = entries.key();
      }
    }
  }
}
