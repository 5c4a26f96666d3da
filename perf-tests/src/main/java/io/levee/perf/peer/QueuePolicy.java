package io.levee.perf.peer;

import io.levee.perf.result.Setting;

/**
 * Changes to ActiveMQ's default policy for all queues.
 *
 * @param memoryLimitBytes each queue's {@code memoryLimit}; 0 for the broker's limit
 * @param uncached whether messages stay out of the broker's memory until a consumer asks for them.
 *     That turns off {@code useCache} and the expiry scan, which pages messages in
 */
public record QueuePolicy(long memoryLimitBytes, boolean uncached) {

  /** The setting for {@link #memoryLimitBytes}. */
  public static final String MEMORY_LIMIT = "queueMemoryBytes";

  static final QueuePolicy DEFAULT = new QueuePolicy(0, false);

  /** Reads the settings {@value #MEMORY_LIMIT} and {@code uncached}. */
  public static QueuePolicy of(Setting setting) {
    return new QueuePolicy(
        setting.values().getOrDefault(MEMORY_LIMIT, 0L), setting.get("uncached", 0) == 1);
  }
}
