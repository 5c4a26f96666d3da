package io.levee.activemq.limit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.zip.CRC32C;
import org.apache.activemq.store.PListEntry;
import org.apache.activemq.util.ByteSequence;

/**
 * An append-only file with consecutive entries of one list, which guards it. It is opened for each
 * access, because thousands of subscriptions can have a list.
 *
 * <pre>
 *   id length u32, content length u32, inverted CRC-32C of what follows u32, content, id
 * </pre>
 */
final class Segment {

  private static final int HEADER_BYTES = 12;
  private static final int BLOCK_BYTES = 64 << 10;

  /** The number of an entry in its segment, and its offset in the file. */
  record Place(int index, long offset) {}

  /** Names the list too: a locator travels on the message id, and copies of the id inherit it. */
  record Locator(TemporaryList list, Segment segment, Place place, Place next, int contentBytes) {}

  final long number;
  final File file;
  private final TemporaryList list;
  private final BitSet live = new BitSet();
  private Place head = new Place(0, 0); // no live entry precedes it
  private Place end = head;

  /** Weak, because the broker does not count it. */
  private WeakReference<byte[]> ahead = new WeakReference<>(null);

  private long aheadOffset;

  Segment(TemporaryList list, long number, File file) {
    this.list = list;
    this.number = number;
    this.file = file;
  }

  long bytes() {
    return end.offset();
  }

  boolean isEmpty() {
    return live.isEmpty();
  }

  /** If this fails, the next entry overwrites what it has written. */
  Locator append(String id, ByteSequence content) throws IOException {
    byte[] name = id.getBytes(UTF_8);
    ByteBuffer entry = ByteBuffer.allocate(HEADER_BYTES + name.length + content.getLength());
    entry.putInt(name.length).putInt(content.getLength()).putInt(0);
    entry.put(content.getData(), content.getOffset(), content.getLength()).put(name);
    entry.putInt(8, checksum(entry.array(), HEADER_BYTES));
    try (RandomAccessFile out = new RandomAccessFile(file, "rw")) {
      out.seek(end.offset());
      out.write(entry.array());
    }
    Place place = end;
    end = new Place(place.index() + 1, place.offset() + entry.capacity());
    live.set(place.index());
    return new Locator(list, this, place, end, content.getLength());
  }

  /** Returns whether the entry was there. */
  boolean remove(Locator entry) {
    boolean wasLive = live.get(entry.place().index());
    live.clear(entry.place().index());
    head = entry.place().equals(head) ? entry.next() : head;
    return wasLive;
  }

  void clear() {
    live.clear();
  }

  /** Returns the first live entry at or after {@code from}, or at all if that is null; or null. */
  PListEntry read(Place from) throws IOException {
    Place place = from == null || from.index() < head.index() ? head : from;
    while (live.nextSetBit(place.index()) >= 0) {
      ByteBuffer header = ByteBuffer.wrap(bytes(place.offset(), HEADER_BYTES));
      int idBytes = header.getInt(0);
      int contentBytes = header.getInt(4);
      long after = place.offset() + HEADER_BYTES + idBytes + contentBytes;
      requireIntact(idBytes >= 0 && contentBytes >= 0 && after <= end.offset(), place);
      Place next = new Place(place.index() + 1, after);
      if (live.get(place.index())) {
        byte[] data = bytes(place.offset() + HEADER_BYTES, idBytes + contentBytes);
        requireIntact(checksum(data, 0) == header.getInt(8), place);
        return new PListEntry(
            new String(data, contentBytes, idBytes, UTF_8),
            new ByteSequence(data, 0, contentBytes),
            new Locator(list, this, place, next, contentBytes));
      }
      head = place.equals(head) ? next : head;
      place = next;
    }
    return null;
  }

  private byte[] bytes(long offset, int length) throws IOException {
    byte[] block = ahead.get();
    if (block == null || offset < aheadOffset || offset + length > aheadOffset + block.length) {
      block = new byte[Math.max(length, (int) Math.min(BLOCK_BYTES, end.offset() - offset))];
      try (RandomAccessFile in = new RandomAccessFile(file, "r")) {
        in.seek(offset);
        in.readFully(block);
      }
      if (block.length == length) {
        return block;
      }
      ahead = new WeakReference<>(block);
      aheadOffset = offset;
    }
    int start = (int) (offset - aheadOffset);
    return Arrays.copyOfRange(block, start, start + length);
  }

  private void requireIntact(boolean intact, Place place) throws IOException {
    if (!intact) {
      ahead.clear(); // the next attempt reads the disk again
      throw new IOException(
          "%s is damaged at offset %d. Check the disk, and restart the broker."
              .formatted(file, place.offset()));
    }
  }

  private static int checksum(byte[] data, int from) {
    CRC32C crc = new CRC32C();
    crc.update(data, from, data.length - from);
    return ~(int) crc.getValue(); // or zeros would pass for an empty entry
  }
}
