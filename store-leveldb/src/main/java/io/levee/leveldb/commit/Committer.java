package io.levee.leveldb.commit;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.engine.WritePipeline;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.measure.Measures;
import io.levee.leveldb.measure.StoreLog;
import io.levee.leveldb.plan.draft.PendingView;
import io.levee.leveldb.visible.QueueListener;
import io.levee.leveldb.visible.Visible;
import io.levee.store.CommitDurability;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs group commit. It takes a group from the {@link CommitQueue} and passes it through {@link
 * CommitPlanner}, {@link BatchWriter} and {@link CommitPublisher}.
 *
 * <p>It has its own thread, but an uncontended blocking commit runs on the caller's thread, because
 * two thread wake-ups take longer than the work. Either thread holds {@link #committing}, which
 * guards the image, the planner and the writer.
 *
 * <p>On a fast disk, that thread also syncs and publishes the group. On a slow one, the group
 * enters the {@link GroupPipeline} after its write, and is synced and published without the lock:
 * by the caller, or by a sync thread.
 *
 * <p>A rejected transaction fails alone and the rest of its group commits. When a write fails, its
 * outcome is unknown: the store rejects everything from then on, and the image is discarded with
 * it.
 */
public final class Committer implements Runnable {

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);
  private static final Runnable NOTHING = () -> {};
  private static final String AGAIN = " Close the store and reopen it.";

  /** The longest that a group waits while a backlog of due messages is written. */
  private static final long MAX_DUE_NANOS = 200_000_000L;

  private final InstantSource clock;
  private final boolean readOnly;
  private final Visible visible;
  private final CommitQueue queue;
  private final DueMessages dueMessages;
  private final FlushPolicy flushing;
  private final CommitPlanner planner;
  private final BatchWriter writer;
  private final GroupPipeline pipeline;
  private final CommitPublisher publisher;
  private final ExecutorService syncThreads = Executors.newCachedThreadPool(Committer::syncThread);
  private final Thread thread;
  private final ReentrantLock committing = new ReentrantLock();
  private long untilFlushNanos = Long.MAX_VALUE; // used by the writer thread only

  /** Allocated in advance, for a failure that leaves no heap to describe it. */
  private final StoreException outOfMemory =
      new StoreException(Code.STORE_FAILED, "A commit ran out of memory." + AGAIN);

  private final AtomicReference<StoreException> failure = new AtomicReference<>();

  public Committer(
      Measures measures,
      Image image,
      Visible visible,
      PendingView.KeyObserver observer,
      CommitSettings settings,
      boolean readOnly) {
    Engine engine = measures.engine();
    Optional<WritePipeline> writes = engine.pipeline();
    Engine planned = writes.isPresent() ? new PlannerView(engine, writes.get()) : engine;
    PendingView pending = new PendingView(planned);
    this.clock = settings.clock();
    this.readOnly = readOnly;
    this.visible = visible;
    this.queue = new CommitQueue(measures.queueFull(), CommitQueue.MAX_DELAY_NANOS);
    this.dueMessages = new DueMessages(planned, image);
    this.flushing = new FlushPolicy(settings.flushCommits(), settings.flushIntervalMillis());
    this.planner = new CommitPlanner(planned, image, pending, settings, readOnly);
    this.writer = new BatchWriter(engine, image, pending, flushing);
    this.pipeline = new GroupPipeline(writes.isPresent());
    this.publisher = new CommitPublisher(visible, image, observer, measures);
    this.thread = new Thread(this, "levee-committer");
    thread.setDaemon(true);
  }

  private static Thread syncThread(Runnable work) {
    Thread thread = new Thread(work, "levee-sync");
    thread.setDaemon(true);
    return thread;
  }

  public void start() {
    thread.start();
  }

  /** Writes the first batch of a new store. */
  public static void create(Engine engine, FormatRecord format) {
    BatchWriter.writeFirst(engine, format);
  }

  /** Whether the caller is the committing thread, which must not wait for itself. */
  boolean isCurrentThread() {
    return Thread.currentThread() == thread
        || pipeline.isTurnOfCurrentThread()
        || committing.isHeldByCurrentThread();
  }

  /**
   * Commits a transaction on the calling thread, if no other commit is running or expected.
   *
   * @param interruptible whether the caller must stay out of a pipeline that has other groups,
   *     because waiting for those ignores interrupts
   * @return true if the commit was completed; false if nothing was done
   */
  boolean commitHere(Commit commit, boolean interruptible) {
    if (!flushing.isFreeFor(commit.durability()) || !committing.tryLock()) {
      return false;
    }
    Runnable rest;
    try {
      if (!(interruptible ? pipeline.isEmpty() : pipeline.hasRoom()) || !queue.pass()) {
        return false;
      }
      commit.answer().begin();
      rest = process(List.of(commit));
    } finally {
      committing.unlock();
    }
    rest.run();
    return true;
  }

  /** Queues a transaction. The committing thread completes its future. */
  void submit(Commit commit) {
    queue.add(commit, isCurrentThread());
  }

  /** Rejects new commits, and returns when the queued ones have completed. */
  public void stop() {
    queue.end(closed());
    visible.listener().ifPresent(QueueListener::storeStopped);
    boolean interrupted = false;
    while (thread.isAlive() && !isCurrentThread()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the failure that stopped the store, or empty if there is none. */
  public Optional<StoreException> failure() {
    return Optional.ofNullable(failure.get());
  }

  public long commitNumber() {
    return publisher.commitNumber();
  }

  public long writes() {
    return writer.writes();
  }

  @Override
  public void run() {
    try {
      takeGroups();
      committing.lock();
      try {
        pipeline.awaitEmpty();
        if (failure.get() == null) {
          syncAtTheEnd();
        }
      } finally {
        committing.unlock();
      }
    } catch (RuntimeException | Error e) {
      fail(
          e instanceof EngineException engine && engine.code() == EngineException.Code.TAKEN_OVER
              ? EngineErrors.of(engine)
              : new StoreException(Code.STORE_FAILED, "The commit thread terminated: " + e, e));
    } finally {
      refuseWhatIsLeft();
      syncThreads.shutdown();
    }
  }

  /**
   * Syncs buffered writes, so that a power cut after a clean close loses nothing, unless the disk
   * is too full for a sync.
   */
  private void syncAtTheEnd() {
    try {
      writer.syncBuffered();
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.DISK_FULL) {
        throw e;
      }
      log.warn("Closing the store without a final fsync: {}", e.getMessage());
    }
  }

  /** Fails the remaining commits, so that no caller waits forever, whatever ended the thread. */
  private void refuseWhatIsLeft() {
    StoreException reason = failure().orElseGet(Committer::closed);
    queue.end(reason);
    pipeline.awaitEmpty();
    while (!queue.isDrained()) {
      List<Commit> left = queue.takeGroup();
      left.forEach(commit -> commit.answer().completeExceptionally(reason));
    }
  }

  private static StoreException closed() {
    return new StoreException(Code.STORE_CLOSED, "The store is closed. Reopen it before use.");
  }

  /** The loop body is a separate method, because the JIT is late to compile an endless loop. */
  private void takeGroups() {
    boolean open = true;
    while (open) {
      open = commitNextGroup();
    }
  }

  /** Returns false once the queue is drained. */
  private boolean commitNextGroup() {
    boolean arrived = queue.awaitCommit(untilFlushNanos);
    if (!arrived && queue.isDrained()) {
      return false;
    }
    pipeline.awaitRoom(); // first, so that the group includes what arrives meanwhile
    List<Commit> group = arrived ? queue.takeGroup() : List.of();
    Runnable rest = NOTHING;
    committing.lock();
    try {
      pipeline.awaitRoom(); // a caller may have taken the slot
      if (!arrived || !group.isEmpty()) {
        rest = process(arrived ? group : flushWhatIsDue());
      }
      untilFlushNanos = flushing.nanosUntilDue(System.nanoTime());
    } finally {
      committing.unlock();
    }
    if (!NOTHING.equals(rest)) {
      runOnSyncThread(rest);
    }
    return true;
  }

  private void runOnSyncThread(Runnable rest) {
    try {
      syncThreads.execute(rest);
    } catch (OutOfMemoryError e) {
      rest.run();
      log.warn("Cannot start a sync thread, so a sync did not overlap: {}", e.toString());
    }
  }

  private static int countSyncs(List<Commit> group) {
    int syncs = 0;
    for (Commit commit : group) {
      syncs += commit.isSync() ? 1 : 0;
    }
    return syncs;
  }

  private static boolean isLarge(List<Commit> group) {
    long bytes = 0;
    for (Commit commit : group) {
      bytes += commit.weightBytes();
    }
    return bytes >= CommitQueue.LARGE_GROUP_BYTES;
  }

  void pauseDelayedJobs() {
    dueMessages.pauseQueues();
  }

  /** Syncs buffered writes if the flush interval has passed without a new commit. */
  private List<Commit> flushWhatIsDue() {
    flushing.putOff(System.nanoTime());
    return List.of(new Commit(List.of(), CommitDurability.SYNC));
  }

  /**
   * Plans and writes a group, and returns the work that remains to be done without the lock. That
   * task holds a slot of the pipeline, so the caller must run it, and must do nothing before it
   * that can fail.
   */
  private Runnable process(List<Commit> group) {
    try {
      long begin = System.nanoTime();
      boolean large = isLarge(group);
      Optional<WrittenGroup> unconfirmed;
      try {
        unconfirmed = planAndWrite(group, large);
      } finally {
        boolean delayPays = !large && !pipeline.overlaps();
        queue.answered(delayPays ? countSyncs(group) : 0, System.nanoTime() - begin);
      }
      return enterPipeline(unconfirmed, large);
    } catch (RuntimeException | Error e) {
      failAfter(e);
      pipeline.awaitEmpty(); // commits complete in order
      // Completing a future again does nothing, so earlier results stand.
      group.forEach(commit -> commit.answer().completeExceptionally(failure.get()));
      return NOTHING;
    }
  }

  private Optional<WrittenGroup> planAndWrite(List<Commit> group, boolean large) {
    requireNoFailure();
    long now = clock.millis();
    List<PlannedCommit> planned = planDue(now);
    planned.addAll(planner.plan(group, now));
    return write(planned, large);
  }

  /**
   * Plans the due messages, which precede the group's own commits. Those that do not fit into the
   * group's batch are written before it. A large backlog is spread over the following groups, so
   * that no caller waits for all of it. Queues get one batch per group, because their workers
   * commit too.
   */
  private List<PlannedCommit> planDue(long now) {
    List<PlannedCommit> planned = new ArrayList<>();
    long begin = System.nanoTime();
    while (!readOnly
        && (dueMessages.isTopicDueAt(now) || (planned.isEmpty() && dueMessages.isQueueDueAt(now)))
        && planned.stream().allMatch(p -> p.refusal() == null)
        && (planned.isEmpty() || System.nanoTime() - begin < MAX_DUE_NANOS)) {
      if (!planned.isEmpty()) {
        enterPipeline(write(planned, false), false).run();
      }
      planned = planner.plan(dueMessages.find(now), now);
    }
    return planned;
  }

  /** Returns the group if it has to be confirmed in the pipeline. Otherwise it is published. */
  private Optional<WrittenGroup> write(List<PlannedCommit> planned, boolean large) {
    boolean sync = writer.wantsSync(planned);
    boolean pipelined = !pipeline.isEmpty() || (sync && pipeline.overlaps());
    WrittenGroup group = writer.write(planned, sync, pipelined);
    if (pipelined) {
      return Optional.of(group);
    }
    publish(group, System.nanoTime(), large);
    return Optional.empty();
  }

  private Runnable enterPipeline(Optional<WrittenGroup> group, boolean large) {
    return group.isEmpty()
        ? NOTHING
        : pipeline.enter(slot -> confirmAndPublish(group.get(), slot, large));
  }

  /** Runs concurrently for several groups, but publishes them one at a time, in log order. */
  private void confirmAndPublish(WrittenGroup group, GroupPipeline.Slot slot, boolean large) {
    try {
      long confirmedNanos;
      try {
        group.write().confirm();
        confirmedNanos = System.nanoTime();
      } finally {
        slot.awaitTurn();
      }
      publish(group, confirmedNanos, large);
    } catch (RuntimeException | Error e) {
      failAfter(e);
      group.planned().forEach(each -> each.commit().answer().completeExceptionally(failure.get()));
    }
  }

  private void publish(WrittenGroup group, long confirmedNanos, boolean large) {
    requireNoFailure(); // even a group that wrote nothing was planned on top of the earlier ones
    group.syncBegunNanos().ifPresent(begin -> pipeline.synced(begin, confirmedNanos));
    publisher.publish(group, large);
  }

  private void requireNoFailure() {
    StoreException earlier = failure.get();
    if (earlier != null) {
      throw earlier;
    }
  }

  /** Stops the store, unless it has already failed. */
  private void failAfter(Throwable e) {
    try {
      fail(
          e instanceof EngineException engine
              ? EngineErrors.of(engine)
              : new StoreException(Code.STORE_FAILED, "The commit thread failed: " + e, e));
    } finally {
      failure.compareAndSet(null, outOfMemory);
    }
  }

  private void fail(StoreException cause) {
    boolean takenOver = cause.code() == Code.TAKEN_OVER;
    if (failure.compareAndSet(null, takenOver ? cause : failed(cause))) {
      queue.end(failure.get());
      visible.topics().wake();
      visible.listener().ifPresent(QueueListener::storeStopped);
      if (takenOver) { // routine in a cluster, and the stack would say nothing about the cause
        log.error("The store has stopped: {}", cause.getMessage());
      } else {
        log.error("The store has stopped: {}{}", cause.getMessage(), AGAIN, cause);
      }
    }
  }

  private static StoreException failed(StoreException cause) {
    return new StoreException(
        Code.STORE_FAILED,
        "A write failed and its outcome is unknown. Close the store and reopen it."
            + " Cause: "
            + cause.getMessage(),
        cause);
  }

  /** Planners must see the groups whose sync is still running. Readers must not. */
  private static final class PlannerView extends ForwardingEngine {
    private final WritePipeline writes;

    PlannerView(Engine engine, WritePipeline writes) {
      super(engine);
      this.writes = writes;
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      return writes.get(key);
    }

    @Override
    public boolean scan(KeyRange range, ScanVisitor visitor) {
      return writes.scan(range, visitor);
    }
  }
}
