package io.levee.perf.peer;

import io.levee.perf.result.Setting;

/**
 * Changes to ActiveMQ's default policy for all queues.
 *
 * @param memoryLimitBytes each queue's {@code memoryLimit}; 0 for the broker's limit
 * @param uncached whether messages stay out of the broker's memory until a consumer asks for them.
 *     That turns off {@code useCache} and the expiry scan, which pages messages in
 * @param delayed whether messages can be delayed, which needs the broker's scheduler
 */
public record QueuePolicy(long memoryLimitBytes, boolean uncached, boolean delayed) {

  /** The setting that delays each message, and so implies {@link #delayed}. */
  public static final String DELAY = "delayMillis";

  /** The setting for {@link #memoryLimitBytes}. */
  public static final String MEMORY_LIMIT = "queueMemoryBytes";

  public static final QueuePolicy DEFAULT = new QueuePolicy(0, false, false);

  /** Reads the settings {@value #MEMORY_LIMIT}, {@code uncached} and {@value #DELAY}. */
  public static QueuePolicy of(Setting setting) {
    return new QueuePolicy(
        setting.values().getOrDefault(MEMORY_LIMIT, 0L),
        setting.get("uncached", 0) == 1,
        setting.get(DELAY, 0) > 0);
  }
}
