package io.levee.activemq.limit;

import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.limit.Segment.Locator;
import io.levee.store.PlainText;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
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
}
