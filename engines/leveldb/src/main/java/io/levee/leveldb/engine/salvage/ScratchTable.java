package io.levee.leveldb.engine.salvage;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.levee.engine.ScanVisitor;
import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A sorted map in one scratch file, written once in key order. The first key of each block is on
 * the heap. Blocks grow with the file, which bounds their number.
 *
 * <pre>
 *   block = (key length u32, value length u32, key, value)*
 * </pre>
 */
final class ScratchTable implements AutoCloseable {

  private static final int HEADER_BYTES = 2 * Integer.BYTES;
  private static final int MIN_BLOCK_BYTES = 4 << 10;

  /** Each time the file grows by a factor of e, it gains this many blocks. */
  private static final int BLOCKS_PER_GROWTH = 50_000;

  private static final int WRITE_BYTES = 128 << 10;
  private static final int CACHED_BLOCKS = 32;

  private final PositionalFile file;
  private final List<byte[]> firstKeys = new ArrayList<>();
  private final List<Long> offsets = new ArrayList<>();
  private final ByteArrayOutputStream unwritten = new ByteArrayOutputStream();
  private final Map<Integer, byte[]> cache = new LinkedHashMap<>(16, 0.75f, true);
  private long size;
  private long blockEnd;

  ScratchTable(Path path) throws IOException {
    this.file = PositionalFile.open(path, CREATE_NEW, READ, WRITE);
  }

  /** Adds a key that is greater than all before it. */
  void append(byte[] key, byte[] value) throws IOException {
    if (size >= blockEnd) {
      firstKeys.add(key);
      offsets.add(size);
      blockEnd = size + Math.max(MIN_BLOCK_BYTES, size / BLOCKS_PER_GROWTH);
    }
    unwritten.writeBytes(
        ByteBuffer.allocate(HEADER_BYTES).putInt(key.length).putInt(value.length).array());
    unwritten.writeBytes(key);
    unwritten.writeBytes(value);
    size += HEADER_BYTES + key.length + value.length;
    if (unwritten.size() >= WRITE_BYTES) {
      flush();
    }
  }

  /** Makes what was appended readable. */
  void flush() throws IOException {
    file.write(ByteBuffer.wrap(unwritten.toByteArray()), size - unwritten.size());
    unwritten.reset();
  }

  /** As {@link io.levee.engine.Engine#scan}, from {@code first} inclusive to {@code end}. */
  boolean scan(byte[] first, byte[] end, ScanVisitor visitor) throws IOException {
    for (int number = Math.max(0, blockOf(first)); number < offsets.size(); number++) {
      byte[] block = block(number);
      for (ByteBuffer in = ByteBuffer.wrap(block); in.hasRemaining(); ) {
        int key = in.position() + HEADER_BYTES;
        int value = key + in.getInt();
        int next = value + in.getInt();
        in.position(next);
        if (Arrays.compareUnsigned(block, key, value, first, 0, first.length) < 0) {
          continue;
        }
        if (Arrays.compareUnsigned(block, key, value, end, 0, end.length) >= 0) {
          return true;
        }
        if (!visitor.visit(
            Arrays.copyOfRange(block, key, value), Arrays.copyOfRange(block, value, next))) {
          return false;
        }
      }
    }
    return true;
  }

  /** The bytes in the blocks that precede {@code key}. */
  long offsetOf(byte[] key) {
    int number = blockOf(key);
    return number < 0 ? 0 : offsets.get(number);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private int blockOf(byte[] key) {
    int found = Collections.binarySearch(firstKeys, key, Arrays::compareUnsigned);
    return found >= 0 ? found : -found - 2;
  }

  private synchronized byte[] block(int number) throws IOException {
    byte[] block = cache.get(number);
    if (block == null) {
      long start = offsets.get(number);
      long end = number + 1 < offsets.size() ? offsets.get(number + 1) : size;
      block = new byte[Math.toIntExact(end - start)];
      if (!file.read(ByteBuffer.wrap(block), start)) {
        throw new EOFException("the scratch file of the repair was truncated");
      }
      if (cache.size() == CACHED_BLOCKS) {
        cache.remove(cache.keySet().iterator().next());
      }
      cache.put(number, block);
    }
    return block;
  }
}
