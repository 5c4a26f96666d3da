package io.levee.store;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;

/**
 * How a {@link QueueConsumer} or a {@link io.levee.store.topic.TopicConsumer} runs its handler.
 * Start from {@link #DEFAULT}.
 *
 * @param maxRunMillis how long one call of the handler may take, at least 1. After that it is
 *     interrupted, and the attempt fails with a {@link java.util.concurrent.TimeoutException}.
 *     Always measured by a monotonic clock
 * @param threadFactory creates the workers, which may be virtual threads. Without one they are
 *     daemon threads
 */
public record ConsumerOptions(long maxRunMillis, Optional<ThreadFactory> threadFactory) {

  /** A maximum run time of 24 hours, on daemon threads. */
  public static final ConsumerOptions DEFAULT = new ConsumerOptions(86_400_000, Optional.empty());

  public ConsumerOptions {
    Objects.requireNonNull(threadFactory, "threadFactory");
    if (maxRunMillis < 1) {
      throw new IllegalArgumentException("maxRunMillis must be positive, not " + maxRunMillis);
    }
  }

  /** Returns a copy with the given maximum run time. */
  public ConsumerOptions withMaxRunMillis(long millis) {
    return new ConsumerOptions(millis, threadFactory);
  }

  /** Returns a copy whose workers come from {@code factory}. */
  public ConsumerOptions withThreadFactory(ThreadFactory factory) {
    return new ConsumerOptions(maxRunMillis, Optional.of(factory));
  }
}
