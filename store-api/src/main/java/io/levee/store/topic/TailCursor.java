package io.levee.store.topic;

import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.topic.Seek.From;
import io.levee.store.worker.ConsumerLog;
import java.util.List;

/** Follows the end of a topic, page after page. Used by one thread, and closed by any. */
final class TailCursor {

  private static final int PAGE_MESSAGES = 1_000;
  private static final long WAIT_MILLIS = 60_000;

  private final Topic topic;
  private final Visibility visibility;
  private final long createdAtMillis;
  private Seek after;
  private long lastReturned;
  private Thread waiter;
  private boolean closed;

  /** Begins at {@code place}, as it is now. */
  TailCursor(Topic topic, Seek start, Visibility visibility) {
    this.topic = topic;
    this.visibility = visibility;
    this.createdAtMillis = topic.info().createdAtMillis();
    this.after = start.from() == From.POSITION ? requireInRange(start) : resolve(start);
  }

  /** Who has had messages up to there is told what has lapsed since. */
  private Seek requireInRange(Seek start) {
    long last = topic.info().last();
    if (start.offset() > last) {
      throw new StoreException(
          Code.POSITION_OUT_OF_RANGE,
          ("Cannot read topic %s after position %d: its last position is %d. The topic"
                  + " was recreated or has lost messages, or the position is from another topic."
                  + " Start at an existing position.")
              .formatted(topic.name(), start.offset(), last));
    }
    return start;
  }

  private Seek resolve(Seek start) {
    TopicPage first = topic.read(start, 1);
    return first.messages().isEmpty()
        ? first.next()
        : Seek.after(first.messages().get(0).position() - 1);
  }

  /**
   * The next messages, at most so many; waits for one.
   *
   * @throws StoreException {@code NOT_A_TOPIC} when there is another one of the name, {@code
   *     INTERRUPTED} when this is closed
   */
  TopicPage next(long limit) {
    while (true) {
      try {
        return awaitPage(limit);
      } catch (StoreException e) {
        if (e.code() != Code.INTERRUPTED || isClosed()) {
          throw e; // or it was meant for whoever was given the last page
        }
      }
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  private TopicPage awaitPage(long limit) {
    beginWaiting();
    try {
      TopicPage page = read(limit);
      while (page.messages().isEmpty() && page.lapsed() == 0) { // what came has been replaced since
        page = read(limit);
      }
      return page;
    } finally {
      endWaiting();
    }
  }

  private synchronized void beginWaiting() {
    Thread.interrupted(); // left by whoever was given the last page
    waiter = Thread.currentThread();
    if (closed) {
      waiter.interrupt();
    }
  }

  /** Whoever is given the page may do what he likes with it, and is not interrupted. */
  private synchronized void endWaiting() {
    waiter = null;
    if (closed) {
      Thread.interrupted();
    }
  }

  /** Ends the wait for a page, now and for ever. */
  synchronized void close() {
    closed = true;
    if (waiter != null) {
      waiter.interrupt();
    }
  }

  /** Logs a failure that came too late for its subscriber, unless closing has caused it. */
  static void logAfterClose(Throwable failure) {
    boolean closing =
        failure instanceof StoreException e
            && (e.code() == Code.INTERRUPTED || e.code() == Code.STORE_CLOSED);
    if (!closing) {
      ConsumerLog.warn("A topic subscription failed while it was closing: " + failure, failure);
    }
  }

  private TopicPage read(long limit) {
    boolean available = topic.await(after.offset(), visibility, 0);
    while (!available) { // it may rest for as long as it likes
      requireSameTopic();
      available = topic.await(after.offset(), visibility, WAIT_MILLIS);
    }
    TopicPage page = topic.read(after, (int) Math.min(limit, PAGE_MESSAGES));
    requireSameTopic();
    TopicPage visible = visibility == Visibility.DURABLE ? durablePart(page) : page;
    after = visible.next();
    lastReturned = visible.messages().isEmpty() ? lastReturned : after.offset();
    return visible;
  }

  /** Whoever waited for the next position of another topic would miss all before it. */
  private void requireSameTopic() {
    TopicInfo now = topic.info();
    if (now.createdAtMillis() != createdAtMillis || now.last() < lastReturned) {
      throw new StoreException(
          Code.NOT_A_TOPIC,
          "Topic %s was dropped and recreated while it was being read. Subscribe again."
              .formatted(topic.name()));
    }
  }

  private static long positionBefore(StoredTopicMessage message) {
    return message.position() - 1;
  }

  private TopicPage durablePart(TopicPage page) {
    long last = topic.info().durable();
    List<StoredTopicMessage> synced =
        page.messages().stream().filter(message -> message.position() <= last).toList();
    return synced.size() == page.messages().size()
        ? page
        : new TopicPage(synced, page.lapsed(), Seek.after(positionBefore(page.messages().get(synced.size()))));
  }
}
