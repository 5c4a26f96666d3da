package io.levee.leveldb.engine.session;

import static io.levee.leveldb.engine.session.SessionFrame.ALL_KEYS;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.KeyRange;
import io.levee.engine.RawEngine;
import io.levee.engine.ScanVisitor;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A read-only engine over the snapshot of a {@link RemoteSession}, which fetches only the pages
 * that are read. A page is twice as large as what was used of the one before it, so that a long
 * scan needs few calls and scattered reads transfer little.
 */
final class PagedEngine implements RawEngine {

  private static final long CACHE_BYTES = 24 << 20;
  private static final int MIN_PAGE_BYTES = 4 << 10;
  private static final int ENTRY_OVERHEAD_BYTES = 64;

  private static final class Page {
    private final KeyRange range;
    private final List<Map.Entry<byte[], byte[]>> entries;
    private final long heapBytes;
    private long usedBytes;

    Page(byte[] first, RemoteSession.Page fetched) {
      range = KeyRange.closedOpen(first, fetched.end());
      entries = fetched.entries();
      heapBytes =
          MIN_PAGE_BYTES + entries.stream().mapToLong(it -> size(it) + ENTRY_OVERHEAD_BYTES).sum();
    }

    int ceiling(byte[] key) {
      int found =
          Collections.binarySearch(
              entries, Map.entry(key, key), Map.Entry.comparingByKey(Arrays::compareUnsigned));
      return found < 0 ? -found - 1 : found;
    }
  }

  private final RemoteSession session;
  private final NavigableMap<byte[], Page> pages = new TreeMap<>(Arrays::compareUnsigned);
  private final Set<Page> byLastUse = new LinkedHashSet<>();
  private long cachedBytes;

  PagedEngine(RemoteSession session) {
    this.session = session;
  }

  private static long size(Map.Entry<byte[], byte[]> entry) {
    return (long) entry.getKey().length + entry.getValue().length;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    byte[][] found = {null};
    scan(
        KeyRange.closed(key, key),
        (same, value) -> {
          found[0] = value;
          return false;
        });
    return Optional.ofNullable(found[0]);
  }

  @Override
  public synchronized boolean scan(KeyRange range, ScanVisitor visitor) {
    byte[] next = range.first();
    while (range.contains(next) && ALL_KEYS.contains(next)) {
      Page page = pageAt(KeyRange.closedOpen(next, range.end()));
      for (Map.Entry<byte[], byte[]> entry :
          page.entries.subList(page.ceiling(next), page.ceiling(range.end()))) {
        page.usedBytes += size(entry);
        if (!visitor.visit(entry.getKey().clone(), entry.getValue().clone())) {
          return false;
        }
      }
      next = page.range.end();
    }
    return true;
  }

  private Page pageAt(KeyRange needed) {
    Map.Entry<byte[], Page> before = pages.floorEntry(needed.first());
    Page page = before == null ? null : before.getValue();
    if (page == null || !page.range.contains(needed.first())) {
      page = fetch(needed, page == null ? 0 : 2 * page.usedBytes);
    }
    byLastUse.remove(page);
    byLastUse.add(page);
    return page;
  }

  private Page fetch(KeyRange needed, long bytes) {
    byte[] next = pages.higherKey(needed.first());
    byte[] end = next == null ? ALL_KEYS.end() : next;
    Page page =
        new Page(
            needed.first(),
            session.page(
                needed.contains(end) ? KeyRange.closedOpen(needed.first(), end) : needed,
                end,
                (int) Math.max(MIN_PAGE_BYTES, Math.min(bytes, SessionFrame.MAX_PAGE_BYTES))));
    cachedBytes += page.heapBytes;
    for (Iterator<Page> old = byLastUse.iterator(); cachedBytes > CACHE_BYTES && old.hasNext(); ) {
      Page evicted = old.next();
      old.remove();
      pages.remove(evicted.range.first());
      cachedBytes -= evicted.heapBytes;
    }
    pages.put(page.range.first(), page);
    return page;
  }

  @Override
  public void write(Batch batch, Durability durability) {
    if (!batch.isEmpty()) {
      throw SnapshotEngine.readOnly();
    }
  }

  @Override
  public void compact(KeyRange range) {
    throw SnapshotEngine.readOnly();
  }

  @Override
  public long approximateSizeBytes(KeyRange range) {
    return session.size(range);
  }

  @Override
  public long diskBytes() {
    return session.size(ALL_KEYS);
  }

  /** Nothing is written, so no disk limits this engine. */
  @Override
  public long usableDiskBytes() {
    return Long.MAX_VALUE / 2;
  }

  @Override
  public <T> Optional<T> service(Class<T> type) {
    return type == RemoteSession.class ? Optional.of(type.cast(session)) : Optional.empty();
  }

  @Override
  public void close() {
    session.close();
  }
}
