package io.levee.activemq.scheduler;

import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.schema.DueJob;
import io.levee.activemq.schema.JobKey;
import io.levee.store.ItemRequest;
import io.levee.store.Page;
import io.levee.store.worker.OomSafeLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.transaction.xa.XAException;
import org.slf4j.Logger;

/**
 * The thread that fires the jobs of one scheduler when they are due, in their order. The messages
 * of up to a page of jobs are one commit ({@link DeliveryBatch}), which also removes them. A job
 * that repeats, or whose message is not stored, needs a second. A job whose send fails stays and is
 * retried ({@link TriedJobs}), as are those that were being fired when the broker died. A job for a
 * full destination waits without blocking the thread ({@link WaitingJobs}).
 */
final class JobDispatcher {

  private static final Logger LOG = PlainLogger.of(JobDispatcher.class);

  private static final int PAGE = 500;
  private static final long PAUSE_MILLIS = 1_000;
  private static final long PATIENCE_MILLIS = 3_000;

  private final JobTable table;
  private final Consumer<DueJob> listeners;
  private final Thread thread;
  private final TriedJobs tried = new TriedJobs();
  private final WaitingJobs waiting = new WaitingJobs();
  private boolean begun;

  /** The jobs whose messages are sent while nothing else records that, or null. Needs no heap. */
  private List<DueJob> unfinished;

  private volatile boolean stopped;
  private volatile boolean abandoned;

  /**
   * A thread that is not started.
   *
   * @param listeners take a job that is due
   */
  JobDispatcher(String name, JobTable table, Consumer<DueJob> listeners) {
    this.table = table;
    this.listeners = listeners;
    this.thread = new Thread(new OomSafeLoop(this::run, LOG::warn), "JobScheduler:" + name);
    thread.setDaemon(true);
  }

  /** A thread that was stopped before does nothing. */
  void start() {
    thread.start();
  }

  /**
   * Returns when the thread has ended. A listener that waits is interrupted after a while; its job
   * stays.
   */
  void stop() throws InterruptedException {
    stopped = true;
    table.earliest().wake();
    if (Thread.currentThread() != thread) {
      thread.join(PATIENCE_MILLIS);
      abandoned = true;
      thread.interrupt();
      thread.join(PATIENCE_MILLIS);
    }
  }

  private void run() {
    try {
      while (!stopped) {
        fireOrPause();
      }
    } catch (InterruptedException e) {
      LOG.debug("The job dispatcher was interrupted and stops");
    }
  }

  private void fireOrPause() throws InterruptedException {
    try {
      long againAtMillis = fireWhatIsDue();
      table.earliest().await(System.currentTimeMillis(), againAtMillis);
    } catch (IOException | RuntimeException | Error e) { // a want of memory passes, too
      begun = false;
      if (!stopped) {
        LOG.warn("Cannot read the scheduled jobs, will retry: {}", e.toString());
        LOG.debug("Cannot read the scheduled jobs", e);
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }

  /** Rereads the stored jobs, because a failure can leave the state in memory half updated. */
  private void begin() throws IOException {
    if (unfinished != null) {
      for (DueJob due : unfinished) {
        tried.add(due.key(), true, System.currentTimeMillis());
        waiting.remove(due.key());
      }
      unfinished = null;
    }
    waiting.removeHalfAdded();
    table.earliest().add(0);
    table.forgetRemoved();
    begun = true;
  }

  /** Answers when to look again. */
  private long fireWhatIsDue() throws IOException {
    if (!begun) {
      begin();
    }
    long nowMillis = System.currentTimeMillis();
    for (JobKey key : tried.toTryAgain(nowMillis, PAGE)) {
      fireBatch(List.of(key), this::reread, false);
    }
    fireWaiting();
    long from = table.earliest().beginLook();
    long first = from > nowMillis ? from : fireNew(from, nowMillis);
    long oldest = Math.min(tried.firstDueAtMillis(), waiting.firstDueAtMillis());
    long next = table.earliest().endLook(first, oldest);
    return waiting.turns(1).isEmpty() ? Math.min(next, tried.nextMillis()) : nowMillis;
  }

  /** Fires one batch of each line, so that a long line does not delay the other jobs. */
  private void fireWaiting() throws IOException {
    for (WaitingJobs.Turn turn : waiting.turns(PAGE)) {
      fireBatch(turn.keys(), this::reread, turn.admitted());
    }
  }

  private Optional<DueJob> reread(JobKey key) throws IOException {
    Optional<DueJob> job = table.get(key);
    if (job.isEmpty()) { // it was removed meanwhile
      tried.remove(key);
      waiting.remove(key);
    }
    return job;
  }

  private static long bytes(DueJob due) {
    return due.job().payload().size();
  }

  /** Fires what is due from one time to another, and answers when the first after it is due. */
  private long fireNew(long fromMillis, long throughMillis) throws IOException {
    ItemRequest request = JobKey.dueBetween(fromMillis, throughMillis, PAGE);
    boolean more = true;
    while (more) {
      Page<DueJob> page = table.due(request);
      more = page.more();
      fire(page.items());
      if (stopped) {
        return fromMillis;
      }
      if (more) {
        request = request.after(page.items().getLast().key().job());
        fireWaiting();
      }
    }
    return table
        .first(throughMillis + 1)
        .map(due -> due.key().dueAtMillis())
        .orElse(Long.MAX_VALUE);
  }

  private void fire(List<DueJob> page) throws IOException {
    Map<JobKey, DueJob> jobs = new LinkedHashMap<>();
    for (DueJob due : page) {
      if (!tried.contains(due.key()) && !waiting.contains(due.key())) {
        jobs.put(due.key(), due);
      }
    }
    List<JobKey> keys = List.copyOf(jobs.keySet());
    for (int done = 0; done < keys.size() && !stopped; ) {
      done += fireBatch(keys.subList(done, keys.size()), key -> Optional.of(jobs.get(key)), false);
    }
  }

  private interface Jobs {
    Optional<DueJob> find(JobKey key) throws IOException;
  }

  /**
   * Fires the first jobs of {@code keys}, as many as can share a commit, and returns their number.
   *
   * @param admitted whether the destination has reported room for the first job
   */
  private int fireBatch(List<JobKey> keys, Jobs jobs, boolean admitted) throws IOException {
    Batch batch = new Batch();
    int count = 0;
    try {
      for (; count < keys.size() && !batch.ended && !stopped; count++) {
        Optional<DueJob> due = jobs.find(keys.get(count));
        if (due.isPresent() && !batch.add(due.get(), admitted && count == 0)) {
          break;
        }
      }
      batch.commit();
    } finally {
      batch.rollback();
    }
    if (batch.laterSendFailed) { // that job then starts a batch, where it can wait or fail alone
      return fireBatch(keys.subList(0, count), jobs, admitted);
    }
    if (batch.commitFailed) {
      for (int i = 0; i < count; i++) {
        // The commit may have taken effect, and removed the job.
        fireBatch(keys.subList(i, i + 1), this::reread, admitted && i == 0);
      }
    } else {
      finish(batch);
    }
    return count;
  }

  /** One attempt to send the messages of several jobs in one transaction. */
  private final class Batch {
    private final DeliveryBatch deliveries = new DeliveryBatch();
    private final List<DueJob> sent = new ArrayList<>(PAGE);
    private final Map<JobKey, FiredJob> firings = new HashMap<>();
    private DueJob lastJob;
    private FiredJob last;
    private boolean ended;
    private boolean laterSendFailed;
    private boolean commitFailed;

    /** Returns false if the job is left for another batch. */
    boolean add(DueJob due, boolean admitted) throws IOException {
      boolean shared = deliveries.isOpen();
      if (shared && !deliveries.hasRoomFor(bytes(due))) {
        return false;
      }
      JobKey key = due.key();
      if (tried.isSent(key) || !JobTimes.isFired(due.job())) {
        sent.add(due);
        return true;
      }
      List<Integer> storedBefore;
      boolean goes;
      try {
        storedBefore = table.storedIn(key);
        goes = JobTimes.again(due.job(), System.currentTimeMillis()).isEmpty();
      } catch (Exception e) {
        retryLater(due, false, e);
        return true;
      }
      if (shared && !storedBefore.isEmpty()) {
        return false; // a topic withholds a stored message only while its own job is current
      }
      JobDelivery delivery =
          new JobDelivery(
              name -> waiting.before(name, key).filter(it -> !has(it)).isPresent(), admitted);
      FiredJob fired =
          new FiredJob(table.collection(), due, storedBefore, goes, delivery, deliveries);
      firings.put(key, fired);
      fired.during(() -> listeners.accept(due));
      if (delivery.isQueued()) {
        defer(due, fired);
        return true;
      }
      boolean failed = delivery.waits() || fired.refusal().isPresent();
      if (shared && (failed || !deliveries.isOpen())) {
        laterSendFailed = true;
        return false;
      }
      lastJob = due;
      last = fired;
      deliveries.count(bytes(due));
      // Only a stored message is safe from being sent again after a crash.
      ended = failed || !deliveries.isOpen() || !fired.isStored() || !storedBefore.isEmpty();
      sent.add(due);
      return true;
    }

    private boolean has(JobKey key) {
      return sent.reversed().stream().anyMatch(due -> due.key().equals(key));
    }

    /** Runs as the last job, so that no limit blocks what the dispatch sends in turn. */
    void commit() {
      if (laterSendFailed || last == null) {
        return;
      }
      last.during(deliveries::commit);
      if (deliveries.isOpen() && sent.size() > 1) {
        commitFailed = true;
      } else if (last.delivery().waits() || last.refusal().isPresent()) {
        sent.remove(lastJob);
        unfinished = sent;
        defer(lastJob, last);
      } else {
        unfinished = sent;
      }
    }

    void rollback() throws IOException {
      try {
        deliveries.rollback();
      } catch (XAException e) {
        throw new IOException(e);
      }
    }
  }

  /** Puts a job into its destination's line, or among those that are retried. */
  private void defer(DueJob due, FiredJob fired) {
    JobDelivery delivery = fired.delivery();
    if (delivery.waits()) {
      waiting.add(delivery.destination(), due.key());
      delivery.room().ifPresent(room -> pause(delivery.destination(), room));
      tried.remove(due.key());
    } else {
      retryLater(due, false, new IOException(fired.refusal().orElseThrow()));
    }
  }

  private void retryLater(DueJob due, boolean sent, Exception failure) {
    waiting.remove(due.key());
    boolean first = tried.add(due.key(), sent, System.currentTimeMillis());
    if (first && !stopped) {
      LOG.warn(
          sent
              ? "Cannot complete scheduled job {} after sending its message, will retry: {}"
              : "Cannot send the message of scheduled job {}, will retry: {}",
          due.job().id(),
          (failure.getCause() == null ? failure : failure.getCause()).toString());
    }
    LOG.debug("Scheduled job {} failed, will retry", due.job().id(), failure);
  }

  private void pause(String destination, CompletableFuture<Boolean> room) {
    waiting.pause(destination, room);
    var _ = room.thenRun(table.earliest()::wake);
  }

  /** Removes the jobs whose messages are sent, or schedules their repeats. */
  private void finish(Batch batch) {
    List<DueJob> sent = batch.sent;
    // Once abandoned, the listener was interrupted, and its message may be nowhere.
    if (!sent.isEmpty() && !abandoned) {
      try {
        Map<DueJob, List<DueJob>> successors = new HashMap<>();
        for (DueJob due : sent) {
          waiting.remove(due.key());
          FiredJob fired = batch.firings.get(due.key());
          if (fired == null || !fired.isRemoved()) {
            successors.put(due, successors(due));
          }
        }
        if (!successors.isEmpty()) {
          table.finish(successors);
        }
        sent.forEach(due -> tried.remove(due.key()));
      } catch (Exception e) {
        sent.forEach(due -> retryLater(due, true, e));
      }
    }
    unfinished = null;
  }

  private List<DueJob> successors(DueJob due) throws Exception {
    long nowMillis = System.currentTimeMillis();
    List<DueJob> next = new ArrayList<>(0);
    JobTimes.again(due.job(), nowMillis)
        .ifPresent(
            at -> next.add(new DueJob(new JobKey(at, due.key().number()), due.job().firedOnce())));
    JobTimes.started(due.job(), table, nowMillis).ifPresent(next::add);
    return next;
  }
}
