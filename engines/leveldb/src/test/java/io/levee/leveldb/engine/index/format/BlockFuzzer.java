package io.levee.leveldb.engine.index.format;

import static io.levee.testkit.fuzz.Outcomes.allowCorrupt;
import static io.levee.testkit.fuzz.Outcomes.check;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.DataFormatException;

/** Fuzzes {@link Block} and {@link Snappy}: the input is read as a plain and a compressed block. */
public final class BlockFuzzer {

  private static final Path TABLE = Path.of("000005.sst");
  private static final long OFFSET = 1 << 20;

  private BlockFuzzer() {}

  public static void fuzzerTestOneInput(byte[] input) {
    read(input);
    allowCorrupt(() -> read(decompress(input)));
  }

  /** A block with two restart points, plain and compressed, and every kind of Snappy copy. */
  public static List<byte[]> seeds() {
    ByteBuffer out = ByteBuffer.allocate(53).order(ByteOrder.LITTLE_ENDIAN);
    out.put(new byte[] {0, 9, 2, 'a'}).putLong(0x301).put(new byte[] {0, 9});
    out.put(new byte[] {1, 9, 0, 'b'}).putLong(0x200);
    out.put(new byte[] {0, 10, 2, 'c', 'd'}).putLong(0x101).put(new byte[] {14, 9});
    byte[] block = out.putInt(0).putInt(26).putInt(2).array();
    ByteBuffer literal = ByteBuffer.allocate(2 + block.length);
    literal.put((byte) block.length).put((byte) ((block.length - 1) << 2)).put(block);
    byte[] copies = {10, 4, 'a', 'b', 1, 2, 6, 3, 0, 7, 1, 0, 0, 0};
    return List.of(block, literal.array(), copies);
  }

  private static byte[] decompress(byte[] input) {
    try {
      return Snappy.decompress(input, input.length);
    } catch (DataFormatException e) {
      throw ReadErrors.corrupt(TABLE, e.getMessage(), OFFSET); // as TableFile does
    }
  }

  private static void read(byte[] bytes) {
    allowCorrupt(() -> {
      Block.Entries entries = entries(bytes);
      while (entries.next()) {
        check(entries.compareKey(entries.key()) == 0, "a key differs from itself");
        check(entries.sequence() >= 0, "negative sequence number");
        check(entries.isTombstone() || entries.value().length < bytes.length, "long value");
        allowCorrupt(() -> check(entries.handle().end() <= OFFSET, "handle past the block"));
      }
    });
    for (byte[] target : List.of(new byte[0], new byte[] {'b'}, Arrays.copyOf(bytes, 2))) {
      allowCorrupt(() -> {
        Block.Entries entries = entries(bytes);
        check(!entries.seek(target) || entries.compareKey(target) >= 0, "seek stopped early");
      });
    }
  }

  private static Block.Entries entries(byte[] bytes) {
    return new Block(TABLE, OFFSET, bytes, bytes.length).entries();
  }
}
