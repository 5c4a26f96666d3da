package io.levee.activemq.limit;

import io.levee.activemq.scheduler.StoredJobSchedulers;
import io.levee.store.CollectionInfo;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.topic.TopicInfo;

/** The bytes of a store's messages and records, without scheduled jobs and dead space. */
final class LiveBytes {

  /**
   * Every send needs the total, and counting visits every destination. A result is therefore cached
   * for this multiple of the time that it took.
   */
  private static final int CACHE_TIME_FACTOR = 50;

  private static final long MAX_CACHE_NANOS = 100_000_000;

  private record Count(long bytes, long expiresAtNanos) {}

  private volatile Count last = new Count(0, System.nanoTime());

  long of(MessageStore store) {
    long begin = System.nanoTime();
    Count count = last;
    if (begin - count.expiresAtNanos() >= 0) {
      long bytes = count(store);
      long end = System.nanoTime();
      count = new Count(bytes, end + Math.min(MAX_CACHE_NANOS, CACHE_TIME_FACTOR * (end - begin)));
      last = count;
    }
    return count.bytes();
  }

  private static long count(MessageStore store) {
    return store.destinations().stream().mapToLong(DestinationInfo::messageBytes).sum()
        + store.topics().list().stream().mapToLong(TopicInfo::bytes).sum()
        + store.collections().list().stream()
            .filter(collection -> !StoredJobSchedulers.isOfJobs(collection))
            .mapToLong(CollectionInfo::bytes)
            .sum();
  }
}
