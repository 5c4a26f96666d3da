package io.levee.store.topic;

import io.levee.store.StoreException;
import io.levee.store.worker.ConsumerLog;

/** Is given the messages of a topic as they come, one page at a time, on a thread of its own. */
@FunctionalInterface
public interface TopicListener {

  /**
   * The next messages, in their order; never none, unless some have lapsed. What it throws ends the
   * subscription and is given to {@link #ended}.
   */
  void messages(TopicPage page);

  /**
   * Nothing more will come. By default it logs {@code reason}.
   *
   * @param reason what {@link #messages} threw, or why the topic cannot be read any more, such as a
   *     {@link StoreException} with {@code STORE_CLOSED}
   */
  default void ended(Throwable reason) {
    ConsumerLog.stopped("A topic listener", reason);
  }
}
