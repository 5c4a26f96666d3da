package io.levee.activemq.scheduler;

import io.levee.activemq.schema.DueJob;
import io.levee.activemq.schema.JobKey;
import io.levee.activemq.schema.StoredJob;
import jakarta.jms.MessageFormatException;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.activemq.broker.scheduler.CronParser;
import org.apache.activemq.broker.scheduler.Job;
import org.apache.activemq.broker.scheduler.JobSupport;

/** When jobs are due, as ActiveMQ's own schedulers have it. */
public final class JobTimes {

  /** Jobs are due at full half seconds, so that many are fired together. */
  private static final long ROUNDED_TO_MILLIS = 500;

  /** The shortest pause between two rounds of KahaDB's scheduler. */
  private static final long PAUSE_WITHOUT_PERIOD_MILLIS = 100;

  private JobTimes() {}

  static long rounded(long nowMillis) {
    return (nowMillis / ROUNDED_TO_MILLIS + 1) * ROUNDED_TO_MILLIS;
  }

  /**
   * When a new job is due first: after its delay, or without one after its period; and after the
   * next time of its cron entry, if it has one.
   *
   * @throws MessageFormatException when the cron entry is none
   */
  public static long first(StoredJob job) throws MessageFormatException {
    long from =
        job.isCron()
            ? CronParser.getNextScheduledTime(job.cron(), job.startMillis())
            : job.startMillis();
    return later(from, job.delayMillis() > 0 ? job.delayMillis() : job.periodMillis());
  }

  /**
   * When a job of another scheduler is due next. That one tells it in whole seconds of local time;
   * for a job that was not fired yet the exact time is known. How often it was fired says nothing:
   * KahaDB forgets that at a restart.
   */
  static long next(StoredJob copied, Job listed) throws Exception {
    long first = first(copied);
    return JobSupport.getDateTime(first).equals(listed.getNextExecutionTime())
        ? first
        : JobSupport.getDataTime(listed.getNextExecutionTime());
  }

  private static long later(long fromMillis, long moreMillis) {
    long sum = fromMillis + Math.max(0, moreMillis);
    return sum < 0 ? Long.MAX_VALUE - 1 : sum;
  }

  /** When a job that was fired now is due again, or empty when it is not. */
  static OptionalLong again(StoredJob job, long nowMillis) throws Exception {
    if (job.isCron()) {
      long next = CronParser.getNextScheduledTime(job.cron(), nowMillis);
      return next > nowMillis ? OptionalLong.of(next) : OptionalLong.empty();
    }
    return job.repeat() == 0
        ? OptionalLong.empty()
        : OptionalLong.of(
            later(
                nowMillis,
                job.periodMillis() > 0 ? job.periodMillis() : PAUSE_WITHOUT_PERIOD_MILLIS));
  }

  /** Whether the job itself is handed to the listeners, and not one that it starts. */
  static boolean isFired(StoredJob job) {
    return !job.isCron() || job.repeat() == 0;
  }

  /** The job that one with a cron entry and a repeat count starts each time. */
  static Optional<DueJob> started(StoredJob job, JobTable table, long nowMillis) throws Exception {
    if (isFired(job)) {
      return Optional.empty();
    }
    StoredJob started = job.startedAt(rounded(nowMillis));
    JobKey key = table.newKey(first(started));
    return Optional.of(new DueJob(key, started.withId(job.id() + ":" + key.number())));
  }
}
