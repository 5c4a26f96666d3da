package io.levee.leveldb.commit;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.measure.Measures;
import io.levee.leveldb.measure.StoreLog;
import io.levee.leveldb.plan.PendingView;
import io.levee.leveldb.visible.QueueListener;
import io.levee.leveldb.visible.Visible;
import io.levee.store.CommitDurability;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs group commit. It takes a group from the {@link CommitQueue} and passes it through {@link
 * CommitPlanner}, {@link BatchWriter} and {@link CommitPublisher}.
 *
 * <p>It has its own thread, but an uncontended blocking commit runs on the caller's thread, because
 * two thread wake-ups take longer than the work. Either thread holds {@link #committing}, which
 * guards the image and the state of the three stages.
 *
 * <p>A rejected transaction fails alone and the rest of its group commits. When a write fails, its
 * outcome is unknown: the store rejects everything from then on, and the image is discarded with
 * it.
 */
public final class Committer implements Runnable {

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);
  private static final String AGAIN = " Close the store and reopen it.";

  /** So long others wait for delayed messages that are due at once. */
  private static final long MAX_DUE_NANOS = 200_000_000L;

  private final InstantSource clock;
  private final boolean readOnly;
  private final Visible visible;
  private final CommitQueue queue;
  private final DueMessages dueMessages;
  private final FlushPolicy flushing;
  private final CommitPlanner planner;
  private final BatchWriter writer;
  private final CommitPublisher publisher;
  private final Thread thread;
  private final ReentrantLock committing = new ReentrantLock();
  private long untilFlushNanos = Long.MAX_VALUE; // used by the writer thread only
  private volatile StoreException failure;

  public Committer(
      Measures measures,
      Image image,
      Visible visible,
      PendingView.KeyObserver observer,
      CommitSettings settings,
      boolean readOnly) {
    Engine engine = measures.engine();
    PendingView pending = new PendingView(engine);
    WrittenKeys writtenKeys = new WrittenKeys();
    this.clock = settings.clock();
    this.readOnly = readOnly;
    this.visible = visible;
    this.queue = new CommitQueue(measures.queueFull(), CommitQueue.MAX_DELAY_NANOS);
    this.dueMessages = new DueMessages(engine, image);
    this.flushing = new FlushPolicy(settings.flushCommits(), settings.flushIntervalMillis());
    this.planner = new CommitPlanner(engine, image, pending, settings, readOnly);
    this.writer = new BatchWriter(engine, image, pending, flushing, writtenKeys);
    this.publisher = new CommitPublisher(visible, writtenKeys, observer, measures);
    this.thread = new Thread(this, "levee-committer");
    thread.setDaemon(true);
  }

  public void start() {
    thread.start();
  }

  /** Writes the first batch of a new store. */
  public static void create(Engine engine, FormatRecord format) {
    BatchWriter.writeFirst(engine, format);
  }

  /** Whether the calling thread is the committing one, which must not wait for itself. */
  boolean isCurrentThread() {
    return Thread.currentThread() == thread || committing.isHeldByCurrentThread();
  }

  /**
   * Commits a transaction on the calling thread, if nobody else commits or is about to.
   *
   * @return whether it was answered; else nothing was done
   */
  boolean commitHere(Commit commit) {
    if (!flushing.isFreeFor(commit.durability()) || !committing.tryLock()) {
      return false;
    }
    try {
      if (!queue.pass()) {
        return false;
      }
      commit.answer().begin();
      processAndNote(List.of(commit));
      return true;
    } finally {
      committing.unlock();
    }
  }

  /** Hands a transaction over; its future is completed by the committing thread. */
  void submit(Commit commit) {
    queue.add(commit, isCurrentThread());
  }

  /** Refuses what comes from now on, answers what waits, and returns when that is done. */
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

  /** Why everything is refused, or empty while all is well. */
  public Optional<StoreException> failure() {
    return Optional.ofNullable(failure);
  }

  public long commitNumber() {
    return writer.commitNumber();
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
        if (failure == null) {
          syncAtTheEnd();
        }
      } finally {
        committing.unlock();
      }
    } catch (RuntimeException | Error e) {
      fail(
          e instanceof EngineException engine && engine.code() == EngineException.Code.TAKEN_OVER
              ? Errors.of(engine)
              : new StoreException(Code.STORE_FAILED, "The commit thread terminated: " + e, e));
    } finally {
      refuseWhatIsLeft();
    }
  }

  /** A clean close leaves nothing to a power cut, unless the disk has no room for a sync. */
  private void syncAtTheEnd() {
    try {
      writer.syncWhatIsBuffered(true);
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.DISK_FULL) {
        throw e;
      }
      log.warn("Closing the store without a final fsync: {}", e.getMessage());
    }
  }

  /** Nothing waits for ever, whatever ended the thread. */
  private void refuseWhatIsLeft() {
    StoreException reason = failure().orElseGet(Committer::closed);
    queue.end(reason);
    while (!queue.isDrained()) {
      List<Commit> left = queue.takeGroup(Long.MAX_VALUE);
      left.forEach(commit -> commit.answer().completeExceptionally(reason));
    }
  }

  private static StoreException closed() {
    return new StoreException(Code.STORE_CLOSED, "The store is closed. Reopen it before use.");
  }

  /** The work is in a method of its own, because the JIT compiles a loop that never ends late. */
  private void takeGroups() {
    boolean open = true;
    while (open) {
      open = commitNextGroup();
    }
  }

  /** Returns false once the queue is drained. */
  private boolean commitNextGroup() {
    List<Commit> group = queue.takeGroup(untilFlushNanos);
    if (group.isEmpty() && queue.isDrained()) {
      return false;
    }
    committing.lock();
    try {
      processAndNote(group.isEmpty() ? flushWhatIsDue() : group);
      untilFlushNanos = flushing.nanosUntilDue(System.nanoTime());
    } finally {
      committing.unlock();
    }
    return true;
  }

  private void processAndNote(List<Commit> group) {
    long begin = System.nanoTime();
    boolean large = isLarge(group);
    try {
      process(group, large);
    } finally {
      queue.answered(large ? 0 : countSyncs(group), System.nanoTime() - begin);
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

  /** When nothing came in time, what was written is forced. */
  private List<Commit> flushWhatIsDue() {
    flushing.putOff(System.nanoTime());
    return List.of(new Commit(List.of(), CommitDurability.SYNC));
  }

  private void process(List<Commit> group, boolean large) {
    try {
      if (failure == null) {
        long now = clock.millis();
        List<PlannedCommit> planned = planDue(now);
        planned.addAll(planner.plan(group, now));
        writeAndPublish(planned, large);
      }
    } catch (EngineException e) {
      fail(Errors.of(e));
    } catch (RuntimeException | Error e) {
      fail(new StoreException(Code.STORE_FAILED, "The commit thread failed: " + e, e));
    }
    if (failure != null) {
      // Those that were answered keep their answer: completing again does nothing.
      group.forEach(commit -> commit.answer().completeExceptionally(failure));
    }
  }

  /**
   * What topics have from now on comes before all that is asked for now. What does not fit into a
   * batch with that is written before it; but where very many are due at once, the rest comes with
   * the next groups, so that nobody waits for all of them.
   */
  private List<PlannedCommit> planDue(long now) {
    List<PlannedCommit> planned = new ArrayList<>();
    long begin = System.nanoTime();
    while (!readOnly
        && dueMessages.isAnyDueAt(now)
        && planned.stream().allMatch(p -> p.refusal() == null)
        && (planned.isEmpty() || System.nanoTime() - begin < MAX_DUE_NANOS)) {
      if (!planned.isEmpty()) {
        writeAndPublish(planned, false);
      }
      List<Commit> due = new ArrayList<>();
      dueMessages
          .find(now)
          .forEach(intent -> due.add(new Commit(List.of(intent), CommitDurability.SYNC)));
      planned = planner.plan(due, now);
    }
    return planned;
  }

  private void writeAndPublish(List<PlannedCommit> planned, boolean large) {
    Image.Touched touched = writer.write(planned);
    publisher.publish(planned, touched, writer.commitNumber(), writer.isDurable(), large);
  }

  private void fail(StoreException cause) {
    if (failure == null) {
      boolean takenOver = cause.code() == Code.TAKEN_OVER;
      failure = takenOver ? cause : failed(cause); // before all that may fail as well
      queue.end(failure);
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
}
