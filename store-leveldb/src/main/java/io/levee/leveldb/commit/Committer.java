package io.levee.leveldb.commit;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Marker;
import io.levee.leveldb.measure.Measures;
import io.levee.leveldb.measure.StoreLog;
import io.levee.leveldb.plan.Draft;
import io.levee.leveldb.plan.Limits;
import io.levee.leveldb.plan.PendingView;
import io.levee.leveldb.plan.Planner;
import io.levee.leveldb.plan.Trimming;
import io.levee.leveldb.visible.Visible;
import io.levee.store.CommitDurability;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The single writer. It takes everything that waits, plans the transactions in order, each on top
 * of those before it, writes one batch with at most one sync, shows readers the result, and
 * answers.
 *
 * <p>It has a thread of its own. But a caller who waits for its transaction, and finds that nobody
 * else commits, does the work itself: to wake a thread, and to be woken by it, takes longer than
 * the work. Whoever does it holds {@link #committing}.
 *
 * <p>A transaction that is refused drops out with its own error and the others go on. When the
 * write fails its outcome is unknown: everything is refused from then on, and the image is dropped
 * with the store. Nothing but this class calls {@link Engine#write}.
 */
public final class Committer implements Runnable {

  /** A transaction that was planned and waits for the write, or was refused and waits with it. */
  private record Planned(Commit commit, List<Receipt.Outcome> outcomes, Throwable refusal) {}

  private static final class WrittenKey {
    private final byte[] key;
    private final boolean deleted;

    WrittenKey(byte[] key, boolean deleted) {
      this.key = key;
      this.deleted = deleted;
    }

    byte[] key() {
      return key;
    }

    boolean deleted() {
      return deleted;
    }
  }

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);
  private static final String AGAIN = " Close the store and reopen it.";

  /** So long others wait for delayed messages that are due at once. */
  private static final long MAX_DUE_NANOS = 200_000_000L;

  private final Engine engine;
  private final Image image;
  private final Visible visible;
  private final PendingView.KeyObserver observer;
  private final CommitSettings settings;
  private final boolean readOnly;
  private final Limits limits;
  private final Measures measures;
  private final CommitQueue queue;
  private final PendingView pending;
  private final DueMessages dueMessages;
  private final Batch batch = new Batch();
  private List<WrittenKey> writtenKeys = new ArrayList<>();
  private final FlushPolicy flushing;
  private final Thread thread;
  private final ReentrantLock committing = new ReentrantLock();
  private boolean buffered = true; // what an earlier opening left, for all this one knows
  private volatile StoreException failure;
  private volatile long commitNumber;
  private final AtomicLong writes = new AtomicLong();

  public Committer(
      Measures measures,
      Image image,
      Visible visible,
      PendingView.KeyObserver observer,
      CommitSettings settings,
      boolean readOnly) {
    this.readOnly = readOnly;
    this.measures = measures;
    this.engine = measures.engine();
    this.queue = new CommitQueue(measures.queueFull());
    this.image = image;
    this.visible = visible;
    this.observer = observer;
    this.settings = settings;
    this.limits = settings.limits();
    this.flushing = new FlushPolicy(settings.flushCommits(), settings.flushIntervalMillis());
    this.pending = new PendingView(engine);
    this.dueMessages = new DueMessages(engine, image);
    this.commitNumber = image.head().commitNumber();
    this.thread = new Thread(this, "levee-committer");
    thread.setDaemon(true);
  }

  public void start() {
    thread.start();
  }

  /** Writes the first batch of a new store. */
  public static void create(Engine engine, FormatRecord format) {
    Batch first = new Batch();
    byte[] formatKey = Keys.store(FormatRecord.NAME);
    first.put(formatKey, format.toBytes(formatKey));
    byte[] headKey = Keys.store(HeadRecord.NAME);
    first.put(headKey, HeadRecord.FIRST.toBytes(headKey));
    List<byte[]> fences = new ArrayList<>(List.of(Keys.entriesFence(), Keys.expiryFence()));
    fences.addAll(Keys.branchFences());
    fences.forEach(fence -> first.put(fence, Marker.toBytes(fence)));
    engine.write(first, Durability.SYNC);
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
    return commitNumber;
  }

  public long writes() {
    return writes.get();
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
      fail(new StoreException(Code.STORE_FAILED, "The commit thread terminated: " + e, e));
    } finally {
      refuseWhatIsLeft();
    }
  }

  /** A clean close leaves nothing to a power cut, unless the disk has no room for a sync. */
  private void syncAtTheEnd() {
    try {
      syncWhatIsBuffered(true);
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

  private void takeGroups() {
    long untilFlush = Long.MAX_VALUE;
    while (true) {
      List<Commit> group = queue.takeGroup(untilFlush);
      if (group.isEmpty() && queue.isDrained()) {
        return;
      }
      committing.lock();
      try {
        processAndNote(group.isEmpty() ? flushWhatIsDue() : group);
        untilFlush = flushing.nanosUntilDue(System.nanoTime());
      } finally {
        committing.unlock();
      }
    }
  }

  private void processAndNote(List<Commit> group) {
    long begin = System.nanoTime();
    try {
      process(group);
    } finally {
      boolean synced = group.get(0).durability() == CommitDurability.SYNC;
      queue.answered(synced ? group.size() : 0, System.nanoTime() - begin);
    }
  }

  /** When nothing came in time, what was written is forced. */
  private List<Commit> flushWhatIsDue() {
    flushing.putOff(System.nanoTime());
    return List.of(new Commit(List.of(), CommitDurability.SYNC));
  }

  private void process(List<Commit> group) {
    try {
      if (failure == null) {
        long now = settings.clock().millis();
        List<Planned> planned = planDue(now);
        planned.addAll(plan(group, now));
        show(planned, write(planned));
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

  // Plan.

  /**
   * What topics have from now on comes before all that is asked for now. What does not fit into a
   * batch with that is written before it; but where very many are due at once, the rest comes with
   * the next groups, so that nobody waits for all of them.
   */
  private List<Planned> planDue(long now) {
    List<Planned> planned = new ArrayList<>();
    long begin = System.nanoTime();
    while (!readOnly
        && dueMessages.isAnyDueAt(now)
        && planned.stream().allMatch(p -> p.refusal() == null)
        && (planned.isEmpty() || System.nanoTime() - begin < MAX_DUE_NANOS)) {
      if (!planned.isEmpty()) {
        show(planned, write(planned));
      }
      List<Commit> due = new ArrayList<>();
      dueMessages
          .find(now)
          .forEach(intent -> due.add(new Commit(List.of(intent), CommitDurability.SYNC)));
      planned = plan(due, now);
    }
    return planned;
  }

  private List<Planned> plan(List<Commit> group, long now) {
    long usable = engine.usableDiskBytes();
    List<Planned> planned = new ArrayList<>(group.size());
    for (Commit commit : group) {
      try {
        long left = requireDisk(commit, commit.weightBytes(), usable);
        planned.add(plan(commit, now, usable));
        usable = left;
      } catch (StoreException refusal) {
        planned.add(new Planned(commit, List.of(), refusal));
      }
    }
    return planned;
  }

  /** A transaction whose planning fails has changed nothing, and only it is refused. */
  private Planned plan(Commit commit, long now, long usable) {
    Draft draft = new Draft(image, pending, limits, now);
    try {
      commit.intents().forEach(intent -> Planner.plan(intent, draft));
      requireDisk(commit, draft.diskBytes(), usable);
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.CORRUPT) {
        throw e;
      }
      return new Planned(commit, List.of(), Errors.of(e));
    } catch (StoreException e) {
      throw e;
    } catch (RuntimeException e) {
      return new Planned(commit, List.of(), e);
    }
    draft.accept();
    return new Planned(commit, draft.outcomes(), null);
  }

  /** What is left of {@code usable} after so many bytes; refuses them when that is too little. */
  private long requireDisk(Commit commit, long bytes, long usable) {
    if (commit.intents().isEmpty()) {
      return usable;
    }
    if (readOnly) {
      throw new StoreException(
          Code.READ_ONLY, "The store is open read-only. Reopen it for writing to change it.");
    }
    long left = usable - 2 * bytes; // in the commit log, and perhaps in the index
    if (commit.grows() && left < keptFrom(commit)) {
      throw new StoreException(
          Code.DISK_RESERVE,
          diskText(usable, "the reserve of " + settings.diskReserveBytes())
              + " Acknowledgements are still accepted. Free disk space or consume messages.");
    }
    if (left < settings.diskFloorBytes()) {
      throw new StoreException(
          Code.DISK_FULL,
          diskText(usable, "the floor of " + settings.diskFloorBytes())
              + " All writes are rejected. Free disk space.");
    }
    return left;
  }

  /** A good part of the reserve is for those who take messages, whoever else may use it. */
  private long keptFrom(Commit commit) {
    long reserve = settings.diskReserveBytes();
    return commit.usesReserve() ? (reserve + settings.diskFloorBytes()) / 2 : reserve;
  }

  private static String diskText(long usable, String bound) {
    return "Not enough disk space: "
        + usable
        + " bytes are free, and "
        + bound
        + " bytes must remain after the write.";
  }

  // Write.

  private Image.Touched write(List<Planned> planned) {
    long now = System.nanoTime();
    boolean sync = flushing.isDueWith(planned.size(), now);
    for (Planned each : planned) {
      sync |= each.commit().durability() == CommitDurability.SYNC;
    }
    if (pending.isEmpty() && !image.isTouched()) {
      syncOrRefuse(planned, sync);
      return Image.Touched.NOTHING;
    }
    Trimming.run(image, pending);
    Image.Touched touched = image.writeTouched(pending);
    pending.drainTo(batch, (key, deleted) -> writtenKeys.add(new WrittenKey(key, deleted)));
    engine.write(batch, sync ? Durability.SYNC : Durability.BUFFERED);
    batch.clear(); // now, so that an idle store keeps no large buffer
    writtenKeys.forEach(written -> image.outlines().written(written.key(), written.deleted()));
    image.outlines().endBatch();
    buffered = !sync;
    flushing.wrote(planned.size(), sync, now);
    commitNumber = image.head().commitNumber();
    writes.incrementAndGet();
    return touched;
  }

  /** On a full disk nothing is lost that was not written: who asked for a sync is refused it. */
  private void syncOrRefuse(List<Planned> planned, boolean sync) {
    try {
      syncWhatIsBuffered(sync);
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.DISK_FULL) {
        throw e;
      }
      planned.replaceAll(
          each ->
              each.refusal() == null && each.commit().durability() == CommitDurability.SYNC
                  ? new Planned(each.commit(), List.of(), Errors.of(e))
                  : each);
    }
  }

  /**
   * Nothing was changed, but an answer that has to survive a power cut may rest on writes that do
   * not yet: that a message is absent, on a buffered acknowledgement.
   */
  private void syncWhatIsBuffered(boolean sync) {
    if (sync && buffered) {
      engine.write(new Batch(), Durability.SYNC);
      buffered = false;
      flushing.wrote(0, true, System.nanoTime());
    }
  }

  // Show and answer.

  private void show(List<Planned> planned, Image.Touched touched) {
    List<Runnable> answers = new ArrayList<>(planned.size());
    for (Planned each : planned) {
      answers.add(callBeforeVisible(each, new Receipt(commitNumber, each.outcomes())));
    }
    visible.publish(touched, !buffered);
    // After the readers can see them: whoever is told of a key finds it.
    writtenKeys.forEach(written -> observer.written(written.key(), written.deleted()));
    writtenKeys = new ArrayList<>();
    measure(planned);
    answers.forEach(Runnable::run);
  }

  private void measure(List<Planned> planned) {
    long now = System.nanoTime();
    for (Planned each : planned) {
      Commit commit = each.commit();
      measures.answered(commit.begunNanos(), now, commit.grows(), each.refusal());
    }
  }

  private static Runnable callBeforeVisible(Planned planned, Receipt receipt) {
    CompletableFuture<Receipt> answer = planned.commit().answer();
    if (planned.refusal() != null) {
      return () -> answer.completeExceptionally(planned.refusal());
    }
    try {
      planned.commit().beforeVisible().accept(receipt);
      return () -> answer.complete(receipt);
    } catch (RuntimeException | Error e) {
      IllegalStateException wrapped =
          new IllegalStateException("beforeVisible threw; the commit is durable: " + receipt, e);
      return () -> answer.completeExceptionally(wrapped);
    }
  }

  private void fail(StoreException cause) {
    if (failure == null) {
      boolean takenOver = cause.code() == Code.TAKEN_OVER;
      failure = takenOver ? cause : failed(cause); // before all that may fail as well
      queue.end(failure);
      log.error("The store has stopped: {}{}", cause.getMessage(), takenOver ? "" : AGAIN, cause);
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
