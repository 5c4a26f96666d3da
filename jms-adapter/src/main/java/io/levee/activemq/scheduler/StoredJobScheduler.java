package io.levee.activemq.scheduler;

import io.levee.activemq.schema.DueJob;
import io.levee.activemq.schema.JobPayload;
import io.levee.activemq.schema.StoredJob;
import io.levee.store.CommitDurability;
import jakarta.jms.MessageFormatException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.activemq.broker.scheduler.Job;
import org.apache.activemq.broker.scheduler.JobListener;
import org.apache.activemq.broker.scheduler.JobScheduler;
import org.apache.activemq.util.ByteSequence;

/** A scheduler of the broker, with its jobs in the store. For any thread. */
final class StoredJobScheduler implements JobScheduler {

  private static final long COPIED_SPAN_MILLIS = 60_000;
  private static final int COPIED_AT_ONCE = 1_000;

  private final String name;
  private final JobTable table;
  private final CompletableFuture<Void> brokerStarted;
  private final Function<ByteSequence, JobPayload> payloads;
  private final List<JobListener> listeners = new CopyOnWriteArrayList<>();
  private volatile JobListener sender; // null without a broker
  private JobDispatcher dispatcher;
  private CompletableFuture<Void> starting;

  StoredJobScheduler(
      String name,
      JobTable table,
      CompletableFuture<Void> brokerStarted,
      Function<ByteSequence, JobPayload> payloads) {
    this.name = name;
    this.table = table;
    this.brokerStarted = brokerStarted;
    this.payloads = payloads;
  }

  @Override
  public String getName() {
    return name;
  }

  JobTable table() {
    return table;
  }

  /** From now on, or from when the broker has started. */
  @Override
  public synchronized void startDispatching() {
    if (dispatcher == null) {
      dispatcher = new JobDispatcher(name, table, this::fire);
      starting = brokerStarted.thenRun(dispatcher::start);
    }
  }

  @Override
  public synchronized void stopDispatching() throws InterruptedException {
    if (dispatcher != null) {
      starting.cancel(false);
      dispatcher.stop();
      dispatcher = null;
    }
  }

  private void fire(DueJob due) {
    for (JobListener listener : listeners) {
      listener.scheduledJob(due.job().id(), new ByteSequence(due.job().payload().toArray()));
    }
    FiredJob job = FiredJob.current().orElseThrow();
    if (sender != null && List.of(sender).equals(listeners) && !job.delivery().hasBegun()) {
      job.refused(new IOException("The broker cannot read the job's message. See its log."));
    }
  }

  /** Replaces the broker's listener, if it is one of this scheduler's. */
  void replaceListener(JobListener original, JobListener replacement) {
    if (listeners.remove(original)) {
      listeners.add(replacement);
      sender = replacement;
    }
  }

  @Override
  public void addListener(JobListener listener) {
    listeners.add(listener);
  }

  @Override
  public void removeListener(JobListener listener) {
    listeners.remove(listener);
  }

  @Override
  public void schedule(String id, ByteSequence payload, long delay) throws Exception {
    schedule(id, payload, "", delay, 0, 0);
  }

  @Override
  public void schedule(String id, ByteSequence payload, String cron) throws Exception {
    schedule(id, payload, cron, 0, 0, 0);
  }

  /** Durable when it returns, unless a {@link JobBatch} takes the job. */
  @Override
  public void schedule(
      String id, ByteSequence payload, String cron, long delay, long period, int repeat)
      throws Exception {
    if (cron != null && cron.length() > StoredJob.MAX_CRON_LENGTH) {
      throw new MessageFormatException(
          "The cron entry has %d characters; the limit is %d."
              .formatted(cron.length(), StoredJob.MAX_CRON_LENGTH));
    }
    JobPayload stored = payloads.apply(payload);
    StoredJob job =
        new StoredJob(
            id,
            cron == null ? "" : cron,
            JobTimes.rounded(System.currentTimeMillis()),
            delay,
            period,
            repeat,
            0,
            stored.bytes());
    table.add(job, JobTimes.first(job), stored.sent(), CommitDurability.SYNC);
  }

  /** Takes over all jobs of another scheduler, which must not fire any; and counts them. */
  long copy(JobScheduler former, UnaryOperator<ByteSequence> present) throws Exception {
    long through = former.getNextScheduleTime();
    if (through < 0) {
      return 0;
    }
    long count = copy(former.getAllJobs(0, through), present);
    long spanMillis = COPIED_SPAN_MILLIS;
    while (through < Long.MAX_VALUE) {
      long from = through + 1;
      through = through > Long.MAX_VALUE - spanMillis ? Long.MAX_VALUE : through + spanMillis;
      int copied =
          copy(former.getAllJobs(from, through), present); // each list is in memory as a whole
      spanMillis = copied > COPIED_AT_ONCE ? Math.max(1, spanMillis / 4) : spanMillis * 2;
      count += copied;
    }
    return count;
  }

  private int copy(List<Job> jobs, UnaryOperator<ByteSequence> present) throws Exception {
    for (Job job : jobs) {
      JobPayload payload = payloads.apply(present.apply(new ByteSequence(job.getPayload())));
      StoredJob copied =
          new StoredJob(
              job.getJobId(),
              job.getCronEntry() == null ? "" : job.getCronEntry(),
              job.getStart(),
              job.getDelay(),
              job.getPeriod(),
              job.getRepeat(),
              job.getExecutionCount(),
              payload.bytes());
      table.add(copied, JobTimes.next(copied, job), payload.sent(), CommitDurability.BUFFERED);
    }
    return jobs.size();
  }

  @Override
  public void remove(long time) throws IOException {
    table.removeAll(time, time);
  }

  @Override
  public void remove(String id) throws IOException {
    table.remove(List.of(id), unlabelled -> {});
  }

  @Override
  public void removeAllJobs() throws IOException {
    table.removeAll(0, Long.MAX_VALUE);
  }

  @Override
  public void removeAllJobs(long start, long finish) throws IOException {
    table.removeAll(start, finish);
  }

  /** -1 when there is none. */
  @Override
  public long getNextScheduleTime() throws IOException {
    return table.first(table.earliest().millis()).map(due -> due.key().dueAtMillis()).orElse(-1L);
  }

  @Override
  public List<Job> getNextScheduleJobs() throws IOException {
    long next = getNextScheduleTime();
    return next == -1 ? List.of() : JobList.of(table, next, next);
  }

  @Override
  public List<Job> getAllJobs() throws IOException {
    return getAllJobs(0, Long.MAX_VALUE);
  }

  @Override
  public List<Job> getAllJobs(long start, long finish) throws IOException {
    return JobList.of(table, start, finish);
  }

  @Override
  public String toString() {
    return "JobScheduler: " + name;
  }
}
