package io.levee.leveldb.engine.index.format;

import static io.levee.leveldb.engine.index.format.WalFormat.BLOCK_BYTES;
import static io.levee.leveldb.engine.index.format.WalFormat.HEADER_BYTES;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads the intact records of a LevelDB log or manifest, and distinguishes a torn tail from damage
 * that intact records follow. {@link WalFormat} describes the framing.
 *
 * <p>Bytes that are not an intact fragment are a <i>gap</i>. That includes the zeros at the end of
 * a log whose writer was killed, because LevelDB extends the file before it writes. After a gap
 * this reader tries every offset, whereas LevelDB would silently skip to the next block.
 */
public final class WalReader {

  /** Receives the whole records of a log. */
  public interface Visitor {
    /**
     * Called for each record whose checksums match.
     *
     * @param offset the record's offset in the file
     * @param head its first {@code keptBytes} bytes
     * @param gap the offset of the first gap before it, or {@link #NONE}
     */
    void record(long offset, byte[] head, long gap) throws IOException;
  }

  /**
   * How a log ends.
   *
   * @param gap the offset of the first gap, or {@link #NONE} if records fill the file
   * @param droppedBytes the bytes from the gap on, without trailing zeros
   * @param validBytes the length of the part before the gap
   */
  public record End(long gap, long droppedBytes, long validBytes) {}

  /** The offset of a gap that does not exist. */
  public static final long NONE = -1;

  private final Visitor visitor;
  private final int keptBytes;
  private final byte[] block = new byte[BLOCK_BYTES];
  private final ByteArrayOutputStream head = new ByteArrayOutputStream();
  private int blockLength;
  private long blockOffset;
  private long begunAt = NONE;
  private long gap = NONE;
  private long writtenEnd;

  private WalReader(Visitor visitor, int keptBytes) {
    this.visitor = visitor;
    this.keptBytes = keptBytes;
  }

  /** Passes the first {@code keptBytes} of every record of {@code log} to {@code visitor}. */
  public static End read(Path log, int keptBytes, Visitor visitor) throws IOException {
    return read(WalPrefix.whole(log), keptBytes, visitor);
  }

  /** Reads as if the file ended where {@code log} does. */
  static End read(WalPrefix log, int keptBytes, Visitor visitor) throws IOException {
    if (log.end() == 0) {
      return new End(NONE, 0, 0);
    }
    WalReader records = new WalReader(visitor, keptBytes);
    try (InputStream in = Files.newInputStream(log.file())) {
      while (records.nextBlock(in, log.end())) {
        records.readBlock();
      }
    }
    if (records.begunAt != NONE) {
      records.interrupt(records.begunAt);
    }
    return records.gap == NONE
        ? new End(NONE, 0, records.blockOffset)
        : new End(records.gap, Math.max(0, records.writtenEnd - records.gap), records.gap);
  }

  private boolean nextBlock(InputStream in, long end) throws IOException {
    blockOffset += blockLength;
    blockLength = in.readNBytes(block, 0, (int) Math.min(BLOCK_BYTES, end - blockOffset));
    for (int i = blockLength - 1; i >= 0; i--) {
      if (block[i] != 0) {
        writtenEnd = blockOffset + i + 1;
        break;
      }
    }
    return blockLength > 0;
  }

  private void readBlock() throws IOException {
    int at = 0;
    while (blockLength - at >= HEADER_BYTES) {
      if (WalFormat.isIntact(block, at, blockLength)) {
        fragment(at);
        at += HEADER_BYTES + WalFormat.payloadLength(block, at);
      } else {
        interrupt(begunAt == NONE ? blockOffset + at : begunAt);
        do {
          at++;
        } while (blockLength - at >= HEADER_BYTES && !WalFormat.isIntact(block, at, blockLength));
      }
    }
    if (at < blockLength && blockLength < BLOCK_BYTES) {
      interrupt(begunAt == NONE ? blockOffset + at : begunAt);
    }
  }

  private void fragment(int at) throws IOException {
    int type = WalFormat.type(block, at);
    long offset = blockOffset + at;
    boolean begins = WalFormat.beginsRecord(type);
    if (begins == (begunAt != NONE)) {
      interrupt(begins ? begunAt : offset); // a first part without its last, or the reverse
    }
    if (begins) {
      begunAt = offset;
      head.reset();
    }
    if (begunAt != NONE) {
      head.write(
          block,
          at + HEADER_BYTES,
          Math.min(WalFormat.payloadLength(block, at), keptBytes - head.size()));
      if (WalFormat.endsRecord(type)) {
        long began = begunAt;
        begunAt = NONE;
        visitor.record(began, head.toByteArray(), gap);
      }
    }
  }

  private void interrupt(long at) {
    begunAt = NONE;
    if (gap == NONE) {
      gap = at;
    }
  }
}
