package io.levee.leveldb.engine;

import io.levee.engine.EngineException;
import io.levee.leveldb.engine.ScrubState.Pass;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.IndexVerifier.Table;
import io.levee.store.ScrubFinding;
import io.levee.store.ScrubStatus;
import io.levee.store.Scrubber;
import io.levee.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scrubber's thread: schedules passes, keeps their progress and publishes the findings. The
 * wall clock only carries the schedule over a restart, so a clock that jumps cannot stop it.
 */
final class BackgroundScrubber implements Scrubber {

  private static final Logger log = LoggerFactory.getLogger(LevelDbEngine.class);

  /** The least wait after an opening or an error. It spares recoveries and short-lived tools. */
  static final long DELAY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final long SAVE_NANOS = TimeUnit.SECONDS.toNanos(10);
  static final long PRUNE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long FULL_HEAP_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long STOP_WAIT_MILLIS = 200;

  final ArchivePasses archive;
  private final StoreLocation location;
  private final long storeId;
  private final ScrubOptions options;
  private final Scheduler scheduler;
  private final long intervalNanos;
  private final ScrubThrottle throttle;
  private final ScrubbedFiles files;
  private final Thread thread = new Thread(this::run, "levee-scrubber");
  private final List<Consumer<ScrubFinding>> listeners = new CopyOnWriteArrayList<>();
  private final Object listenerLock = new Object();

  // Guarded by this. The first requests wait for the next pass, the others for the running one.
  private final List<CompletableFuture<ScrubStatus>> requested = new ArrayList<>();
  private final List<CompletableFuture<ScrubStatus>> served = new ArrayList<>();
  private boolean closed;
  private boolean running;
  private double progress;
  private long passes;

  private volatile ScrubState state = ScrubState.EMPTY;
  private volatile ScrubState saved = ScrubState.EMPTY;
  private volatile long savedAtNanos;
  private volatile boolean saveFailed;
  private long dueAtNanos;
  private long prunedAtNanos;

  BackgroundScrubber(ScrubbedFiles.Sources sources, ScrubOptions options, Scheduler scheduler) {
    this.location = sources.location();
    this.storeId = sources.storeId();
    this.options = options;
    this.scheduler = scheduler;
    this.savedAtNanos = scheduler.nanoTime();
    this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(options.intervalMillis());
    this.throttle = new ScrubThrottle(options.bytesPerSecond(), scheduler);
    this.files = new ScrubbedFiles(sources, options, throttle);
    this.archive = new ArchivePasses(this, location.directory(), options, scheduler);
    thread.setDaemon(true);
  }

  /** Loads the saved state. A {@code created} store has its first pass after one interval. */
  void start(boolean created) {
    try {
      saved = ScrubState.read(location, storeId);
    } catch (IOException e) {
      log.warn(
          "Ignoring {}, which cannot be read: {}. The next scrub starts from the beginning.",
          location.files().resolve(ScrubState.FILE),
          location.plain(e));
    }
    state = saved;
    // An opening has validated these files and written new ones.
    removeFindings(ScrubbedFiles::isMetadata);
    prune();
    state.findings().forEach(BackgroundScrubber::logFinding);
    Duration interval = Duration.ofNanos(intervalNanos);
    Duration wait = created ? interval : state.untilDue(now(), interval);
    dueAtNanos = scheduler.nanoTime() + Math.max(wait.toNanos(), delayNanos());
    scheduler.start(thread);
    if (status().archiveDamageCount() > 0) {
      archive.start(); // a follower too must notice when the files are deleted
    }
  }

  /** Saves the progress. Afterwards the thread neither uses the index nor writes a file. */
  void stop() {
    throttle.stop();
    archive.stop();
    LockSupport.unpark(thread);
    List<CompletableFuture<ScrubStatus>> waiting = new ArrayList<>();
    synchronized (this) {
      closed = true;
      waiting.addAll(served);
      waiting.addAll(requested);
      waiting.addAll(archive.requests);
    }
    throttle.exclusively(this::write);
    // Asynchronously, because a caller's continuation must not run inside the engine's close.
    waiting.forEach(
        each -> each.defaultExecutor().execute(() -> each.completeExceptionally(closedError())));
    if (!thread.equals(Thread.currentThread())) {
      try {
        thread.join(STOP_WAIT_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public synchronized ScrubStatus status() {
    ScrubState now = state;
    boolean active = (running || archive.isRunning()) && !closed;
    return new ScrubStatus(
        active,
        active ? (running ? progress : archive.progress()) : 0,
        passes,
        throttle.bytesRead() + archive.throttle.bytesRead(),
        now.lastPassEnd(),
        now.findings());
  }

  @Override
  public synchronized CompletableFuture<ScrubStatus> startPass() {
    if (closed) {
      return CompletableFuture.failedFuture(closedError());
    }
    CompletableFuture<ScrubStatus> result = new CompletableFuture<>();
    requested.add(result);
    LockSupport.unpark(thread);
    return result;
  }

  @Override
  public void addListener(Consumer<ScrubFinding> listener) {
    listeners.add(Objects.requireNonNull(listener, "listener"));
  }

  @Override
  public void removeListener(Consumer<ScrubFinding> listener) {
    listeners.remove(listener);
  }

  private void run() {
    repeat(() -> {
      if (!runPassIfDue()) {
        long wait = nanosUntilDue();
        throttle.park(state.findings().isEmpty() ? wait : Math.min(wait, PRUNE_NANOS));
        prune();
        save();
      }
    });
  }

  /** Runs {@code step} until the engine closes. */
  void repeat(Runnable step) {
    while (true) {
      try {
        step.run();
      } catch (CancellationException e) {
        log.debug("The scrubber of {} has stopped.", location.directory());
        return;
      } catch (OutOfMemoryError e) { // logging would need heap too
        scheduler.park(FULL_HEAP_NANOS);
      }
    }
  }

  /**
   * Runs a pass if one is due or requested, and returns whether it did.
   *
   * @throws CancellationException if the engine is closed during the pass
   */
  boolean runPassIfDue() {
    boolean onRequest;
    synchronized (this) {
      served.removeIf(CompletableFuture::isDone);
      boolean unfinished = running || !served.isEmpty(); // a full heap has cut the last pass off
      if (closed || (nanosUntilDue() > 0 && requested.isEmpty() && !unfinished)) {
        return false;
      }
      served.addAll(requested);
      requested.clear();
      running = true;
      progress = 0;
      onRequest = !served.isEmpty();
    }
    runPass(onRequest);
    return true;
  }

  private long nanosUntilDue() {
    return intervalNanos == 0 ? Long.MAX_VALUE : dueAtNanos - scheduler.nanoTime();
  }

  private void runPass(boolean onRequest) {
    try {
      verifyAll(onRequest ? Optional.empty() : state.pass());
      prune();
      Instant end = now();
      update(before -> before.withPassEnd(end));
      save();
      dueAtNanos = scheduler.nanoTime() + intervalNanos;
      List<CompletableFuture<ScrubStatus>> waiting = endPass(1);
      ScrubStatus status = status();
      log.info(
          "Scrubbed the store in {}. Damaged files: {}.",
          location.directory(),
          status.findings().size());
      waiting.forEach(each -> each.complete(status));
    } catch (CancellationException e) {
      throw e;
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      save();
      // A store that has failed stays so, and has logged why.
      boolean lasting = e instanceof EngineException;
      dueAtNanos =
          scheduler.nanoTime()
              + (lasting ? Math.min(intervalNanos, 60 * DELAY_NANOS) : delayNanos());
      String message =
          "The scrub of the store in " + location.directory() + " did not finish: " + e;
      log.warn("{}. The next scheduled pass continues it.", message, lasting ? null : e);
      StoreException failure = new StoreException(StoreException.Code.STORE_FAILED, message, e);
      endPass(0).forEach(each -> each.completeExceptionally(failure));
    }
  }

  private synchronized List<CompletableFuture<ScrubStatus>> endPass(int completed) {
    running = false;
    passes += completed;
    if (completed > 0 && archive.begin(served)) {
      served.clear();
    }
    return List.copyOf(served);
  }

  private void verifyAll(Optional<Pass> resumed) throws IOException {
    files.requireWorking();
    files.listTables();
    long lastTable = files.tables().isEmpty() ? 0 : files.tables().lastKey();
    Pass pass = resumed.orElse(new Pass(0, lastTable, 0, files.newestSegment()));
    Pass first = pass;
    update(now -> now.withPass(first));
    save();
    List<ScrubFinding> metadata = files.verifyMetadata();
    metadata.forEach(this::report);
    removeFindings(name ->
        ScrubbedFiles.isMetadata(name)
            && metadata.stream().noneMatch(finding -> name.equals(name(finding))));

    double total = bytesLeft(new Pass(0, pass.lastTable(), 0, pass.lastSegment())) + 1;
    long left = bytesLeft(pass);
    setProgress(1 - left / total);
    for (Long number = files.tables().ceilingKey(pass.nextTable());
        number != null && number <= pass.lastTable();
        number = files.tables().higherKey(number)) {
      Table table = files.tables().get(number);
      record(table.file().getFileName().toString(), files.verifyTable(number));
      pass = pass.afterTable(number);
      left -= table.bytes();
      advance(pass, 1 - left / total);
    }
    files.listSegments();
    for (Long number = files.segments().ceilingKey(pass.nextSegment());
        number != null && number <= pass.lastSegment();
        number = files.segments().higherKey(number)) {
      left -= files.segments().get(number);
      record(NumberedFiles.segmentName(number), files.verifySegment(number));
      pass = pass.afterSegment(number);
      advance(pass, 1 - left / total);
    }
  }

  /** An estimate for the progress. */
  private long bytesLeft(Pass pass) throws IOException {
    return files.tables().entrySet().stream()
            .filter(each -> each.getKey() >= pass.nextTable() && each.getKey() <= pass.lastTable())
            .mapToLong(each -> each.getValue().bytes())
            .sum()
        + NumberedFiles.in(location.fencedPath(), NumberedFiles.SEGMENT).entrySet().stream()
            .filter(each -> each.getKey() >= pass.nextSegment())
            .filter(each -> each.getKey() <= pass.lastSegment())
            .mapToLong(each -> each.getValue().toFile().length())
            .sum();
  }

  private void advance(Pass remaining, double done) {
    update(now -> now.withPass(remaining));
    if (scheduler.nanoTime() - prunedAtNanos >= PRUNE_NANOS) {
      prune();
    }
    if (scheduler.nanoTime() - savedAtNanos >= Math.min(SAVE_NANOS, delayNanos())) {
      save();
    }
    setProgress(done);
  }

  private synchronized void setProgress(double done) {
    progress = Math.min(1, done);
  }

  private void record(String name, Optional<ScrubFinding> result) {
    result.ifPresentOrElse(this::report, () -> removeFindings(name::equals));
  }

  void report(ScrubFinding found) {
    Optional<ScrubFinding> known =
        state.findings().stream().filter(each -> each.file().equals(found.file())).findAny();
    ScrubFinding finding =
        new ScrubFinding(
            found.file(),
            found.offset(),
            found.problem(),
            found.live(),
            found.unreadableCount(),
            found.unreadable(),
            found.advice(),
            known.orElse(found).foundAt());
    update(now -> {
      List<ScrubFinding> findings = new ArrayList<>(now.findings());
      known.ifPresent(findings::remove);
      findings.add(finding);
      return now.withFindings(findings);
    });
    save();
    logFinding(finding);
    if (known.isEmpty() || known.get().live() != finding.live()) {
      synchronized (listenerLock) {
        for (Consumer<ScrubFinding> listener : listeners) {
          try {
            listener.accept(finding);
          } catch (RuntimeException | Error e) {
            log.warn("A scrub listener failed.", e);
          }
        }
      }
    }
  }

  private static void logFinding(ScrubFinding finding) {
    if (finding.inArchive()) {
      log.error("The scrubber found damage in the archive: {}", finding.message());
    } else if (finding.live()) {
      log.error("The scrubber found damage in live data: {}", finding.message());
    } else {
      log.warn("The scrubber found damage in dead data: {}", finding.message());
    }
  }

  /** Drops the findings whose files have left the store. */
  private void prune() {
    prunedAtNanos = scheduler.nanoTime();
    removeFindings(name -> {
      try {
        return files.isGone(name);
      } catch (IOException | UncheckedIOException | EngineException e) {
        log.debug("Cannot tell whether {} still belongs to the store.", name, e);
        return false;
      }
    });
  }

  /** Asks outside the lock, because {@code byName} may use the disk. */
  private void removeFindings(Predicate<String> byName) {
    List<ScrubFinding> obsolete =
        state.findings().stream()
            .filter(finding -> !finding.inArchive() && byName.test(name(finding)))
            .toList();
    removeIf(obsolete::contains);
  }

  void removeIf(Predicate<ScrubFinding> obsolete) {
    update(now -> now.withFindings(now.findings().stream().filter(obsolete.negate()).toList()));
  }

  ScrubState state() {
    return state;
  }

  synchronized void update(UnaryOperator<ScrubState> change) {
    state = change.apply(state);
  }

  void save() {
    throttle.guarded(() -> {
      write();
      return null;
    });
  }

  /** Writes only a changed state, so that an idle store writes nothing. */
  private void write() {
    ScrubState now = state;
    if (now.equals(saved)) {
      return;
    }
    savedAtNanos = scheduler.nanoTime();
    try {
      now.write(location, storeId);
      saved = now;
      saveFailed = false;
    } catch (IOException e) {
      if (!saveFailed) {
        log.warn(
            "Cannot save the scrubber's progress: {}. After a restart it repeats some work.",
            location.plain(e));
      }
      saveFailed = true;
    }
  }

  private long delayNanos() {
    return intervalNanos == 0 ? DELAY_NANOS : Math.min(DELAY_NANOS, intervalNanos);
  }

  private Instant now() {
    return Instant.ofEpochMilli(options.clock().millis());
  }

  private static String name(ScrubFinding finding) {
    return finding.file().getFileName().toString();
  }

  private static StoreException closedError() {
    return new StoreException(
        StoreException.Code.STORE_CLOSED, "The store was closed before the scrub had finished.");
  }
}
