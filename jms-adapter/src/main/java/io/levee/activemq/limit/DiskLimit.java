package io.levee.activemq.limit;

import io.levee.activemq.access.AdapterLog;
import io.levee.store.FlowControlReason;
import java.io.File;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.usage.DefaultUsageCapacity;
import org.apache.activemq.usage.PercentLimitUsage;
import org.apache.activemq.usage.Usage;
import org.apache.activemq.usage.UsageCapacity;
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

  /**
   * A disk limit that remembers what the operator has set. The broker lowers such a limit to the
   * free space, with the same setter that XML and JMX use, and forgets the original. Thread-safe.
   */
  private static final class ConfiguredLimit implements UsageCapacity {

    /** Free space changes with every write, and each new limit is passed to every destination. */
    private static final long MIN_GROWTH_BYTES = 1 << 20;

    private volatile long current;
    private volatile long configured;
    private boolean percentage;

    /** {@code percentage} tells whether {@code limit} was computed from a {@code percentLimit}. */
    ConfiguredLimit(long limit, boolean percentage) {
      this.current = limit;
      this.configured = limit;
      this.percentage = percentage;
    }

    @Override
    public boolean isLimit(long size) {
      return size >= current;
    }

    @Override
    public long getLimit() {
      return current;
    }

    /** Only the caller tells the broker's adjustments from the operator's changes. */
    @Override
    public synchronized void setLimit(long limit) {
      String caller = caller();
      if (!caller.equals(BrokerService.class.getName())) {
        configured = limit;
        percentage = caller.equals(PercentLimitUsage.class.getName());
      }
      current = Math.min(limit, configured);
    }

    private static String caller() {
      List<String> setters = List.of(ConfiguredLimit.class.getName(), Usage.class.getName());
      return StackWalker.getInstance()
          .walk(frames ->
              frames
                  .map(StackWalker.StackFrame::getClassName)
                  .dropWhile(setters::contains)
                  .findFirst())
          .orElse("");
    }

    long configured() {
      return configured;
    }

    /** Whether the disk's size, and not the operator, sets the limit at present. */
    boolean isLowered() {
      return current < configured;
    }

    /** Takes the present value of a {@code percentLimit}, unless a size has replaced that. */
    synchronized void resize(long percentBytes) {
      if (percentage && percentBytes > 0) {
        configured = percentBytes;
        current = Math.min(current, configured);
      }
    }

    /** Raises the limit to {@code roomBytes}, but not above the configured one. */
    synchronized void raise(long roomBytes) {
      if (roomBytes >= configured || roomBytes - current >= MIN_GROWTH_BYTES) {
        current = Math.min(roomBytes, configured);
      }
    }
  }
}
