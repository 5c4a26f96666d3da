package io.levee.store.topic;

/** Delivers the pages of a topic to a listener until it is closed. */
final class ListenerTail implements TopicSubscription, Runnable {

  private final TailCursor cursor;
  private final TopicListener listener;
  private final Thread thread;
  private volatile boolean closed;

  ListenerTail(Topic topic, Seek after, Visibility visibility, TopicListener listener) {
    this.cursor = new TailCursor(topic, after, visibility);
    this.listener = listener;
    this.thread = Thread.ofPlatform().daemon().name("levee-tail " + topic.name()).unstarted(this);
  }

  ListenerTail start() {
    thread.start();
    return this;
  }

  @Override
  public void run() {
    try {
      while (!closed) {
        TopicPage page = cursor.next(Long.MAX_VALUE);
        if (!closed) {
          listener.messages(page);
        }
      }
    } catch (Throwable e) { // a listener in another language may throw anything
      if (!closed) {
        listener.ended(e);
      } else {
        TailCursor.logAfterClose(e);
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    cursor.close();
  }
}
