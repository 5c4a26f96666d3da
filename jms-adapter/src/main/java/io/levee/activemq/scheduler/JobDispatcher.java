package io.levee.activemq.scheduler;

import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.schema.DueJob;
import io.levee.activemq.schema.JobKey;
import io.levee.store.ItemRequest;
import io.levee.store.Page;
import io.levee.store.StoreTransaction;
import io.levee.store.worker.OomSafeLoop;
import java.io.IOException;
import java.util.Iterator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * The thread that fires the jobs of one scheduler when they are due, one after another in their
 * order. A job is removed after its listeners have taken it, in a backlog together with the next
 * message. A job whose send fails stays and is retried ({@link TriedJobs}), as is one that was
 * being fired when the broker died. A job for a full destination waits without blocking the thread
 * ({@link WaitingJobs}).
 */
final class JobDispatcher {

  private static final Logger LOG = PlainLogger.of(JobDispatcher.class);

  private static final int PAGE = 100;
  private static final long PAUSE_MILLIS = 1_000;
  private static final long PATIENCE_MILLIS = 3_000;

  private final JobTable table;
  private final Consumer<DueJob> listeners;
  private final Thread thread;
  private final TriedJobs tried = new TriedJobs();
  private final WaitingJobs waiting = new WaitingJobs();
  private boolean begun;

  /** The job whose message is sent while nothing else records that, or null. Needs no heap. */
  private JobKey unfinished;

  /**
   * The sent job that the commit of the next job's message removes, or null. On a busy store, each
   * commit waits for an fsync of others, so two for each job would halve the rate of a backlog.
   */
  private DueJob previous;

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
      tried.add(unfinished, true, System.currentTimeMillis());
      unfinished = null;
    }
    ensurePreviousRemoved();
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
      fireAgain(key, false);
    }
    fireWaiting();
    long from = table.earliest().beginLook();
    long first = from > nowMillis ? from : fireNew(from, nowMillis);
    ensurePreviousRemoved();
    long oldest = Math.min(tried.firstDueAtMillis(), waiting.firstDueAtMillis());
    long next = table.earliest().endLook(first, oldest);
    return waiting.turns().isEmpty() ? Math.min(next, tried.nextMillis()) : nowMillis;
  }

  /** Fires at most a page of each line, so that a long line does not delay the other jobs. */
  private void fireWaiting() throws IOException {
    for (int round = 0; round < PAGE && !waiting.turns().isEmpty(); round++) {
      for (WaitingJobs.Turn turn : waiting.turns()) {
        fireAgain(turn.key(), turn.admitted());
      }
    }
  }

  private void fireAgain(JobKey key, boolean admitted) throws IOException {
    Optional<DueJob> job = table.get(key);
    if (job.isEmpty()) { // it was removed meanwhile
      tried.remove(key);
      waiting.remove(key);
    } else if (!stopped) {
      fire(job.get(), admitted, false);
    }
  }

  /** Fires what is due from one time to another, and answers when the first after it is due. */
  private long fireNew(long fromMillis, long throughMillis) throws IOException {
    ItemRequest request = JobKey.dueBetween(fromMillis, throughMillis, PAGE);
    boolean more = true;
    while (more) {
      Page<DueJob> page = table.due(request);
      more = page.more();
      for (Iterator<DueJob> jobs = page.items().iterator(); jobs.hasNext(); ) {
        DueJob due = jobs.next();
        if (stopped) {
          return fromMillis;
        }
        if (!tried.contains(due.key()) && !waiting.contains(due.key())) {
          fire(due, false, jobs.hasNext());
        }
        request = request.after(due.key().job());
      }
    }
    return table
        .first(throughMillis + 1)
        .map(due -> due.key().dueAtMillis())
        .orElse(Long.MAX_VALUE);
  }

  /** What goes wrong with a job is noted, so that the next one has its time. */
  private void fire(DueJob due, boolean admitted, boolean anotherFollows) {
    boolean sent = tried.isSent(due.key()) || !JobTimes.isFired(due.job());
    try {
      if (!sent && !send(due, admitted)) {
        tried.remove(due.key());
        ensurePreviousRemoved();
        return;
      }
      sent = true;
      unfinished = due.key();
      waiting.remove(due.key());
      if (!abandoned) { // or else the listener was interrupted, and its message may be nowhere
        end(due, anotherFollows);
        tried.remove(due.key());
      }
    } catch (Exception e) {
      waiting.remove(due.key());
      retryLater(due, sent, e);
      ensurePreviousRemoved();
    }
    unfinished = null;
  }

  private void retryLater(DueJob due, boolean sent, Exception failure) {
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

  /** Returns false if the job has to wait for its destination. */
  private boolean send(DueJob due, boolean admitted) throws Exception {
    JobKey key = due.key();
    boolean last = JobTimes.again(due.job(), System.currentTimeMillis()).isEmpty();
    JobDelivery delivery = new JobDelivery(name -> waiting.hasEarlier(name, key), admitted);
    Optional<DueJob> done = Optional.ofNullable(previous);
    Consumer<StoreTransaction> removePrevious =
        tx -> done.ifPresent(job -> table.delete(tx, job.key(), job.job().id()));
    FiredJob fired =
        new FiredJob(table.collection(), due, table.storedIn(key), last, delivery, removePrevious);
    fired.during(() -> listeners.accept(due));
    if (delivery.waits()) {
      waiting.add(delivery.destination(), key);
      delivery.room().ifPresent(room -> pause(delivery.destination(), room));
      return false;
    }
    if (fired.refusal().isPresent()) {
      throw new IOException(fired.refusal().get());
    }
    return true;
  }

  private void pause(String destination, CompletableFuture<Boolean> room) {
    waiting.pause(destination, room);
    var _ = room.thenRun(table.earliest()::wake);
  }

  private void end(DueJob due, boolean anotherFollows) throws Exception {
    ensurePreviousRemoved();
    long nowMillis = System.currentTimeMillis();
    OptionalLong next = JobTimes.again(due.job(), nowMillis);
    Optional<DueJob> again =
        next.isEmpty()
            ? Optional.empty()
            : Optional.of(
                new DueJob(
                    new JobKey(next.getAsLong(), due.key().number()), due.job().firedOnce()));
    Optional<DueJob> started = JobTimes.started(due.job(), table, nowMillis);
    boolean leavesNone = again.isEmpty() && started.isEmpty();
    // Only a stored message is safe from being sent again after a crash.
    if (anotherFollows && leavesNone && !table.storedIn(due.key()).isEmpty()) {
      previous = due;
    } else {
      table.finish(due, again, started);
    }
  }

  /**
   * Removes the previous job if the next one's commit has not. Its note shows that, because the
   * note outlasts a job that was deleted while it fired.
   */
  private void ensurePreviousRemoved() {
    if (previous != null) {
      try {
        if (!table.storedIn(previous.key()).isEmpty()) {
          table.finish(previous, Optional.empty(), Optional.empty());
        }
      } catch (IOException | RuntimeException e) {
        retryLater(previous, true, e);
      }
      previous = null;
    }
  }
}
