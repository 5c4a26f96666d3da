package io.levee.activemq.destination;

import io.levee.activemq.access.DamagedMessageException;
import io.levee.activemq.schema.PriorityBand;
import io.levee.store.Page;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/** Reads the {@link UnreadMessages} of one priority in order. They stay unread. */
public final class UnreadScan {

  private final QueueStoreAdapter store;
  private final UnreadMessages unread;
  private final int priority;
  private final boolean unsorted;
  private final int lane;
  private final long last;
  private final Deque<StoredMessage> page = new ArrayDeque<>();
  private long returnsBeforePage;
  private long after;
  private StoredMessage current;

  /**
   * @param unsorted whether to include those messages of the lane whose priority is unknown
   * @param last at most {@link QueueStoreAdapter#beginScan}
   */
  public UnreadScan(
      QueueStoreAdapter store, int priority, boolean unsorted, long after, long last) {
    this.store = store;
    this.unread = store.unread();
    this.priority = priority;
    this.unsorted = unsorted;
    this.lane = PriorityBand.of(priority).lane();
    this.after = after;
    this.last = last;
  }

  /** As {@link LaneScan#advance}. */
  public boolean advance(int wanted) throws IOException {
    for (long next; (next = unread.next(priority, unsorted, after)) <= last; ) {
      long found = Math.min(firstStored(next, wanted), last + 1);
      if (found == next) {
        current = page.remove();
        after = next;
        return true;
      }
      unread.forget(lane, next, found, returnsBeforePage);
      after = Math.max(after, found - 1);
    }
    return false;
  }

  public StoredMessage current() {
    return current;
  }

  /** Returns the sequence of the lane's first message at or after {@code from}. */
  private long firstStored(long from, int wanted) throws IOException {
    while (!page.isEmpty() && page.peek().position().sequence() < from) {
      page.remove();
    }
    if (page.isEmpty()) {
      returnsBeforePage = unread.returns();
      try {
        Page<StoredMessage> read;
        do { // a page is empty if its messages were removed during the read
          read = store.stalePage(LaneScan.request(lane, from - 1, wanted));
        } while (read.items().isEmpty() && read.more());
        page.addAll(read.items());
      } catch (DamagedMessageException e) {
        long damaged = e.position().orElseThrow().sequence();
        if (damaged <= from) {
          throw e;
        }
        return damaged; // which blocks only if it is unread
      }
    }
    return page.isEmpty() ? SequenceSet.NONE : page.peek().position().sequence();
  }
}
