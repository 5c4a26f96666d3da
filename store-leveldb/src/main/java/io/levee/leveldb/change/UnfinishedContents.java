package io.levee.leveldb.change;

import io.levee.leveldb.change.Image.UnfinishedContent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The streamed bodies that no message has claimed, by id. Used only under the writer lock, except
 * for the totals.
 */
public final class UnfinishedContents {

  private Map<Long, UnfinishedContent> byId = new LinkedHashMap<>();
  private final AtomicLong count = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();

  Optional<UnfinishedContent> find(long contentId) {
    return Optional.ofNullable(byId.get(contentId));
  }

  List<Long> ids() {
    return List.copyOf(byId.keySet());
  }

  void put(long contentId, UnfinishedContent content) {
    remove(contentId);
    byId.put(contentId, content);
    count.incrementAndGet();
    bytes.addAndGet(content.size());
  }

  void remove(long contentId) {
    UnfinishedContent removed = byId.remove(contentId);
    if (removed != null) {
      count.decrementAndGet();
      bytes.addAndGet(-removed.size());
      if (byId.isEmpty()) {
        byId = new LinkedHashMap<>(); // a hash table never shrinks
      }
    }
  }

  /** How many there are. For any thread, like {@link #bytes}. */
  public long count() {
    return count.get();
  }

  /** Their bytes so far. Bodies from before the last open count as 0 until they are erased. */
  public long bytes() {
    return bytes.get();
  }
}
