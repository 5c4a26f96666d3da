package io.levee.activemq.destination;

import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;

/** Reads one lane in order, a page at a time. */
public final class LaneScan {

  private static final int MAX_PAGE_MESSAGES = 200;
  private static final long MAX_PAGE_BYTES = 1 << 20;

  /** Reads one page from the store. */
  public interface Source {
    Page<StoredMessage> page(PageRequest request) throws IOException;
  }

  private final Source source;
  private final int lane;
  private Iterator<StoredMessage> page = Collections.emptyIterator();
  private boolean more = true;
  private long after;
  private StoredMessage current;

  public LaneScan(Source source, int lane, long after) {
    this.source = source;
    this.lane = lane;
    this.after = after;
  }

  /**
   * Moves to the next message.
   *
   * @param wanted how many more messages the caller needs; limits the size of the next page
   * @return false at the end of the lane
   */
  public boolean advance(int wanted) throws IOException {
    while (!page.hasNext() && more) {
      read(wanted);
    }
    if (!page.hasNext()) {
      return false;
    }
    current = page.next();
    after = current.position().sequence();
    return true;
  }

  /** Returns the message that {@link #advance} moved to. */
  public StoredMessage current() {
    return current;
  }

  static PageRequest request(int lane, long after, int wanted) {
    return new PageRequest(lane, after, Math.min(wanted, MAX_PAGE_MESSAGES), MAX_PAGE_BYTES);
  }

  private void read(int wanted) throws IOException {
    Page<StoredMessage> next = source.page(request(lane, after, wanted));
    page = next.items().iterator();
    more = next.more();
  }
}
