package io.levee.testkit.model;

import io.levee.store.Bytes;
import io.levee.store.Message;

/** A job that is not in its queue yet. {@code body} is the whole body, also if it was streamed. */
record ModelDelayedJob(long dueAtMillis, Message message, Bytes body) {

  long countedBytes() {
    return (long) message.header().size() + body.size();
  }
}
