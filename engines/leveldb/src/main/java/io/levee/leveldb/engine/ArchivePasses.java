package io.levee.leveldb.engine;

import io.levee.leveldb.engine.log.ArchiveScrub;
import io.levee.store.ScrubFinding;
import io.levee.store.ScrubStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scrubs the archive after each pass over the store. It has its own thread, because an archive can
 * hang or take weeks to read, and the store's next pass must not wait for that.
 */
final class ArchivePasses implements ArchiveScrub.Host {

  private static final Logger log = LoggerFactory.getLogger(LevelDbEngine.class);

  /** An archive can have millions of files. */
  private static final int MAX_FINDINGS = 100;

  private static final long RETRY_NANOS = TimeUnit.HOURS.toNanos(1);

  final ScrubThrottle throttle;

  /** The requests whose pass over the store is complete. */
  final List<CompletableFuture<ScrubStatus>> requests = new CopyOnWriteArrayList<>();

  private final BackgroundScrubber owner;
  private final Path store;
  private final boolean scheduled;
  private final Scheduler scheduler;
  private final Thread thread = new Thread(this::run, "levee-archive-scrubber");
  private final AtomicBoolean started = new AtomicBoolean();
  private final AtomicReference<ArchiveScrub> archive = new AtomicReference<>();
  private final Queue<ScrubFinding> submitted = new LinkedBlockingQueue<>(MAX_FINDINGS);
  private volatile boolean running;
  private volatile boolean failed;
  private volatile double progress;
  private volatile long resumeAtNanos;

  ArchivePasses(BackgroundScrubber owner, Path store, ScrubOptions options, Scheduler scheduler) {
    this.owner = owner;
    this.store = store;
    this.scheduler = scheduler;
    scheduled = options.intervalMillis() > 0;
    throttle = new ScrubThrottle(options.bytesPerSecond(), scheduler);
    thread.setDaemon(true);
  }

  void start() {
    if (started.compareAndSet(false, true)) {
      scheduler.start(thread);
    }
  }

  void stop() {
    throttle.stop();
    LockSupport.unpark(thread);
  }

  @Override
  public void attach(ArchiveScrub attached) {
    resumeAtNanos = scheduler.nanoTime() + BackgroundScrubber.DELAY_NANOS;
    archive.set(attached);
    start();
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

  boolean isRunning() {
    return running;
  }

  double progress() {
    return progress;
  }

  /** Begins or continues a pass, and takes over {@code waiting}. False without an archive. */
  boolean begin(List<CompletableFuture<ScrubStatus>> waiting) {
    if (archive.get() == null) {
      return false;
    }
    if (failed || owner.state().archiveCommit().isEmpty()) {
      moveTo(OptionalLong.of(Long.MAX_VALUE));
    }
    requests.addAll(waiting);
    running = true;
    LockSupport.unpark(thread);
    return true;
  }

  private void run() {
    owner.repeat(() -> {
      if (!runPassIfDue()) {
        throttle.park(BackgroundScrubber.PRUNE_NANOS);
        updateFindings();
      }
    });
  }

  /** Returns whether a pass was due. A request gets one from the beginning. */
  boolean runPassIfDue() {
    ArchiveScrub attached = archive.get();
    boolean begun = running;
    List<CompletableFuture<ScrubStatus>> served = List.copyOf(requests);
    OptionalLong next = owner.state().archiveCommit();
    boolean resumes =
        scheduled
            && attached != null
            && next.isPresent()
            && scheduler.nanoTime() - resumeAtNanos >= 0;
    if (!begun && !resumes && served.isEmpty()) {
      return false;
    }
    running = true;
    if (attached != null) {
      verify(attached, served.isEmpty() ? next.orElse(Long.MAX_VALUE) : Long.MAX_VALUE);
    }
    updateFindings();
    running = false;
    progress = 0;
    ScrubStatus status = owner.status();
    served.forEach(each -> each.complete(status));
    requests.removeIf(CompletableFuture::isDone);
    return true;
  }

  private void verify(ArchiveScrub attached, long lastCommit) {
    failed = false;
    try {
      attached.verify(lastCommit, new Observer(attached));
      moveTo(OptionalLong.empty());
      log.info("Scrubbed the archive of the store in {}.", store);
    } catch (CancellationException e) {
      log.debug("The store in {} no longer writes its archive, so its scrub pauses.", store, e);
    } catch (IOException | RuntimeException e) {
      failed = true;
      resumeAtNanos = scheduler.nanoTime() + RETRY_NANOS;
      log.warn(
          "The scrub of the store in {} could not verify its archive: {}. Check that disk; a scheduled scrub continues within an hour.",
          store,
          e.toString());
    }
  }

  private void moveTo(OptionalLong commit) {
    owner.update(state -> state.withArchiveCommit(commit));
  }

  /** Publishes new findings, and drops those whose files have been deleted. */
  private void updateFindings() {
    publish();
    for (ScrubFinding finding : owner.state().findings()) {
      if (finding.inArchive() && Files.notExists(finding.file()) && isPresent()) {
        owner.removeIf(finding::equals);
      }
    }
    owner.save();
  }

  private void publish() {
    for (ScrubFinding next = submitted.poll(); next != null; next = submitted.poll()) {
      if (owner.status().archiveDamageCount() < MAX_FINDINGS) {
        owner.report(next);
      }
    }
  }

  private boolean isPresent() {
    ArchiveScrub attached = archive.get();
    try {
      if (attached != null) {
        attached.requirePresent();
      }
      return true;
    } catch (IOException | UncheckedIOException e) {
      log.debug("The findings in the archive stay while that is away.", e);
      return false;
    }
  }

  private final class Observer implements ArchiveScrub.Observer {
    private final ArchiveScrub attached;

    Observer(ArchiveScrub attached) {
      this.attached = attached;
    }

    @Override
    public void read(long bytes) {
      publish();
      throttle.read(bytes);
      if (!attached.equals(archive.get())) { // a former leader cannot write the new base
        throw new CancellationException();
      }
    }

    @Override
    public void intact(Path file) {
      owner.removeIf(finding -> finding.file().equals(file));
    }

    @Override
    public void reached(long commit, double share) {
      progress = share;
      moveTo(OptionalLong.of(commit));
      updateFindings();
    }
  }
}
