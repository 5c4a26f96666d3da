package io.levee.spring.store;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * How {@link QueueTemplate#enqueue(String, Object, JobOptions)} enqueues a job. Start from {@link
 * #DEFAULT}.
 *
 * @param key identifies the job within its queue while it waits. A second job with that key is
 *     dropped, and {@link QueueTemplate#cancel} removes the job
 * @param priority the order among the jobs that are due
 * @param delay how long after the commit the job is due, not negative
 * @param dueTime when the job is due; only without a delay
 * @param headers text that the listener gets as {@link JobContext#headers}
 */
public record JobOptions(
    Optional<String> key,
    Priority priority,
    Duration delay,
    Optional<Instant> dueTime,
    Map<String, String> headers) {

  /** No key, the normal priority, due at the commit, and no headers. */
  public static final JobOptions DEFAULT =
      new JobOptions(Optional.empty(), Priority.NORMAL, Duration.ZERO, Optional.empty(), Map.of());

  /** An instance runs the due jobs of a queue in this order. */
  public enum Priority {
    /** Before all others. */
    HIGH,
    /** The default. */
    NORMAL,
    /** Only when no other job is due. */
    LOW
  }

  public JobOptions {
    Objects.requireNonNull(priority, "priority");
    headers = Map.copyOf(headers);
    if (key.filter(String::isEmpty).isPresent()) {
      throw new IllegalArgumentException("A job's key must not be empty.");
    }
    if (delay.isNegative()) {
      throw new IllegalArgumentException("A job's delay must not be negative: " + delay);
    }
    if (dueTime.isPresent() && !delay.isZero()) {
      throw new IllegalArgumentException(
          "A job has a delay or a due time, not both: %s, %s".formatted(delay, dueTime.get()));
    }
  }

  /** Returns a copy with the given key. */
  public JobOptions withKey(String key) {
    return new JobOptions(Optional.of(key), priority, delay, dueTime, headers);
  }

  /** Returns a copy with the given priority. */
  public JobOptions withPriority(Priority priority) {
    return new JobOptions(key, priority, delay, dueTime, headers);
  }

  /** Returns a copy that is due {@code delay} after the commit. */
  public JobOptions withDelay(Duration delay) {
    return new JobOptions(key, priority, delay, Optional.empty(), headers);
  }

  /** Returns a copy that is due at {@code time}, or at the commit if that is later. */
  public JobOptions withDueTime(Instant time) {
    return new JobOptions(key, priority, Duration.ZERO, Optional.of(time), headers);
  }

  /** Returns a copy with this header added or replaced. */
  public JobOptions withHeader(String name, String value) {
    Map<String, String> more = new HashMap<>(headers);
    more.put(Objects.requireNonNull(name, "name"), Objects.requireNonNull(value, "value"));
    return new JobOptions(key, priority, delay, dueTime, more);
  }
}
