package io.levee.leveldb.commit;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.RoundTrips;
import io.levee.engine.ScanVisitor;
import io.levee.engine.ValueStaging;
import io.levee.engine.WritePipeline;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.heap.HeapReserve;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.measure.Measures;
import io.levee.leveldb.measure.StoreLog;
import io.levee.leveldb.plan.draft.PendingView;
import io.levee.leveldb.visible.QueueObserver;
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
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs group commit. It takes a group from the {@link CommitQueue} and passes it through {@link
 * CommitPlanner}, {@link BatchWriter} and {@link CommitPublisher}.
 *
 * <p>It has its own thread, but an uncontended blocking commit runs on the caller's thread, because
 * two thread wake-ups take longer than the work. Either thread holds {@link #writerLock}, which
 * guards the image, the planner and the writer.
 *
 * <p>On a fast disk, that thread also syncs and publishes the group. On a slow one, or with a slow
 * round trip to other nodes, the group enters the {@link GroupPipeline} after its write, and is
 * synced and published without the lock: by the caller, or by a sync thread.
 *
 * <p>A rejected transaction fails alone and the rest of its group commits. When a write fails, its
 * outcome is unknown: the store rejects everything from then on, and the image is discarded with
 * it.
 */
public final class Committer implements Runnable {

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);
  private static final long LOG_RETRY_NANOS = 100_000_000;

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
  private final FailStop failStop;
  private final Optional<StagedCommits> staged;
  private final ExecutorService syncThreads = Executors.newCachedThreadPool(Committer::syncThread);
  private final Thread thread;
  private volatile boolean stopping;
  private final ReentrantLock writerLock = new ReentrantLock();
  private long untilFlushNanos = Long.MAX_VALUE; // used by the writer thread only

  public Committer(
      Measures measures,
      Image image,
      Visible visible,
      PendingView.KeyObserver observer,
      CommitSettings settings,
      BatchStamps stamps,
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
    this.writer = new BatchWriter(engine, image, pending, flushing, stamps, dueMessages);
    this.pipeline = new GroupPipeline(writes.isPresent(), syncPolicy(engine));
    this.failStop = new FailStop(queue, visible);
    this.publisher = new CommitPublisher(visible, image, observer, measures);
    this.staged =
        engine
            .service(ValueStaging.class)
            .map(staging ->
                new StagedCommits(staging, image::takeContentId, settings.limits().maxBodyBytes()));
    this.thread = Thread.ofPlatform().daemon().name("levee-committer").unstarted(this);
  }

  private static SyncPolicy syncPolicy(Engine engine) {
    return engine
        .service(SyncPolicy.class)
        .or(() ->
            engine
                .service(RoundTrips.class)
                .map(trips -> SyncPolicy.forRoundTrips(trips.maxInFlight())))
        .orElseGet(SyncPolicy::new);
  }

  private static Thread syncThread(Runnable work) {
    return Thread.ofPlatform().daemon().name("levee-sync").unstarted(work);
  }

  public void start() {
    thread.start();
  }

  /** Writes the first batch of a new store. */
  public static void create(Engine engine, FormatRecord format) {
    BatchWriter.writeFirst(engine, format);
  }

  /** Writes the commit after {@code head} without changes or a stamp. No committer may run. */
  public static void commitNothing(Engine engine, HeadRecord head) {
    BatchWriter.writeHead(engine, head.nextCommit());
  }

  /** Empty unless the store is replicated. */
  Optional<StagedCommits> staged() {
    return staged;
  }

  /** Whether the caller plans or publishes a group, and so must not wait for itself. */
  boolean isCurrentThread() {
    return Thread.currentThread() == thread
        || pipeline.isTurnOfCurrentThread()
        || writerLock.isHeldByCurrentThread();
  }

  /**
   * Commits a transaction on the calling thread, if no other commit is running or expected.
   *
   * @param interruptible whether the caller must stay out of a pipeline that has other groups,
   *     because waiting for those ignores interrupts
   * @return true if the commit was completed; false if nothing was done
   */
  boolean commitHere(Commit commit, boolean interruptible) {
    if (!flushing.isFreeFor(commit.durability()) || !writerLock.tryLock()) {
      return false;
    }
    CommitGroup group;
    try {
      group = newGroup();
      group.take(List.of(commit));
      if (!(interruptible ? pipeline.isEmpty() : pipeline.hasRoom()) || !queue.pass()) {
        return false;
      }
      commit.future().begin();
      process(group);
    } finally {
      writerLock.unlock();
    }
    if (group.isInPipeline()) {
      group.finish();
    }
    return true;
  }

  /** Queues a transaction. Its group completes its future. */
  void submit(Commit commit) {
    queue.add(commit, isCurrentThread());
  }

  /** Rejects new commits, and returns when the queued ones have completed. */
  public void stop() {
    stopping = true;
    queue.end(closed());
    visible.listener().ifPresent(QueueObserver::storeStopped);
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
    return failStop.failure();
  }

  public long commitNumber() {
    return publisher.commitNumber();
  }

  /** The newest confirmed commit that survives a power cut. */
  public long syncedCommitNumber() {
    return publisher.syncedCommitNumber();
  }

  public long writes() {
    return writer.writes();
  }

  @Override
  public void run() {
    try {
      takeGroups();
      writerLock.lock();
      try {
        pipeline.awaitEmpty();
        if (failure().isEmpty()) {
          syncAtTheEnd();
        }
      } finally {
        writerLock.unlock();
      }
    } catch (RuntimeException | Error e) {
      failWhatIsLeft(e);
    } finally {
      awaitLoggedFailure();
      syncThreads.shutdown();
    }
  }

  /** Gives up at a close, whose caller may be the one that keeps the heap full. */
  private void awaitLoggedFailure() {
    while (!stopping && !failStop.tryFinishLogging()) {
      LockSupport.parkNanos(LOG_RETRY_NANOS);
    }
    failStop.tryFinishLogging(); // or it may just have freed it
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
  private void failWhatIsLeft(Throwable cause) {
    boolean drained = false;
    while (!drained) {
      try {
        failStop.stop(cause); // first, so that no commit overtakes those taken here
        CommitGroup group = newGroup();
        group.take(queue.takeGroup());
        group.fail(cause);
        writerLock.lock(); // waits for a caller that is committing on its own thread
        try {
          pipeline.awaitEmpty();
          drained = queue.isDrained();
        } finally {
          writerLock.unlock();
        }
      } catch (OutOfMemoryError stillFull) {
        HeapReserve.releaseAndPause();
      }
    }
  }

  private CommitGroup newGroup() {
    return new CommitGroup(pipeline, publisher, failStop);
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
    CommitGroup group = newGroup();
    group.take(arrived ? queue.takeGroup() : List.of());
    try {
      lockAndProcess(group, !arrived);
      if (group.isInPipeline()) {
        finishOnSyncThread(group);
      }
    } catch (RuntimeException | Error e) {
      group.fail(e);
    }
    return true;
  }

  private void lockAndProcess(CommitGroup group, boolean flushIsDue) {
    writerLock.lock();
    try {
      pipeline.awaitRoom(); // a caller may have taken the slot
      if (flushIsDue) {
        group.take(flushWhatIsDue());
      }
      if (!group.commits().isEmpty()) {
        process(group);
      }
      untilFlushNanos = flushing.nanosUntilDue(System.nanoTime());
    } finally {
      writerLock.unlock();
    }
  }

  private void finishOnSyncThread(CommitGroup group) {
    try {
      syncThreads.execute(group::finish);
    } catch (OutOfMemoryError e) {
      group.finish();
      log.warn("Cannot start a sync thread, so a sync did not overlap: {}", e.toString());
    }
  }

  void pauseDelayedJobs() {
    dueMessages.pauseQueues();
  }

  void pauseDelayedAppends() {
    dueMessages.pauseTopics();
  }

  /** Syncs buffered writes if the flush interval has passed without a new commit. */
  private List<Commit> flushWhatIsDue() {
    flushing.putOff(System.nanoTime());
    return List.of(new Commit(List.of(), CommitDurability.SYNC));
  }

  /** Plans and writes a group. Afterwards it has either ended, or is in the pipeline. */
  private void process(CommitGroup group) {
    try {
      long begin = System.nanoTime();
      failStop.requireNoFailure();
      long now = clock.millis();
      List<PlannedCommit> planned = planDue(now);
      planned.addAll(planner.plan(group.commits(), now));
      write(group, planned);
      boolean delayPays = !pipeline.overlaps() && !group.isLarge();
      queue.completed(delayPays ? group.syncCount() : 0, System.nanoTime() - begin);
    } catch (RuntimeException | Error e) {
      group.fail(e);
    }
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
        CommitGroup due = newGroup();
        write(due, planned);
        if (due.isInPipeline()) {
          due.finish();
        }
        failStop.requireNoFailure();
      }
      planned = planner.plan(dueMessages.find(now), now);
    }
    return planned;
  }

  private void write(CommitGroup group, List<PlannedCommit> planned) {
    boolean sync = writer.wantsSync(planned);
    boolean pipelined = !pipeline.isEmpty() || (writer.waits(sync) && pipeline.overlaps());
    group.written(writer.write(planned, sync, pipelined), pipelined);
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
