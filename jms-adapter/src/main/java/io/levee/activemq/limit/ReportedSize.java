package io.levee.activemq.limit;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.ack.DeadLetterSends;
import io.levee.activemq.scheduler.FiredJob;
import io.levee.store.StoreStatus;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.apache.activemq.usage.SystemUsage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The size of the store as the broker is told it. A broker holds its producers back, or refuses
 * them, as its {@code systemUsage} says, when the store is as large as it may be. A disk that is
 * down to the reserve comes to the same, so the store is said to have reached its limit then, and
 * producers go on by themselves when there is room.
 *
 * <p>The store refuses by itself what would go below the reserve. That is the error of a single
 * send; here nobody is let through to it.
 */
public final class ReportedSize {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private final Path directory;
  private final LongSupplier limitBytes;
  private final AtomicBoolean full = new AtomicBoolean();

  /** For the store in {@code directory} of a broker with these limits, or of none. */
  public ReportedSize(Path directory, SystemUsage usage) {
    this.directory = directory;
    this.limitBytes = usage == null ? () -> 0 : () -> usage.getStoreUsage().getLimit();
  }

  /**
   * What to tell of a store with these figures. The limit is asked for without a lock: the broker
   * keeps its limits locked while it asks for the size.
   */
  public long of(StoreStatus store, long unwrittenBytes) {
    if (DeadLetterSends.isUnderWay()) {
      return 0; // it would wait for room with its queue locked, and nobody could make any
    }
    long used = store.diskBytes() + unwrittenBytes; // KahaDB writes uncommitted sends at once
    long size = isFull(store) ? Math.max(used, limitBytes.getAsLong()) : used;
    return FiredJob.current().map(job -> ofJob(job, size)).orElse(size);
  }

  /** All other jobs would wait behind it, and those that are in the store could make no room. */
  private long ofJob(FiredJob job, long size) {
    long limit = limitBytes.getAsLong();
    job.noteRoom(limit == 0 || size < limit);
    return 0;
  }

  private boolean isFull(StoreStatus store) {
    long wanted = DiskRoom.wanted(store);
    // A store that has failed tells of no room either; of that a send shall tell, and not wait.
    boolean now =
        store.reserveBytes() > 0 && store.failure().isEmpty() && store.usableDiskBytes() < wanted;
    if (full.compareAndSet(!now, now)) {
      tell(now, store.usableDiskBytes(), wanted);
    }
    return now;
  }

  private void tell(boolean isFull, long free, long wanted) {
    if (isFull) {
      LOG.warn(
          "The store in {} has reached its disk reserve: {} bytes are free, {} are required."
              + " Producers are blocked or refused, as set in systemUsage; consumers continue."
              + " Free disk space, or consume messages.",
          directory,
          free,
          wanted);
    } else {
      LOG.info("The store in {} is above its disk reserve again. Producers resume.", directory);
    }
  }
}
