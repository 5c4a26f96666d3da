package io.levee.activemq.schema;

import io.levee.leveldb.edit.Subject;
import io.levee.store.Bytes;
import io.levee.store.CollectionInfo;
import io.levee.store.ItemRequest;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.util.List;

/**
 * A scheduled job, with its key, for tools that page through jobs or delete them.
 *
 * @param number tells jobs with the same due time apart
 * @param cron its cron entry, or empty
 * @param startMillis when it was scheduled
 * @param repeat how often it will be due again; negative for ever
 * @param payload usually a marshalled message
 */
public record JobEntry(
    String scheduler,
    long dueAtMillis,
    long number,
    String id,
    String cron,
    long startMillis,
    long periodMillis,
    int repeat,
    Bytes payload) {

  /** The number of jobs in a scheduler's collection. Jobs that were being fired may count extra. */
  public static long count(CollectionInfo collection) {
    return Math.max(0, collection.count() - 1) / 2;
  }

  /** Up to {@code limit} jobs after the given one, in the order in which they are due. */
  public static List<JobEntry> after(
      MessageStore store, String scheduler, long dueAtMillis, long number, int limit) {
    ItemRequest request =
        JobKey.dueBetween(0, Long.MAX_VALUE, limit).after(new JobKey(dueAtMillis, number).job());
    return store.collections().browse(BrokerCollections.jobsOf(scheduler), request).items().stream()
        .map(item -> of(scheduler, JobKey.ofJob(item.key()), StoredJob.fromBytes(item.value())))
        .toList();
  }

  public static JobEntry of(String scheduler, JobKey key, StoredJob job) {
    return new JobEntry(
        scheduler,
        key.dueAtMillis(),
        key.number(),
        job.id(),
        job.cron(),
        job.startMillis(),
        job.periodMillis(),
        job.repeat(),
        job.payload());
  }

  /** The job as the subject of an edit. */
  public Subject.Scheduled subject() {
    return new Subject.Scheduled(scheduler, id, dueAtMillis, number);
  }

  /** Deletes a job with all its keys, while no broker runs. */
  public static void delete(Subject.Scheduled job, StoreTransaction transaction) {
    new JobKey(job.dueAtMillis(), job.number())
        .delete(transaction, BrokerCollections.jobsOf(job.scheduler()), job.id());
  }
}
