package io.levee.activemq.destination;

import io.levee.activemq.schema.PriorityBand;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Finds out how much of a queue's next page the expiry scan needs. The scan asks many times in a
 * row, so a page without expired messages is read only once. Guarded by the cursor's monitor.
 */
final class ExpiredAhead {

  /** Changes when the page would have other messages. */
  private record Window(long after, int size, long dequeues) {}

  /** All queues are scanned at once, and the broker does not count what they read here. */
  private static final int READ_MESSAGES = 32;

  /** A consumer keeps changing the page, which would be read for each of those requests. */
  private static final long REREAD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final LaneScan.Source source;
  private final QueueCursor cursor;
  private Window known = new Window(0, 0, 0);
  private long firstExpiryMillis;
  private long readAtNanos;
  private volatile boolean possible = true;

  ExpiredAhead(LaneScan.Source source, QueueCursor cursor) {
    this.source = source;
    this.cursor = cursor;
  }

  /** Call at the start if the queue is empty. No page is then read until {@link #expect}. */
  void expectNone() {
    possible = false;
  }

  /** Call before a message with an expiry time is stored. Takes no lock. */
  void expect() {
    possible = true;
  }

  /** Returns the number of messages up to the last expired one among the next {@code size}. */
  int count(int size, long dequeues) throws IOException {
    if (!possible) {
      return 0;
    }
    long after = 0;
    for (PriorityBand band : PriorityBand.SERVED) {
      after += cursor.after(band.lane());
    }
    Window window = new Window(after, size, dequeues);
    long now = System.currentTimeMillis();
    boolean justRead = System.nanoTime() - readAtNanos < REREAD_NANOS;
    if ((window.equals(known) || justRead) && now <= firstExpiryMillis) {
      return 0;
    }
    long first = Long.MAX_VALUE;
    int seen = 0;
    int needed = 0;
    for (PriorityBand band : PriorityBand.SERVED) {
      LaneScan scan = new LaneScan(source, band.lane(), cursor.after(band.lane()));
      while (seen < size && scan.advance(Math.min(size - seen, READ_MESSAGES))) {
        seen++;
        long expiry = scan.current().expiresAtMillis();
        if (expiry > 0) {
          first = Math.min(first, expiry);
          needed = expiry < now ? seen : needed;
        }
      }
    }
    known = window;
    readAtNanos = System.nanoTime();
    firstExpiryMillis = first;
    return needed;
  }
}
