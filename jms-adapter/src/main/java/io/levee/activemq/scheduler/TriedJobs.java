package io.levee.activemq.scheduler;

import io.levee.activemq.schema.JobKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The jobs that were due and could not be fired, or not be ended. Each is tried again after a pause
 * of its own, which grows from a second to half a minute; the others have their time meanwhile. For
 * the firing thread alone.
 */
final class TriedJobs {

  private static final long FIRST_PAUSE_MILLIS = 1_000;
  private static final int MAX_DOUBLINGS = 5;

  /** How often a job was tried, whether its message is sent, and when it is tried again. */
  private record Tries(int count, boolean sent, long againAtMillis) {}

  private final Map<JobKey, Tries> jobs = new LinkedHashMap<>();

  boolean contains(JobKey job) {
    return jobs.containsKey(job);
  }

  /** Whether the message of the job is sent, so that it has only to be ended. */
  boolean isSent(JobKey job) {
    return contains(job) && jobs.get(job).sent();
  }

  /**
   * A job was tried in vain.
   *
   * @return whether that was the first time
   */
  boolean add(JobKey job, boolean sent, long nowMillis) {
    int before = contains(job) ? jobs.get(job).count() : 0;
    long pauseMillis = FIRST_PAUSE_MILLIS << Math.min(before, MAX_DOUBLINGS);
    jobs.put(job, new Tries(before + 1, sent, nowMillis + pauseMillis));
    return before == 0;
  }

  /** It is done with, or gone. */
  void remove(JobKey job) {
    jobs.remove(job);
  }

  /** Those whose pause is over, {@code limit} at most. */
  List<JobKey> toTryAgain(long nowMillis, int limit) {
    return jobs.entrySet().stream()
        .filter(tried -> tried.getValue().againAtMillis() <= nowMillis)
        .map(Map.Entry::getKey)
        .limit(limit)
        .toList();
  }

  /** When the next pause is over. */
  long nextMillis() {
    return jobs.values().stream().mapToLong(Tries::againAtMillis).min().orElse(Long.MAX_VALUE);
  }

  /** When the first of them was due. */
  long firstDueAtMillis() {
    return jobs.keySet().stream().mapToLong(JobKey::dueAtMillis).min().orElse(Long.MAX_VALUE);
  }
}
