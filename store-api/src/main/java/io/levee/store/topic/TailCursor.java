package io.levee.store.topic;

import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.topic.Seek.From;
import io.levee.store.worker.ConsumerLog;
import java.util.List;

/** Reads a log topic page by page, and waits at its end. One thread reads; any thread may close. */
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

  /** Resolves {@code start} at once, so that messages appended from now on are not missed. */
  TailCursor(Topic topic, Seek start, Visibility visibility) {
    this.topic = topic;
    this.visibility = visibility;
    this.createdAtMillis = topic.info().createdAtMillis();
    this.after = start.from() == From.POSITION ? requireInRange(start) : resolve(start);
  }

  /**
   * Keeps a position as it is, so that the first page reports the messages that retention has
   * removed after it.
   */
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
   * Returns up to {@code limit} messages. Waits until there is one, or until lapsed messages must
   * be reported.
   *
   * @throws StoreException {@code NOT_A_TOPIC} if the topic was dropped and recreated, or {@code
   *     INTERRUPTED} if this cursor is closed
   */
  TopicPage next(long limit) {
    while (true) {
      try {
        return awaitPage(limit);
      } catch (StoreException e) {
        if (e.code() != Code.INTERRUPTED || isClosed()) {
          throw e; // any other interrupt was meant for the subscriber, and is ignored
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
      while (page.messages().isEmpty() && page.lapsed() == 0) { // compaction removed the new ones
        page = read(limit);
      }
      return page;
    } finally {
      endWaiting();
    }
  }

  private synchronized void beginWaiting() {
    Thread.interrupted(); // clears a flag that the subscriber has left
    waiter = Thread.currentThread();
    if (closed) {
      waiter.interrupt();
    }
  }

  /** Ensures that a close does not interrupt the subscriber while it processes the page. */
  private synchronized void endWaiting() {
    waiter = null;
    if (closed) {
      Thread.interrupted();
    }
  }

  /** Ends the current wait, and makes later ones fail. */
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
    while (!available) { // a topic may be idle for any time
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

  /** A recreated topic restarts its positions, so this cursor would skip its first messages. */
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
        : new TopicPage(
            synced, page.lapsed(), Seek.after(positionBefore(page.messages().get(synced.size()))));
  }
}
