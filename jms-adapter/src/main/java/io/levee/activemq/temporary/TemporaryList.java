package io.levee.activemq.temporary;

import io.levee.engine.Batch;
import io.levee.engine.KeyRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import org.apache.activemq.store.PList;
import org.apache.activemq.store.PListEntry;
import org.apache.activemq.util.ByteSequence;

/**
 * A list of byte sequences, each with an id. A locator is the position of an entry: positions go up
 * at the end and down at the beginning, and are never used again. For any thread.
 *
 * <pre>
 *   key: list u32, position u64      value: id length u32, id, bytes
 * </pre>
 */
final class TemporaryList implements PList {

  private static final long FIRST_PLACE = 1L << 62;
  private static final long MUCH_REMOVED_BYTES = 32L << 20;
  private static final long MOSTLY_REMOVED_BYTES = 8L << 20;
  private static final int ERASED_AT_ONCE = 1_000;

  /** Names the list too: a locator travels on the message id, and copies of the id inherit it. */
  private record Locator(TemporaryList list, long position) {}

  private final String name;
  private final int number;
  private final TemporaryLists lists;
  private long first = FIRST_PLACE; // nothing lies before
  private long end = FIRST_PLACE; // and nothing from there on
  private long size;
  private long messageBytes;
  private long removals;
  private long removedBytes;
  private long lowestRemoved = Long.MAX_VALUE;

  TemporaryList(String name, int number, TemporaryLists lists) {
    this.name = name;
    this.number = number;
    this.lists = lists;
  }

  @Override
  public String getName() {
    return name;
  }

  @Override
  public synchronized Object addFirst(String id, ByteSequence bytes) throws IOException {
    add(first - 1, id, bytes);
    first--;
    return new Locator(this, first);
  }

  @Override
  public synchronized Object addLast(String id, ByteSequence bytes) throws IOException {
    add(end, id, bytes);
    end++;
    return new Locator(this, end - 1);
  }

  private void add(long position, String id, ByteSequence bytes) throws IOException {
    byte[] name = id.getBytes(StandardCharsets.UTF_8);
    ByteBuffer value = ByteBuffer.allocate(Integer.BYTES + name.length + bytes.getLength());
    value.putInt(name.length).put(name).put(bytes.getData(), bytes.getOffset(), bytes.getLength());
    Batch batch = new Batch();
    batch.put(key(position), value.array());
    lists.add(batch);
    size++;
    messageBytes += bytes.getLength();
    lists.count(1);
  }

  private byte[] key(long position) {
    return ByteBuffer.allocate(12).putInt(number).putLong(position).array();
  }

  private static long position(PListEntry entry) {
    return ((Locator) entry.getLocator()).position();
  }

  private PListEntry entry(byte[] key, byte[] value) {
    int idBytes = ByteBuffer.wrap(value).getInt();
    String id = new String(value, Integer.BYTES, idBytes, StandardCharsets.UTF_8);
    int offset = Integer.BYTES + idBytes;
    ByteSequence bytes = new ByteSequence(value, offset, value.length - offset);
    bytes.compact();
    return new PListEntry(
        id, bytes, new Locator(this, ByteBuffer.wrap(key).getLong(Integer.BYTES)));
  }

  /** Whether the entry was there. */
  @Override
  public synchronized boolean remove(Object locator) throws IOException {
    if (!(locator instanceof Locator own) || !own.list().equals(this)) {
      return false;
    }
    long position = own.position();
    byte[] key = key(position);
    Optional<byte[]> value = lists.call(engine -> engine.get(key)).flatMap(found -> found);
    if (value.isEmpty()) {
      return false;
    }
    Batch batch = new Batch();
    batch.delete(key);
    lists.write(batch);
    removed(position, entry(key, value.get()));
    return true;
  }

  private void removed(long position, PListEntry entry) {
    size--;
    messageBytes -= entry.getByteSequence().getLength();
    lists.count(-1);
    removals++;
    first = position == first ? position + 1 : first;
    lowestRemoved = Math.min(lowestRemoved, position);
    removedBytes += entry.getByteSequence().getLength();
    if (isWorthCompacting()) {
      compact(Math.max(first, position + 1));
    }
  }

  /** Senders may wait for the disk space of what was removed; small amounts are not worth it. */
  private boolean isWorthCompacting() {
    boolean mostly = removedBytes >= MOSTLY_REMOVED_BYTES && removedBytes / 4 >= messageBytes;
    return mostly || removedBytes >= MUCH_REMOVED_BYTES;
  }

  private void compact(long throughPosition) {
    lists.compact(KeyRange.closedOpen(key(lowestRemoved), key(throughPosition)));
    removedBytes = 0;
    lowestRemoved = Long.MAX_VALUE;
  }

  /** Removes all entries. The list can be used again. */
  @Override
  public synchronized void destroy() throws IOException {
    long from = first;
    List<PListEntry> page = page(from, ERASED_AT_ONCE);
    while (!page.isEmpty()) {
      Batch batch = new Batch();
      page.forEach(entry -> batch.delete(key(position(entry))));
      lists.write(batch);
      for (PListEntry entry : page) {
        from = position(entry) + 1;
        removed(from - 1, entry);
      }
      page = page(from, ERASED_AT_ONCE);
    }
    first = end;
  }

  /** Entries from a position on, in order; a few, or as many as are a megabyte. */
  private synchronized List<PListEntry> page(long from, int limit) throws IOException {
    List<PListEntry> page = new ArrayList<>();
    long start = Math.max(from, first);
    if (size > 0 && start < end) {
      long[] bytes = new long[1];
      lists.call(
          engine ->
              engine.scan(
                  KeyRange.closedOpen(key(start), key(end)),
                  (key, value) -> {
                    page.add(entry(key, value));
                    bytes[0] += value.length;
                    return page.size() < limit && bytes[0] < 1 << 20;
                  }));
    }
    if (start == first && !page.isEmpty()) {
      first = position(page.get(0)); // the next one need not walk over what is gone
    }
    return page;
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

  private synchronized long removals() {
    return removals;
  }

  @Override
  public PListIterator iterator() {
    return new Walk();
  }

  /** Meets each entry that is there when the walk comes to it. For one thread. */
  private final class Walk implements PListIterator {
    private static final int PAGE = 100;

    private List<PListEntry> page = List.of();
    private int index;
    private long after = Long.MIN_VALUE;
    private long removalsSeen;
    private PListEntry next;
    private PListEntry current;

    @Override
    public boolean hasNext() {
      if (next == null) {
        next = read();
      }
      return next != null;
    }

    /** Reads a new page also when others removed something of this one. */
    private PListEntry read() {
      if (index == page.size() || removals() != removalsSeen) {
        removalsSeen = removals();
        page = pageAfter();
        index = 0;
      }
      if (page.isEmpty()) {
        return null;
      }
      PListEntry read = page.get(index);
      index++;
      after = position(read);
      return read;
    }

    private List<PListEntry> pageAfter() {
      try {
        return page(after == Long.MIN_VALUE ? after : after + 1, PAGE);
      } catch (IOException e) {
        throw new IllegalStateException("Cannot read temporary list " + name, e);
      }
    }

    @Override
    public PListEntry next() {
      if (!hasNext()) {
        throw new NoSuchElementException("No more entries in temporary list " + name);
      }
      current = next;
      next = null;
      return current;
    }

    @Override
    public void remove() {
      if (current == null) {
        throw new IllegalStateException("Call next() before remove().");
      }
      try {
        boolean alone = removals() == removalsSeen;
        boolean removed = TemporaryList.this.remove(current.getLocator());
        removalsSeen += alone && removed ? 1 : 0;
      } catch (IOException e) {
        throw new IllegalStateException("Cannot remove an entry of temporary list " + name, e);
      }
      current = null;
    }

    @Override
    public void release() {}
  }
}
