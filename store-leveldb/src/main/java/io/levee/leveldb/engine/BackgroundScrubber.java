package io.levee.leveldb.engine;

import io.levee.engine.EngineException;
import io.levee.leveldb.engine.ScrubState.Pass;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.IndexVerifier.Table;
import io.levee.leveldb.engine.log.ArchiveScrub;
import io.levee.store.ScrubFinding;
import io.levee.store.ScrubStatus;
import io.levee.store.Scrubber;
import io.levee.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scrubber's thread: schedules passes, keeps their progress and publishes the findings. The
 * wall clock only carries the schedule over a restart, so a clock that jumps cannot stop it.
 */
final class BackgroundScrubber implements Scrubber, ArchiveScrub.Host {

  private static final Logger log = LoggerFactory.getLogger(LevelDbEngine.class);

  /** The least wait after an opening or an error. It spares recoveries and short-lived tools. */
  private static final long DELAY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final long SAVE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long PRUNE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long FULL_HEAP_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long STOP_WAIT_MILLIS = 200;

  /** An archive can have millions of files. */
  private static final int MAX_ARCHIVE_FINDINGS = 100;

  private final StoreLocation location;
  private final long storeId;
  private final ScrubOptions options;
  private final Scheduler scheduler;
  private final long intervalNanos;
  private final ScrubThrottle throttle;
  private final ScrubbedFiles files;
  private final Thread thread = new Thread(this::run, "levee-scrubber");
  private final List<Consumer<ScrubFinding>> listeners = new CopyOnWriteArrayList<>();
  private final AtomicReference<ArchiveScrub> archive = new AtomicReference<>();
  private final Queue<ScrubFinding> submitted = new LinkedBlockingQueue<>(MAX_ARCHIVE_FINDINGS);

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
    pruneStore(); // the archive's disk may hang
    state.findings().forEach(BackgroundScrubber::logFinding);
    Duration interval = Duration.ofNanos(intervalNanos);
    Duration wait = created ? interval : state.untilDue(now(), interval);
    dueAtNanos = scheduler.nanoTime() + Math.max(wait.toNanos(), delayNanos());
    scheduler.start(thread);
  }

  /** Saves the progress. Afterwards the thread neither uses the index nor writes a file. */
  void stop() {
    throttle.stop();
    LockSupport.unpark(thread);
    List<CompletableFuture<ScrubStatus>> waiting = new ArrayList<>();
    synchronized (this) {
      closed = true;
      waiting.addAll(served);
      waiting.addAll(requested);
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
    boolean active = running && !closed;
    return new ScrubStatus(
        active,
        active ? progress : 0,
        passes,
        throttle.bytesRead(),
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

  @Override
  public void attach(ArchiveScrub attached) {
    archive.set(attached);
  }

  @Override
  public void detach(ArchiveScrub attached) {
    archive.compareAndSet(attached, null);
  }

  @Override
  public void submit(ScrubFinding finding) {
    if (submitted.offer(finding)) {
      LockSupport.unpark(thread);
    }
  }

  private void run() {
    while (true) {
      try {
        if (!runPassIfDue()) {
          long wait = nanosUntilDue();
          throttle.park(
              state.findings().isEmpty() && submitted.isEmpty()
                  ? wait
                  : Math.min(wait, PRUNE_NANOS));
          prune();
          save();
        }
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
      ArchiveScrub attached = archive.get();
      verifyStore(onRequest ? Optional.empty() : state.pass(), attached == null ? 1 : 0.5);
      boolean whole = attached == null || verifyArchive(attached);
      prune();
      state = new ScrubState(Optional.of(now()), Optional.empty(), state.findings());
      save();
      dueAtNanos =
          scheduler.nanoTime()
              + (whole ? intervalNanos : Math.min(intervalNanos, 60 * DELAY_NANOS));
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
    return List.copyOf(served);
  }

  private void verifyStore(Optional<Pass> resumed, double share) throws IOException {
    files.requireWorking();
    files.listTables();
    long lastTable = files.tables().isEmpty() ? 0 : files.tables().lastKey();
    Pass pass = resumed.orElse(new Pass(0, lastTable, 0, files.newestSegment()));
    state = state.withPass(pass);
    save();
    List<ScrubFinding> metadata = files.verifyMetadata();
    metadata.forEach(this::report);
    removeFindings(
        name ->
            ScrubbedFiles.isMetadata(name)
                && metadata.stream().noneMatch(finding -> name.equals(name(finding))));

    double total = bytesLeft(new Pass(0, pass.lastTable(), 0, pass.lastSegment())) + 1;
    long left = bytesLeft(pass);
    setProgress(share * (1 - left / total));
    for (Long number = files.tables().ceilingKey(pass.nextTable());
        number != null && number <= pass.lastTable();
        number = files.tables().higherKey(number)) {
      Table table = files.tables().get(number);
      record(table.file().getFileName().toString(), files.verifyTable(number));
      pass = pass.afterTable(number);
      left -= table.bytes();
      advance(pass, share * (1 - left / total));
    }
    files.listSegments();
    for (Long number = files.segments().ceilingKey(pass.nextSegment());
        number != null && number <= pass.lastSegment();
        number = files.segments().higherKey(number)) {
      left -= files.segments().get(number);
      record(NumberedFiles.segmentName(number), files.verifySegment(number));
      pass = pass.afterSegment(number);
      advance(pass, share * (1 - left / total));
    }
  }

  /** Returns whether all was read. An archive that is away must not end the store's passes. */
  private boolean verifyArchive(ArchiveScrub attached) {
    Pass pass = state.pass().orElseThrow();
    try {
      attached.verify(
          pass.archiveCommit(),
          new ArchiveScrub.Observer() {
            @Override
            public void read(long bytes) {
              publishSubmitted();
              throttle.read(bytes);
            }

            @Override
            public void intact(Path file) {
              removeArchiveFindings(file::equals);
            }

            @Override
            public void reached(long commit, double share) {
              advance(pass.inArchiveAt(commit), (1 + share) / 2);
            }
          });
      return true;
    } catch (IOException | UncheckedIOException | EngineException e) {
      log.warn(
          "The scrub of the store in {} could not verify its archive: {}. A scheduled pass tries again within an hour.",
          location.directory(),
          e.toString());
      return false;
    }
  }

  private void publishSubmitted() {
    for (ScrubFinding next = submitted.poll(); next != null; next = submitted.poll()) {
      if (status().archiveDamageCount() < MAX_ARCHIVE_FINDINGS) {
        report(next);
      }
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
    state = state.withPass(remaining);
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

  private void report(ScrubFinding found) {
    List<ScrubFinding> findings = new ArrayList<>(state.findings());
    Optional<ScrubFinding> known =
        findings.stream().filter(each -> each.file().equals(found.file())).findAny();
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
    known.ifPresent(findings::remove);
    findings.add(finding);
    state = state.withFindings(findings);
    save();
    logFinding(finding);
    if (known.isEmpty() || known.get().live() != finding.live()) {
      for (Consumer<ScrubFinding> listener : listeners) {
        try {
          listener.accept(finding);
        } catch (RuntimeException | Error e) {
          log.warn("A scrub listener failed.", e);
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

  /** Drops the findings whose files have left the store or its archive. */
  private void prune() {
    publishSubmitted();
    pruneStore();
    removeArchiveFindings(file -> Files.notExists(file) && isArchivePresent());
  }

  private boolean isArchivePresent() {
    ArchiveScrub attached = archive.get();
    try {
      if (attached != null) {
        attached.requirePresent();
      }
      return true;
    } catch (IOException e) {
      log.debug("The findings in the archive stay while that is away.", e);
      return false;
    }
  }

  private void pruneStore() {
    prunedAtNanos = scheduler.nanoTime();
    removeFindings(
        name -> {
          try {
            return files.isGone(name);
          } catch (IOException | UncheckedIOException | EngineException e) {
            log.debug("Cannot tell whether {} still belongs to the store.", name, e);
            return false;
          }
        });
  }

  private void removeFindings(Predicate<String> byName) {
    removeIf(finding -> !finding.inArchive() && byName.test(name(finding)));
  }

  private void removeArchiveFindings(Predicate<Path> byFile) {
    removeIf(finding -> finding.inArchive() && byFile.test(finding.file()));
  }

  private void removeIf(Predicate<ScrubFinding> obsolete) {
    List<ScrubFinding> kept = new ArrayList<>(state.findings());
    if (kept.removeIf(obsolete)) {
      state = state.withFindings(kept);
    }
  }

  private void save() {
    throttle.guarded(
        () -> {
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
