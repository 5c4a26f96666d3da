package io.levee.store.topic;

import java.util.concurrent.Flow;

/** Delivers the messages of a topic to a subscriber, as requested, until it cancels. */
final class PublisherTail implements Flow.Subscription, Runnable {

  private final TailCursor cursor;
  private final Flow.Subscriber<? super StoredTopicMessage> subscriber;
  private final Thread thread;
  private long requested;
  private boolean cancelled;
  private RuntimeException failure;

  PublisherTail(
      Topic topic,
      Seek after,
      Visibility visibility,
      Flow.Subscriber<? super StoredTopicMessage> subscriber) {
    this.cursor = begin(topic, after, visibility);
    this.subscriber = subscriber;
    this.thread = Thread.ofPlatform().daemon().name("levee-tail " + topic.name()).unstarted(this);
  }

  /** Resolves the start now, so that later messages are not missed. Returns null on failure. */
  private TailCursor begin(Topic topic, Seek after, Visibility visibility) {
    try {
      return new TailCursor(topic, after, visibility);
    } catch (RuntimeException e) {
      failure = e; // reported through onError
      return null;
    }
  }

  void start() {
    thread.start();
  }

  @Override
  public void run() {
    subscriber.onSubscribe(this);
    try {
      for (long wanted = awaitDemand(); wanted > 0; wanted = awaitDemand()) {
        for (StoredTopicMessage message : cursor.next(wanted).messages()) {
          if (!take()) {
            return;
          }
          subscriber.onNext(message);
        }
      }
    } catch (Throwable e) { // a subscriber in another language may throw anything
      if (!isCancelled()) {
        subscriber.onError(e);
      } else {
        TailCursor.logAfterClose(e);
      }
    }
  }

  /** Waits for demand and returns it, or 0 once the subscription is cancelled. */
  private synchronized long awaitDemand() {
    while (requested == 0 && !cancelled && failure == null) {
      try {
        wait();
      } catch (InterruptedException e) {
        // The subscriber's onNext left the flag set. It may still request more.
      }
    }
    if (failure != null) {
      throw failure;
    }
    return cancelled ? 0 : requested;
  }

  /** Counts one message against the demand. Returns false if the subscription is cancelled. */
  private synchronized boolean take() {
    requested -= requested == Long.MAX_VALUE ? 0 : 1;
    return !cancelled;
  }

  private synchronized boolean isCancelled() {
    return cancelled;
  }

  @Override
  public synchronized void request(long count) {
    if (count <= 0) {
      failure =
          new IllegalArgumentException(
              "A subscriber must request at least 1 message, not " + count);
    } else {
      requested = requested + count < 0 ? Long.MAX_VALUE : requested + count;
    }
    notifyAll();
  }

  @Override
  public void cancel() {
    synchronized (this) {
      cancelled = true;
      notifyAll();
    }
    if (cursor != null) {
      cursor.close();
    }
  }
}
