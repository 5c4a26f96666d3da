package io.levee.leveldb.engine.index;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Reads the records of one of LevelDB's logs, which its manifests are as well, and tells a log that
 * ends in the middle of a record from one that is damaged in its middle. Writes a log anew.
 *
 * <pre>
 *   log      = block*                  a block is 32 KiB, the last may be shorter
 *   block    = fragment*, unused       less than 7 bytes, zero
 *   fragment = crc u32, length u16, kind u8, payload       all little-endian
 *   crc      = CRC-32C of kind and payload, rotated right by 15 bits, plus 0xA282EAD8
 *   kind     = 1 a whole record, 2 its first part, 3 a middle part, 4 its last part
 * </pre>
 *
 * <p>LevelDB maps its log ahead of what it writes, so that a log whose writer was killed ends in
 * zeros. Whatever is no fragment, zeros or not, is a gap; behind a gap the search goes on at every
 * byte, because LevelDB itself would silently go on at the next block.
 */
public final class LogRecords {

  /** Receives the whole records of a log. */
  public interface Visitor {
    /**
     * One record whose checksums are right.
     *
     * @param offset where it begins
     * @param head its first bytes, as many as the reader was asked to keep
     * @param gap where the log was interrupted before it, or {@link #NONE}
     */
    void record(long offset, byte[] head, long gap) throws IOException;
  }

  /**
   * How a log ends.
   *
   * @param gap where its records stop, or {@link #NONE} when they fill the file
   * @param droppedBytes how much was written behind that, zeros at the end not counted
   * @param validBytes the length of the part before the gap
   */
  public record End(long gap, long droppedBytes, long validBytes) {}

  /** The offset of a gap that does not exist. */
  public static final long NONE = -1;

  static final int BLOCK_BYTES = 32 << 10;
  static final int HEADER_BYTES = 7;
  static final int FULL = 1;
  static final int FIRST = 2;
  static final int MIDDLE = 3;
  static final int LAST = 4;

  private static final int CRC_DELTA = 0xA282EAD8;

  private final Visitor visitor;
  private final int keptBytes;
  private final byte[] block = new byte[BLOCK_BYTES];
  private final ByteArrayOutputStream head = new ByteArrayOutputStream();
  private int blockLength;
  private long blockOffset;
  private long begunAt = NONE;
  private long gap = NONE;
  private long writtenEnd;

  private LogRecords(Visitor visitor, int keptBytes) {
    this.visitor = visitor;
    this.keptBytes = keptBytes;
  }

  /** Hands the first {@code keptBytes} of every record of {@code log} to {@code visitor}. */
  public static End read(Path log, int keptBytes, Visitor visitor) throws IOException {
    return read(LogPrefix.whole(log), keptBytes, visitor);
  }

  /** Reads as if the file ended where {@code log} does. */
  static End read(LogPrefix log, int keptBytes, Visitor visitor) throws IOException {
    if (log.end() == 0) {
      return new End(NONE, 0, 0);
    }
    LogRecords records = new LogRecords(visitor, keptBytes);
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

  /** Makes {@code log} a log of these records. */
  static void write(Path log, List<byte[]> records) throws IOException {
    Files.deleteIfExists(log);
    try (PositionalFile file = PositionalFile.open(log, CREATE_NEW, WRITE)) {
      LogWriter writer = new LogWriter(file::write);
      for (byte[] record : records) {
        writer.append(payload -> payload.put(record));
      }
    }
  }

  /** The checksum of a fragment whose kind and payload stand there. */
  static int crc(byte[] bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return mask((int) crc.getValue());
  }

  /** The form in which LevelDB stores a CRC-32C. */
  static int mask(int crc) {
    return Integer.rotateRight(crc, 15) + CRC_DELTA;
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
      if (isFragment(at)) {
        fragment(at, block[at + 6]);
        at += HEADER_BYTES + length(at);
      } else {
        interrupt(begunAt == NONE ? blockOffset + at : begunAt);
        do {
          at++;
        } while (blockLength - at >= HEADER_BYTES && !isFragment(at));
      }
    }
    if (at < blockLength && blockLength < BLOCK_BYTES) {
      interrupt(begunAt == NONE ? blockOffset + at : begunAt);
    }
  }

  private void fragment(int at, int kind) throws IOException {
    long offset = blockOffset + at;
    boolean begins = kind == FULL || kind == FIRST;
    if (begins == (begunAt != NONE)) {
      interrupt(begins ? begunAt : offset); // a first part without its last, or the reverse
    }
    if (begins) {
      begunAt = offset;
      head.reset();
    }
    if (begunAt != NONE) {
      head.write(block, at + HEADER_BYTES, Math.min(length(at), keptBytes - head.size()));
      if (kind == FULL || kind == LAST) {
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

  private boolean isFragment(int at) {
    int kind = block[at + 6];
    int length = length(at);
    if (kind < FULL || kind > LAST || length > blockLength - at - HEADER_BYTES) {
      return false;
    }
    return crc(block, at + 6, 1 + length) == crc(at);
  }

  private int length(int at) {
    return (block[at + 4] & 0xFF) | (block[at + 5] & 0xFF) << 8;
  }

  private int crc(int at) {
    return (block[at] & 0xFF)
        | (block[at + 1] & 0xFF) << 8
        | (block[at + 2] & 0xFF) << 16
        | (block[at + 3] & 0xFF) << 24;
  }
}
