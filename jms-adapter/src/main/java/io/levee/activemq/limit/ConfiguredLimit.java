package io.levee.activemq.limit;

import java.util.List;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.usage.PercentLimitUsage;
import org.apache.activemq.usage.Usage;
import org.apache.activemq.usage.UsageCapacity;

/**
 * A disk limit that remembers what the operator has set. The broker lowers such a limit to the free
 * space, with the same setter that XML and JMX use, and forgets the original. Thread-safe.
 */
final class ConfiguredLimit implements UsageCapacity {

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
