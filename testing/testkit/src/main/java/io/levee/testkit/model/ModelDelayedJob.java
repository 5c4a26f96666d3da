package io.levee.testkit.model;

import io.levee.store.Bytes;
import io.levee.store.DelayedJob;
import io.levee.store.Message;
import io.levee.testkit.StoreLimits;
import java.util.Optional;

/** A job that is not in its queue yet. {@code body} is the whole body, also if it was streamed. */
record ModelDelayedJob(
    long dueAtMillis, long number, Message message, Bytes body, long storedAtMillis) {

  DelayedJob.Key key() {
    return new DelayedJob.Key(dueAtMillis, number);
  }

  DelayedJob listed(StoreLimits limits) {
    return new DelayedJob(
        key(),
        message.lane(),
        message.header(),
        Optional.of(body).filter(bytes -> bytes.size() <= limits.inlineBodyBytes()),
        body.size(),
        message.identity(),
        message.expiresAtMillis(),
        storedAtMillis);
  }

  long countedBytes() {
    return (long) message.header().size() + body.size();
  }
}
