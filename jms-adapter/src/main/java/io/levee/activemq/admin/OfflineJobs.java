package io.levee.activemq.admin;

import io.levee.activemq.access.StoreAccess;
import io.levee.activemq.scheduler.JobTable;
import io.levee.activemq.scheduler.JobTimes;
import io.levee.activemq.schema.BrokerCollections;
import io.levee.activemq.schema.DueJob;
import io.levee.activemq.schema.JobEntry;
import io.levee.activemq.schema.JobKey;
import io.levee.activemq.schema.StoredJob;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.ItemRequest;
import io.levee.store.Page;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Lists and adds the jobs of one scheduler while no broker runs, for export and import. */
public final class OfflineJobs {

  /**
   * A job with its next due time. The other fields are those of {@link StoredJob}.
   *
   * @param dueAtMillis when adding a job, negative to derive it as for a new job
   */
  public record Job(
      String id,
      long dueAtMillis,
      String cron,
      long startMillis,
      long delayMillis,
      long periodMillis,
      int repeat,
      int fired,
      Bytes payload) {}

  /** Receives the jobs in the order in which they fire. */
  public interface Visitor {
    /** {@code sent} is true if the broker stopped after it had stored the job's message. */
    void visit(Job job, boolean sent) throws IOException;
  }

  /** Decides about a failure to read jobs. */
  public interface Damage {
    /** The key of the damaged job to continue after; empty to fail. */
    Optional<Bytes> stepOver(Exception failure);
  }

  private static final Damage FAIL = failure -> Optional.empty();

  private interface PageVisitor {
    void visit(List<DueJob> page) throws IOException;
  }

  private static final int PAGE = 500;

  private final StoreAccess store;
  private final String scheduler;
  private final JobTable table;

  OfflineJobs(StoreAccess store, String scheduler) {
    this.store = store;
    this.scheduler = scheduler;
    this.table = new JobTable(store, BrokerCollections.jobsOf(scheduler));
  }

  public void forEach(Visitor visitor) throws IOException {
    forEach(any -> true, FAIL, visitor);
  }

  /** Visits only the jobs that are {@code wanted}. */
  public void forEach(Predicate<JobEntry> wanted, Damage damage, Visitor visitor)
      throws IOException {
    forEachPage(
        damage,
        page -> {
          for (DueJob due : page) {
            if (wanted.test(JobEntry.of(scheduler, due.key(), due.job()))) {
              visitor.visit(toJob(due), !table.storedIn(due.key()).isEmpty());
            }
          }
        });
  }

  /** The jobs with this id, by their {@linkplain #mark numbers}. */
  public Map<Long, Job> withId(String id) throws IOException {
    return table.findAll(id).stream()
        .collect(Collectors.toMap(due -> due.key().number(), OfflineJobs::toJob));
  }

  private static Job toJob(DueJob due) {
    StoredJob job = due.job();
    return new Job(
        job.id(),
        due.key().dueAtMillis(),
        job.cron(),
        job.startMillis(),
        job.delayMillis(),
        job.periodMillis(),
        job.repeat(),
        job.fired(),
        job.payload());
  }

  private void forEachPage(Damage damage, PageVisitor visitor) throws IOException {
    ItemRequest request = JobKey.dueBetween(0, Long.MAX_VALUE, PAGE);
    while (true) {
      Page<DueJob> page;
      try {
        page = table.due(request);
      } catch (IOException | RuntimeException e) {
        Optional<Bytes> key = damage.stepOver(e);
        if (key.isEmpty()) {
          throw e;
        }
        request = request.after(key.get());
        continue;
      }
      visitor.visit(page.items());
      if (!page.more() || page.items().isEmpty()) {
        return;
      }
      request = request.after(page.items().getLast().key().job());
    }
  }

  /**
   * Adds a job without syncing, even if another has its id.
   *
   * @throws IllegalArgumentException if the cron expression is invalid
   */
  public void add(Job job) throws IOException {
    StoredJob stored =
        new StoredJob(
            job.id(),
            job.cron(),
            job.startMillis(),
            job.delayMillis(),
            job.periodMillis(),
            job.repeat(),
            job.fired(),
            job.payload());
    long first;
    try {
      first = JobTimes.first(stored);
    } catch (Exception e) {
      throw new IllegalArgumentException(
          "Invalid cron expression '" + job.cron() + "': " + e.getMessage(), e);
    }
    long due = job.dueAtMillis() < 0 ? first : job.dueAtMillis();
    table.add(stored, due, Optional.empty(), CommitDurability.BUFFERED);
  }

  /** Returns a number above that of every job so far, and below that of every later one. */
  public long mark() throws IOException {
    return table.newKey(0).number();
  }

  /** Removes the jobs that were added after {@link #mark}, without syncing. */
  public void removeAfter(long mark) throws IOException {
    forEachPage(
        FAIL,
        page ->
            store.call(open -> {
              StoreTransaction removal = open.begin();
              for (DueJob due : page) {
                if (due.key().number() > mark) {
                  removal.delete(table.collection(), due.key().job());
                  removal.delete(table.collection(), due.key().byId(due.job().id()));
                }
              }
              return removal.commit(CommitDurability.BUFFERED);
            }));
  }
}
