package io.levee.leveldb.engine.index.format;

import static io.levee.leveldb.engine.index.format.WalFormat.BLOCK_BYTES;
import static io.levee.leveldb.engine.index.format.WalFormat.FIRST;
import static io.levee.leveldb.engine.index.format.WalFormat.FULL;
import static io.levee.leveldb.engine.index.format.WalFormat.HEADER_BYTES;
import static io.levee.leveldb.engine.index.format.WalFormat.LAST;
import static io.levee.leveldb.engine.index.format.WalFormat.MIDDLE;

import io.levee.engine.EngineException;
import io.levee.leveldb.engine.directory.PositionalFile;
import io.levee.leveldb.engine.index.format.WalRun.Wal;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Streams the records of a validated log, without buffering a whole record or checking checksums
 * again. {@link WalFormat} describes the format. Reading from a record that extends past the log's
 * end throws {@link EOFException}.
 */
final class WalRecordStream {

  private final Wal log;
  private final PositionalFile file;
  private final byte[] block = new byte[BLOCK_BYTES];
  private long blockOffset = -BLOCK_BYTES;
  private int at = BLOCK_BYTES;
  private int fragmentEnd = BLOCK_BYTES;
  private boolean lastFragment;

  WalRecordStream(Wal log, PositionalFile file) {
    this.log = log;
    this.file = file;
  }

  /** Reads {@code length} bytes of a record from an earlier {@link #position}. */
  static byte[] readAt(Wal log, PositionalFile file, long position, int length) throws IOException {
    byte[] bytes = new byte[length];
    long offset = position;
    for (int done = 0; done < length; ) {
      if (offset % BLOCK_BYTES == 0) {
        offset += HEADER_BYTES;
      }
      int piece = (int) Math.min(length - done, BLOCK_BYTES - offset % BLOCK_BYTES);
      fill(log, file, ByteBuffer.wrap(bytes, done, piece), offset);
      done += piece;
      offset += piece;
    }
    return bytes;
  }

  /** Starts the next record, if there is one. The current one must have been read to its end. */
  boolean nextRecord() throws IOException {
    if (BLOCK_BYTES - at < HEADER_BYTES) {
      at = BLOCK_BYTES;
    }
    if (position() >= log.end()) {
      return false;
    }
    startFragment(FULL, FIRST);
    return true;
  }

  /** Whether the current record has more bytes. */
  boolean hasRemaining() throws IOException {
    while (at == fragmentEnd && !lastFragment) {
      startFragment(LAST, MIDDLE);
    }
    return at < fragmentEnd;
  }

  /** The file offset that reading continues at. */
  long position() {
    return blockOffset + at;
  }

  int readByte() throws IOException {
    if (at == fragmentEnd) {
      requireRemaining();
    }
    return block[at++] & 0xFF;
  }

  long readLittleEndian(int length) throws IOException {
    long value = 0;
    for (int i = 0; i < length; i++) {
      value |= (long) readByte() << (8 * i);
    }
    return value;
  }

  /** Reads the varint length of a key or value, which is then known to fit in the log. */
  int readLength() throws IOException {
    long length = 0;
    for (int shift = 0; shift < 35; shift += 7) {
      int part = readByte();
      length |= (part & 0x7FL) << shift;
      if (part < 0x80 && length <= Block.MAX_BYTES) {
        if (length > log.end() - position()) {
          skip((int) length); // throws: either the record or the log ends first
        }
        return (int) length;
      }
    }
    throw corrupt("bad length in write batch");
  }

  void read(byte[] target, int length) throws IOException {
    for (int done = 0; done < length; ) {
      int piece = take(length - done);
      System.arraycopy(block, at - piece, target, done, piece);
      done += piece;
    }
  }

  void skip(int length) throws IOException {
    for (int done = 0; done < length; ) {
      done += take(length - done);
    }
  }

  EngineException corrupt(String what) {
    return ReadErrors.corrupt(log.path(), what, position());
  }

  private int take(int wanted) throws IOException {
    requireRemaining();
    int piece = Math.min(wanted, fragmentEnd - at);
    at += piece;
    return piece;
  }

  private void requireRemaining() throws IOException {
    if (!hasRemaining()) {
      throw corrupt("truncated write batch");
    }
  }

  private void startFragment(int finalType, int continuedType) throws IOException {
    if (position() + HEADER_BYTES > log.end()) {
      throw new EOFException();
    }
    if (at == BLOCK_BYTES) {
      blockOffset += BLOCK_BYTES;
      at = 0;
      int length = (int) Math.min(BLOCK_BYTES, log.end() - blockOffset);
      fill(log, file, ByteBuffer.wrap(block, 0, length), blockOffset);
    }
    int type = WalFormat.type(block, at);
    fragmentEnd = at + HEADER_BYTES + WalFormat.payloadLength(block, at);
    lastFragment = type == finalType;
    // readAt relies on a continued fragment filling its block.
    if (lastFragment
        ? fragmentEnd > BLOCK_BYTES
        : type != continuedType || fragmentEnd != BLOCK_BYTES) {
      throw corrupt("bad record header");
    }
    if (blockOffset + fragmentEnd > log.end()) {
      throw new EOFException();
    }
    at += HEADER_BYTES;
  }

  private static void fill(Wal log, PositionalFile file, ByteBuffer buffer, long offset)
      throws IOException {
    if (!file.read(buffer, offset)) {
      throw ReadErrors.corrupt(log.path(), "log is truncated", file.size());
    }
  }
}
