package io.levee.leveldb.engine;

import io.levee.engine.EngineException;
import io.levee.leveldb.engine.log.SegmentPool;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps dead segments until their commits are archived, up to a limit. They stay where they are, so
 * the next opening finds them as it finds those that a crash has left. Used under {@link
 * Checkpointer#exclusively}, except for the two counters.
 */
final class RetainedSegments {

  private static final Logger log = LoggerFactory.getLogger(LevelDbEngine.class);

  /** On a low disk, this is enough for a healthy archive and too short to block producers. */
  private static final long LOW_DISK_NANOS = 5_000_000_000L;

  private record Retained(long bytes, long sinceNanos) {}

  private final LogRetention retention;
  private final long maxBytes;
  private final SegmentPool pool;
  private final MergedReads reads;
  private final LogAppender appender;
  private final LongSupplier nanoTime;
  private final NavigableMap<Long, Retained> retained = new TreeMap<>();

  /** The segments before each key hold no commit after its value. */
  private final NavigableMap<Long, Long> lastCommits = new TreeMap<>();

  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong newestDropped = new AtomicLong();
  private long firstNeeded;

  RetainedSegments(
      LogRetention retention,
      EngineOptions options,
      SegmentPool pool,
      MergedReads reads,
      LogAppender appender,
      LongSupplier nanoTime) {
    this.retention = retention;
    // Less would not even cover the seconds that a healthy archive is behind.
    this.maxBytes = Math.max(retention.maxBytes(), 4 * options.writeBufferBytes());
    this.pool = pool;
    this.reads = reads.withUnconfirmed();
    this.appender = appender;
    this.nanoTime = nanoTime;
  }

  /** Takes the segments that have died, and returns those that may be freed now. */
  List<Long> exchange(List<Long> dead, boolean diskLow) {
    long now = nanoTime.getAsLong();
    for (long segment : dead) {
      long length = pool.usedBytes(segment);
      retained.put(segment, new Retained(length, now));
      bytes.addAndGet(length);
    }
    advance();
    List<Long> free = new ArrayList<>();
    for (long segment : List.copyOf(retained.keySet())) {
      Retained kept = retained.get(segment);
      boolean needed = segment >= firstNeeded;
      if (!needed
          || bytes.get() > maxBytes
          || (diskLow && now - kept.sinceNanos() >= LOW_DISK_NANOS)) {
        retained.remove(segment);
        bytes.addAndGet(-kept.bytes());
        free.add(segment);
        if (needed) {
          newestDropped.accumulateAndGet(segment, Math::max);
        }
      }
    }
    return free;
  }

  private void advance() {
    long newest = appender.position().segment(); // first, so that the commit is not too low
    try {
      Optional<LogRetention.Commits> last = reads.get(retention.key()).flatMap(retention::read);
      if (last.isEmpty()) {
        firstNeeded = newest;
        return;
      }
      lastCommits.putIfAbsent(newest, last.get().written());
      // From the index, because a power cut could take back what is only in the log.
      long archived =
          reads
              .getIndexed(retention.key())
              .flatMap(retention::read)
              .map(LogRetention.Commits::archived)
              .orElse(0L);
      while (!lastCommits.isEmpty() && lastCommits.firstEntry().getValue() <= archived) {
        firstNeeded = Math.max(firstNeeded, lastCommits.pollFirstEntry().getKey());
      }
    } catch (EngineException e) {
      log.debug("The archive's progress is unknown, so segments are kept up to the limit.", e);
    }
  }

  /** Whether so many are kept that sealing a segment early would only add another file. */
  boolean isPilingUp() {
    return retained.size() >= 16;
  }

  /** The size of the segments that are kept only for the archive. */
  long bytes() {
    return bytes.get();
  }

  /** The newest segment that was freed although the archive might have needed it; 0 for none. */
  long newestDropped() {
    return newestDropped.get();
  }
}
