package io.levee.monitor;

import io.levee.activemq.admin.MonitoredBroker.Disk;
import io.levee.store.Stall.Cause;
import io.levee.store.StoreMetrics;
import io.levee.store.StoreMetrics.StallTime;
import java.time.Duration;
import java.util.Optional;

/**
 * The metrics of the open store, and the free space on the local disk.
 *
 * @param writeStall for how long the samples have shown the same slow write
 */
record StoreSample(
    Optional<StoreMetrics> metrics, Optional<Disk> disk, long nanos, Duration writeStall) {

  static final StoreSample NONE =
      new StoreSample(Optional.empty(), Optional.empty(), 0, Duration.ZERO);

  StoreSample next(Optional<StoreMetrics> current, Optional<Disk> currentDisk, long nowNanos) {
    Optional<StallTime> slow = slowWrite(current);
    // The count rises when a slow write ends.
    boolean same = slow.isPresent() && slow.equals(slowWrite(metrics));
    return new StoreSample(
        current,
        currentDisk,
        nowNanos,
        same ? writeStall.plusNanos(nowNanos - nanos) : Duration.ZERO);
  }

  private static Optional<StallTime> slowWrite(Optional<StoreMetrics> metrics) {
    return metrics.map(each -> each.stallTimes().get(Cause.SLOW_WRITE)).filter(StallTime::now);
  }

  Optional<String> failure() {
    return metrics.map(each -> each.status().failure()).filter(text -> !text.isEmpty());
  }
}
