package io.levee.activemq.limit;

import io.levee.activemq.access.AdapterLog;
import io.levee.store.FlowControlReason;
import java.io.File;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.activemq.usage.DefaultUsageCapacity;
import org.apache.activemq.usage.PercentLimitUsage;
import org.apache.activemq.usage.Usage;
import org.apache.activemq.util.StoreUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One of the broker's three limits on disk use.
 *
 * @param name the limit's element in {@code systemUsage}
 * @param reason why producers are blocked at the configured limit
 * @param atReserve whether the disk is down to its reserve, so that the usage reads as full
 */
record DiskLimit(
    String name,
    FlowControlReason reason,
    Usage<?> usage,
    Supplier<File> directory,
    BooleanSupplier atReserve) {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  /** Records the limit before the broker lowers it. An application's own limiter stays. */
  void remember() {
    if (usage.getLimiter().getClass() == DefaultUsageCapacity.class) {
      long limit = usage.getLimit();
      // A size that was set after percentLimit replaces it. On ZFS the disk's size varies a little.
      long share = percentBytes();
      boolean percentage = share > 0 && Math.abs(limit - share) <= share / 100;
      usage.setLimiter(new ConfiguredLimit(limit, percentage));
    }
  }

  /** Raises the limit as far as the disk and the configuration allow. */
  void followDisk() {
    if (!(usage.getLimiter() instanceof ConfiguredLimit limit) || hasStatedDiskSize()) {
      return;
    }
    long before = limit.getLimit();
    limit.resize(percentBytes());
    if (limit.isLowered()) {
      long used = usage.getUsage();
      File disk = disk();
      if (disk != null && !atReserve.getAsBoolean()) {
        limit.raise(used + disk.getUsableSpace());
      }
    }
    long after = limit.getLimit();
    if (after != before) {
      recompute(usage);
    }
    if (after - before > before / 10) {
      LOG.info(
          "The disk has more room: raised the {} limit from {} to {} bytes. The configured limit is {}.",
          name,
          before,
          after,
          limit.configured());
    }
  }

  /** Makes {@code usage} and its children take up a changed limit, without setting one. */
  static void recompute(Usage<?> usage) {
    usage.setUsagePortion(usage.getUsagePortion());
  }

  /** With {@code total}, the operator has told the broker not to ask the file system. */
  private boolean hasStatedDiskSize() {
    return usage instanceof PercentLimitUsage<?> sized && sized.getTotal() > 0;
  }

  private long percentBytes() {
    int percent = usage instanceof PercentLimitUsage<?> sized ? sized.getPercentLimit() : 0;
    File disk = percent > 0 ? disk() : null;
    return disk == null ? 0 : disk.getTotalSpace() * percent / 100;
  }

  private File disk() {
    return StoreUtil.findParentDirectory(directory.get());
  }

  /** Adds why this limit blocks producers, which it does from {@code percent} of it on. */
  void addReasons(Set<FlowControlReason> reasons, int percent) {
    boolean wasAtReserve = atReserve.getAsBoolean();
    long limit = usage.getLimit();
    long used = usage.getUsage();
    boolean diskIsFull = wasAtReserve || atReserve.getAsBoolean();
    if (diskIsFull) {
      reasons.add(FlowControlReason.DISK_RESERVE);
    }
    // On a full disk, a smaller usage reads as exactly the limit.
    if (limit > 0 && (diskIsFull ? used > limit : used * 100 / limit >= percent)) {
      boolean lowered =
          usage.getLimiter() instanceof ConfiguredLimit set
              && set.isLowered()
              && used * 100 / set.configured() < percent
              && !hasStatedDiskSize();
      reasons.add(lowered ? FlowControlReason.DISK_RESERVE : reason);
    }
  }
}
