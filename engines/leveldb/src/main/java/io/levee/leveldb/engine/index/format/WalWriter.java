package io.levee.leveldb.engine.index.format;

import static io.levee.leveldb.engine.index.format.WalFormat.BLOCK_BYTES;
import static io.levee.leveldb.engine.index.format.WalFormat.HEADER_BYTES;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Writes a new log in {@link WalFormat}. A large record is never copied whole. Not thread-safe, and
 * unusable after a failure.
 */
public final class WalWriter {

  /** Receives the bytes of the log in order. */
  interface Sink {
    void write(ByteBuffer bytes, long offset) throws IOException;
  }

  private final Sink sink;
  private final ByteBuffer buffer =
      ByteBuffer.allocate(8 * BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
  private long endOffset; // of the bytes passed to the sink
  private int fragmentAt; // in the buffer
  private int room; // for more payload in this fragment
  private boolean first; // whether this fragment begins its record

  WalWriter(Sink sink) {
    this.sink = sink;
  }

  /** Replaces {@code log} with a new file that holds {@code records}. Does not sync it. */
  public static void write(Path log, List<byte[]> records) throws IOException {
    Files.deleteIfExists(log);
    try (PositionalFile file = PositionalFile.open(log, CREATE_NEW, WRITE)) {
      WalWriter writer = new WalWriter(file::write);
      for (byte[] record : records) {
        writer.append(record);
      }
    }
  }

  /** Writes one record; the sink has all of it when this returns. */
  void append(byte[] record) throws IOException {
    first = true;
    beginFragment();
    put(record);
    WalFormat.putHeader(buffer, fragmentAt, first ? WalFormat.FULL : WalFormat.LAST);
    flush();
  }

  /** Adds bytes to the record that is being appended. */
  private void put(byte[] bytes) throws IOException {
    for (int at = 0; at < bytes.length; ) {
      makeRoom();
      int length = Math.min(room, bytes.length - at);
      buffer.put(bytes, at, length);
      room -= length;
      at += length;
    }
  }

  private void makeRoom() throws IOException {
    if (room == 0) {
      WalFormat.putHeader(buffer, fragmentAt, first ? WalFormat.FIRST : WalFormat.MIDDLE);
      first = false;
      beginFragment();
    }
  }

  private void beginFragment() throws IOException {
    if (buffer.remaining() < BLOCK_BYTES + HEADER_BYTES) {
      flush();
    }
    int left = (int) (BLOCK_BYTES - (endOffset + buffer.position()) % BLOCK_BYTES);
    if (left < HEADER_BYTES) {
      buffer.put(new byte[left]);
      left = BLOCK_BYTES;
    }
    fragmentAt = buffer.position();
    buffer.position(fragmentAt + HEADER_BYTES);
    room = left - HEADER_BYTES;
  }

  private void flush() throws IOException {
    sink.write(buffer.flip(), endOffset);
    endOffset += buffer.limit();
    buffer.clear();
  }
}
