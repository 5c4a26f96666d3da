package io.levee.activemq.scheduler;

import io.levee.activemq.access.Request;
import io.levee.activemq.schema.StoredJob;
import io.levee.store.MessageIdentity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.command.Message;

/** Takes the jobs of one send from the scheduler, so that the caller can commit them. */
public final class JobBatch {

  /** Ends the id of a job that replaces a failed message. No client can choose how an id ends. */
  private static final String REDELIVERY = ":redelivery";

  private static final ScopedValue<JobBatch> CURRENT = ScopedValue.newInstance();

  private final List<NewJob> jobs = new ArrayList<>(1);
  private final boolean redelivers;

  private JobBatch(boolean redelivers) {
    this.redelivers = redelivers;
  }

  /** Whether a broker with a scheduler stores {@code message} as a job. */
  public static boolean isScheduled(Message message) throws IOException {
    return message.getProperty(ScheduledMessage.AMQ_SCHEDULED_ID) == null
        && (message.getProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY) != null
            || message.getProperty(ScheduledMessage.AMQ_SCHEDULED_PERIOD) != null
            || message.getProperty(ScheduledMessage.AMQ_SCHEDULED_CRON) != null);
  }

  /** Returns the jobs of {@code send}, one for each part of a composite name. None is stored. */
  public static List<NewJob> collect(Request send) throws Exception {
    return new JobBatch(false).run(send);
  }

  /** The same for jobs that replace a failed message. No limit holds them or their messages up. */
  public static List<NewJob> collectRedeliveries(Request send) throws Exception {
    return new JobBatch(true).run(send);
  }

  private List<NewJob> run(Request send) throws Exception {
    send.runWith(CURRENT, this);
    return jobs;
  }

  /** The batch that this thread collects, if there is one. */
  static Optional<JobBatch> current() {
    return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
  }

  boolean redelivers() {
    return redelivers;
  }

  void add(JobTable table, StoredJob job, Optional<MessageIdentity> sent) {
    jobs.add(new NewJob(table, redelivers ? job.withId(job.id() + REDELIVERY) : job, sent));
  }

  static boolean isRedelivery(String jobId) {
    return jobId.endsWith(REDELIVERY);
  }
}
