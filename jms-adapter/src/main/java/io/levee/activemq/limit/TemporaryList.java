package io.levee.activemq.limit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.limit.TemporaryList.Segment.Locator;
import io.levee.store.PlainText;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.apache.activemq.store.PList;
import org.apache.activemq.store.PListEntry;
import org.apache.activemq.util.ByteSequence;
import org.slf4j.Logger;

/**
 * A list of byte sequences, each with an id. A segment is deleted with its last entry. Segment
 * numbers rise at the end and fall at the beginning, and are never used again. Thread-safe.
 */
final class TemporaryList implements PList {

  private static final Logger LOG = PlainLogger.of(TemporaryLists.class);

  private static final long SEGMENT_BYTES = 1 << 20;
  private static final long REPORT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final String name;
  private final TemporaryLists lists;
  private final NavigableMap<Long, Segment> segments = new TreeMap<>();
  private long lowest;
  private long highest;
  private long size;
  private long messageBytes;
  private long reportedAt = System.nanoTime() - REPORT_NANOS;

  TemporaryList(String name, TemporaryLists lists) {
    this.name = name;
    this.lists = lists;
  }

  @Override
  public String getName() {
    return name;
  }

  /** The broker returns only unacknowledged messages this way, so each can have a file. */
  @Override
  public synchronized Object addFirst(String id, ByteSequence bytes) throws IOException {
    return add(new Segment(this, --lowest, lists.newFile()), id, bytes);
  }

  @Override
  public synchronized Object addLast(String id, ByteSequence bytes) throws IOException {
    Segment last = segments.get(highest);
    if (last == null || last.bytes() >= SEGMENT_BYTES) {
      last = new Segment(this, ++highest, lists.newFile());
    }
    return add(last, id, bytes);
  }

  private Locator add(Segment segment, String id, ByteSequence bytes) throws IOException {
    lists.requireRoom();
    long before = segment.bytes();
    try {
      Locator added = segment.append(id, bytes);
      segments.put(segment.number, segment);
      lists.count(segment.bytes() - before);
      size++;
      messageBytes += bytes.getLength();
      return added;
    } catch (IOException e) {
      deleteIfEmpty(segment);
      throw new IOException("Temporary storage failed: " + e.getMessage(), e);
    }
  }

  /** Returns whether the entry was there. */
  @Override
  public synchronized boolean remove(Object locator) {
    if (!(locator instanceof Locator own)
        || !own.list().equals(this)
        || !own.segment().remove(own)) {
      return false;
    }
    size--;
    messageBytes -= own.contentBytes();
    deleteIfEmpty(own.segment());
    return true;
  }

  private void deleteIfEmpty(Segment segment) {
    if (segment.isEmpty()) {
      segments.remove(segment.number);
      lists.delete(segment);
    }
  }

  /** Removes all entries. The list can be used again. */
  @Override
  public synchronized void destroy() {
    for (Segment segment : List.copyOf(segments.values())) {
      segment.clear();
      deleteIfEmpty(segment);
    }
    size = 0;
    messageBytes = 0;
  }

  /** Returns the entry after {@code last}, or the first one if that is null; null at the end. */
  private synchronized PListEntry after(Locator last) throws IOException {
    PListEntry entry = last == null ? null : last.segment().read(last.next());
    if (entry != null) {
      return entry;
    }
    var next = segments.higherEntry(last == null ? Long.MIN_VALUE : last.segment().number);
    return next == null ? null : next.getValue().read(null);
  }

  private synchronized void reportUnreadable(IOException failure) {
    if (System.nanoTime() - reportedAt >= REPORT_NANOS) {
      reportedAt = System.nanoTime();
      LOG.error(
          "Cannot read temporary list {}. The broker tries again at its next dispatch.",
          PlainText.of(name),
          failure);
    }
  }

  @Override
  public synchronized boolean isEmpty() {
    return size == 0;
  }

  @Override
  public synchronized long size() {
    return size;
  }

  @Override
  public synchronized long messageSize() {
    return messageBytes;
  }

  @Override
  public PListIterator iterator() {
    return new Walk();
  }

  /** Cheap to start, because the broker does that for each dispatch. For one thread. */
  private final class Walk implements PListIterator {
    private Locator last;
    private PListEntry next;
    private boolean removable;

    @Override
    public boolean hasNext() {
      try {
        next = next == null ? after(last) : next;
      } catch (IOException e) {
        // An exception would make a queue drop what it has already taken from its cursor.
        reportUnreadable(e);
      }
      return next != null;
    }

    @Override
    public PListEntry next() {
      if (!hasNext()) {
        throw new NoSuchElementException("No more entries in temporary list " + name);
      }
      PListEntry entry = next;
      next = null;
      last = (Locator) entry.getLocator();
      removable = true;
      return entry;
    }

    @Override
    public void remove() {
      if (!removable) {
        throw new IllegalStateException("Call next() before remove().");
      }
      removable = false;
      TemporaryList.this.remove(last);
    }

    @Override
    public void release() {}
  }

  /**
   * An append-only file with consecutive entries of one list, which guards it. It is opened for
   * each access, because thousands of subscriptions can have a list.
   *
   * <pre>
   *   id length u32, content length u32, inverted CRC-32C of what follows u32, content, id
   * </pre>
   */
  static final class Segment {

    private static final int HEADER_BYTES = 12;
    private static final int BLOCK_BYTES = 64 << 10;

    /** The number of an entry in its segment, and its offset in the file. */
    record Place(int index, long offset) {}

    /** Names the list too: a locator travels on the message id, and copies of the id inherit it. */
    record Locator(
        TemporaryList list, Segment segment, Place place, Place next, int contentBytes) {}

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

    /**
     * Returns the first live entry at or after {@code from}, or at all if that is null; or null.
     */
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
}
