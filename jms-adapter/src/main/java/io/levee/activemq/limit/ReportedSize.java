package io.levee.activemq.limit;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.StoreGate;
import io.levee.activemq.scheduler.FiredJob;
import io.levee.activemq.scheduler.StoredJobSchedulers;
import io.levee.store.CollectionInfo;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreStatus;
import io.levee.store.topic.TopicInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.apache.activemq.usage.SystemUsage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The store size that is reported to the broker. At its store limit, the broker blocks or refuses
 * producers, as configured in {@code systemUsage}. When free disk space falls to the reserve, this
 * class reports at least that limit. Producers then get the same flow control, and resume when
 * there is space.
 *
 * <p>The store also refuses each write that would use the reserve, which fails that send. Flow
 * control stops producers before they reach that point.
 */
public final class ReportedSize {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final ScopedValue<AtomicLong> CEILING = ScopedValue.newInstance();

  /** A log segment stays on disk while jobs fill at least a quarter of it. */
  private static final int DISK_PER_JOB_BYTE = 4;

  private final Path directory;
  private final LongSupplier limitBytes;
  private final AtomicBoolean full = new AtomicBoolean();
  private final AtomicLong peakJobBytes = new AtomicLong();
  private final LiveBytes live = new LiveBytes();

  /** {@code usage} holds the broker's limits, or is null if there are none. */
  public ReportedSize(Path directory, SystemUsage usage) {
    this.directory = directory;
    SystemUsage owner = usage == null ? null : ownerOfLimit(usage);
    this.limitBytes = owner == null ? () -> 0 : () -> owner.getStoreUsage().getLimit();
  }

  /**
   * With {@code splitSystemUsageForProducersConsumers}, a change of the limit locks the producers'
   * usage and then its parent. A send holds the parent's lock, so it must not ask the child.
   */
  private static SystemUsage ownerOfLimit(SystemUsage usage) {
    boolean inherits = usage.getParent() != null && usage.getStoreUsage().getUsagePortion() == 1;
    return inherits ? usage.getParent() : usage;
  }

  /**
   * Runs a send of many copies, during which the reported size does not rise. Its uncommitted
   * copies could otherwise fill the store, and block the remaining ones for ever.
   */
  public static <T> T withoutGrowth(Callable<T> send) throws Exception {
    return ScopedValue.where(CEILING, new AtomicLong(Long.MAX_VALUE)).call(send::call);
  }

  /**
   * Returns the size to report. The limit is read without a lock, because the broker holds its
   * usage lock during this call.
   *
   * @param unwrittenBytes the sends of open transactions, which KahaDB writes at once
   * @param jobBytes the scheduled jobs, which count against {@code jobSchedulerUsage} instead
   * @param liveBytes everything else that is stored, without dead space
   */
  public long of(StoreStatus store, long unwrittenBytes, long jobBytes, LongSupplier liveBytes) {
    Optional<FiredJob> job = FiredJob.current();
    long used = storedBytes(store, jobBytes, liveBytes, job.isPresent()) + unwrittenBytes;
    if (CEILING.isBound()) {
      used = CEILING.get().accumulateAndGet(used, Math::min);
    }
    boolean diskIsFull = isFull(store);
    if (job.isPresent()) { // it must not block the scheduler, so the store refuses it instead
      long limit = limitBytes.getAsLong();
      job.get().noteRoom(limit == 0 || used < limit, !diskIsFull);
      return 0;
    }
    return diskIsFull ? Math.max(used, limitBytes.getAsLong()) : used;
  }

  /**
   * Returns the size of the files, minus the jobs and the dead space that they may have caused. No
   * consumer can free that space: a delivered job stays in a log segment until the later jobs in it
   * are gone, and in the index until a compaction. A due job ignores all dead space, so it only
   * waits for live data.
   */
  private long storedBytes(
      StoreStatus store, long jobBytes, LongSupplier liveBytes, boolean forDueJob) {
    long files = Math.max(0, store.diskBytes() - jobBytes);
    long peak = peakJobBytes.accumulateAndGet(jobBytes, Math::max);
    if (peak == 0) {
      return files;
    }
    long withoutJobs = forDueJob ? 0 : store.diskBytes() - DISK_PER_JOB_BYTE * peak;
    return Math.min(files, Math.max(withoutJobs, liveBytes.getAsLong()));
  }

  /**
   * Whether dead space may block producers at the reported {@code size}. A {@code
   * storeUsageHighWaterMark} blocks them below the limit, so a store that is mostly dead space
   * qualifies earlier.
   */
  public boolean needsReclaiming(long size, LongSupplier liveBytes) {
    long limit = limitBytes.getAsLong();
    return limit > 0
        && (size >= limit - limit / 10 || (size >= limit / 4 && liveBytes.getAsLong() < size / 4));
  }

  /** Asks the store to free dead space. If the store has failed, the send reports that. */
  public static void reclaim(StoreGate gate) {
    try {
      gate.call(Function.identity()).reclaimSpace();
    } catch (IOException | StoreException e) {
      LOG.debug("Cannot reclaim space", e);
    }
  }

  /** Returns the stored bytes without jobs and dead space; 0 if the store has failed. */
  public long liveBytes(StoreGate gate) {
    return bytes(gate, live::of);
  }

  /**
   * Returns the bytes of the scheduled jobs; 0 if the store has failed. The send reports that
   * failure, because the broker holds its usage lock here.
   */
  public static long jobBytes(StoreGate gate) {
    return bytes(gate, StoredJobSchedulers::bytes);
  }

  private static long bytes(StoreGate gate, ToLongFunction<MessageStore> count) {
    try {
      return count.applyAsLong(gate.call(Function.identity()));
    } catch (IOException | StoreException e) {
      LOG.debug("Cannot read the size of the stored data", e);
      return 0;
    }
  }

  private boolean isFull(StoreStatus store) {
    boolean now = DiskSpaceCheck.isAtReserve(store);
    if (full.compareAndSet(!now, now)) {
      logTransition(now, store.usableDiskBytes(), DiskSpaceCheck.requiredFreeBytes(store));
    }
    return now;
  }

  private void logTransition(boolean isFull, long free, long required) {
    if (isFull) {
      LOG.warn(
          "The store in {} has reached its disk reserve: {} bytes are free, {} are required."
              + " Producers are blocked or refused, as set in systemUsage; consumers continue."
              + " Free disk space, or consume messages.",
          directory,
          free,
          required);
    } else {
      LOG.info("The store in {} is above its disk reserve again. Producers resume.", directory);
    }
  }

  /** The bytes of a store's messages and records, without scheduled jobs and dead space. */
  private static final class LiveBytes {

    /**
     * Every send needs the total, and counting visits every destination. A result is therefore
     * cached for this multiple of the time that it took.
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
        count =
            new Count(bytes, end + Math.min(MAX_CACHE_NANOS, CACHE_TIME_FACTOR * (end - begin)));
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
}
