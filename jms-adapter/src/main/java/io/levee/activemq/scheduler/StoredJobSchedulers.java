package io.levee.activemq.scheduler;

import static io.levee.activemq.schema.BrokerCollections.BROKER_SCHEDULER;

import io.levee.activemq.access.StoreAccess;
import io.levee.activemq.schema.BrokerCollections;
import io.levee.activemq.schema.JobPayload;
import io.levee.store.CollectionInfo;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.io.File;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.activemq.broker.scheduler.JobListener;
import org.apache.activemq.broker.scheduler.JobSchedulerStore;
import org.apache.activemq.util.ByteSequence;

/**
 * The broker's schedulers, with their jobs in the store of its messages. It is open as long as that
 * store; starting it does nothing, and stopping it ends the threads that fire jobs.
 */
public final class StoredJobSchedulers implements JobSchedulerStore {

  private static final long UNIT_BYTES = 64 << 10;

  private final StoreAccess store;
  private final Supplier<File> directory;
  private final Function<ByteSequence, JobPayload> payloads;
  private final CompletableFuture<Void> brokerStarted = new CompletableFuture<>();
  private final Map<String, StoredJobScheduler> schedulers = new HashMap<>();

  /**
   * Schedulers in {@code store}, which fire nothing before {@link #brokerStarted}.
   *
   * @param directory where the store is
   * @param payloads gives what is stored for what is scheduled
   */
  public StoredJobSchedulers(
      StoreAccess store, Supplier<File> directory, Function<ByteSequence, JobPayload> payloads) {
    this.store = store;
    this.directory = directory;
    this.payloads = payloads;
  }

  /** The broker takes messages, or there is none: what is due is fired. Again it does nothing. */
  public void brokerStarted() {
    brokerStarted.complete(null);
  }

  /**
   * Replaces the broker's listener with one that reports to {@link FiredJob#delivery}. If no
   * program listens as well, a job that it does not send stays scheduled.
   */
  public synchronized void replaceListener(JobListener original, JobListener replacement) {
    schedulers.values().forEach(each -> each.replaceListener(original, replacement));
  }

  /** Whether the jobs are in {@code other}, so that its transactions can write them. */
  public boolean isIn(StoreAccess other) {
    return store.equals(other);
  }

  /**
   * Notes an XA branch that was prepared before the start. It may hold jobs with any id and due
   * time.
   *
   * @return what to run when the branch has ended
   */
  public Runnable branchRecovered() {
    return getJobScheduler(BROKER_SCHEDULER).table().branchRecovered();
  }

  /** Makes the broker's scheduler look for jobs that were stored but never announced. */
  public void rescan() {
    getJobScheduler(BROKER_SCHEDULER).table().earliest().add(0);
  }

  /** Stops firing jobs. Those that fall due from now on are fired after the next start. */
  public void brokerStopping() {
    List<StoredJobScheduler> all;
    synchronized (this) {
      all = List.copyOf(schedulers.values());
    }
    try {
      for (StoredJobScheduler each : all) {
        each.stopDispatching();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // stop() follows, and ends the remaining dispatchers
    }
  }

  /** Whether a collection of the store is one of scheduled jobs and holds any. */
  public static boolean holdsJobs(CollectionInfo collection) {
    return isOfJobs(collection) && collection.count() > 1; // beside what numbers start from
  }

  /** Whether a scheduler keeps its jobs in {@code collection}. */
  public static boolean isOfJobs(CollectionInfo collection) {
    return BrokerCollections.schedulerOf(collection.name()).isPresent();
  }

  /**
   * Takes over the jobs that another store has for the scheduler {@code name}, which fires none
   * yet. They are durable when the store was flushed.
   *
   * @param present gives what the broker would have scheduled now for what it had
   * @return how many there are
   */
  public long copy(String name, JobSchedulerStore former, UnaryOperator<ByteSequence> present)
      throws Exception {
    return getJobScheduler(name).copy(former.getJobScheduler(name), present);
  }

  @Override
  public synchronized StoredJobScheduler getJobScheduler(String name) {
    return schedulers.computeIfAbsent(
        name,
        known ->
            new StoredJobScheduler(
                known,
                new JobTable(store, BrokerCollections.jobsOf(known)),
                brokerStarted,
                payloads));
  }

  /** Removes the jobs with these ids durably, and returns the ids that had any. */
  public Set<String> removeJobs(
      String scheduler, List<String> ids, Consumer<StoreTransaction> label) throws IOException {
    return getJobScheduler(scheduler).table().remove(ids, label);
  }

  /** Removes a scheduler with all its jobs, durably. */
  @Override
  public synchronized boolean removeJobScheduler(String name) throws Exception {
    StoredJobScheduler removed = schedulers.remove(name);
    if (removed != null) {
      removed.stopDispatching();
    }
    return store.call(open -> open.collections().remove(BrokerCollections.jobsOf(name)))
        || removed != null;
  }

  /**
   * The bytes of all jobs in whole units of 64 KiB, at least one, as files take them; 0 while the
   * store is closed. Costs no disk access.
   */
  @Override
  public long size() {
    if (JobBatch.current().filter(JobBatch::redelivers).isPresent()) {
      return 0; // at jobSchedulerUsage, the broker would block the consumer's connection
    }
    try {
      return (store.call(StoredJobSchedulers::bytes) / UNIT_BYTES + 1) * UNIT_BYTES;
    } catch (IOException e) {
      return 0;
    }
  }

  /** The bytes of all jobs, without reading from disk. Called for every persistent send. */
  public static long bytes(MessageStore store) {
    long bytes = 0;
    for (CollectionInfo collection : store.collections().list()) {
      bytes += isOfJobs(collection) ? collection.bytes() : 0;
    }
    return bytes;
  }

  @Override
  public File getDirectory() {
    return directory.get();
  }

  /** Does nothing: the jobs are where the messages are. */
  @Override
  public void setDirectory(File directory) {}

  @Override
  public void start() {}

  @Override
  public void stop() throws Exception {
    List<StoredJobScheduler> all;
    synchronized (this) {
      all = List.copyOf(schedulers.values());
      schedulers.clear();
    }
    for (StoredJobScheduler each : all) {
      each.stopDispatching();
    }
  }

  /** Is written into the broker's log. */
  @Override
  public String toString() {
    return "StoredJobSchedulers[" + getDirectory() + "]";
  }
}
