package io.levee.store;

import java.util.Locale;

/** Why a broker blocks producers, or refuses their sends if it is configured to. */
public enum FlowControlReason {
  /** A disk is down to its reserve, or has no room for the configured limit. */
  DISK_RESERVE,
  /** The store has reached {@code storeUsage}, or a destination's high-water mark of it. */
  STORE_LIMIT,
  /** Non-persistent messages on disk have reached {@code tempUsage}. */
  TEMP_LIMIT,
  /** Scheduled messages have reached {@code jobSchedulerUsage}. */
  SCHEDULER_LIMIT,
  /** A destination with producer flow control has reached its own or the broker's memory limit. */
  MEMORY_LIMIT,
  /** A destination has reached its store quota, which does not affect the others. */
  STORE_QUOTA;

  /** Returns the name that meters and JMX show, such as {@code disk_reserve}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
