package io.levee.leveldb.archive.write;

import static io.levee.leveldb.archive.write.ArchivedStore.log;

import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.leveldb.archive.files.ArchiveFile;
import io.levee.leveldb.archive.files.Base;
import io.levee.leveldb.archive.files.Catalog;
import io.levee.leveldb.archive.files.DamagedFileException;
import io.levee.leveldb.archive.files.Span;
import io.levee.leveldb.archive.files.Timeline;
import io.levee.leveldb.key.TimelineRecord.Progress;
import io.levee.leveldb.key.TimelineRecord.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/**
 * Checks from a listing of the archive that the newest commit can be restored, writes a base when
 * one is needed, and applies the retention. So it also repairs an archive that has lost some files.
 */
final class BaseKeeper {

  /** Bounds the replay of a small store's restore. */
  private static final long MIN_BYTES_PER_BASE = 1L << 30;

  /** How many bases cover the retention time, or the size limit. */
  private static final int BASES = 4;

  private static final long CHECK_MILLIS = 60_000;

  /** Listing a large archive takes long, so it gets only this share of the time. */
  private static final int PAUSE_PER_LISTING = 20;

  private final ArchivedStore store;
  private final ArchiveDisk disk;
  private final ArchiveProgress progress;
  private final ArchiveOptions options;
  private final UUID storeId;
  private final BooleanSupplier overrun;
  private final Set<Path> unusable;
  private final ArchiveScrubber scrubber;
  private final Pruner pruner;
  private BaseWriter unfinished; // null if there is none
  private Path unreadable; // at the last read error; null if the whole disk failed
  private boolean checkWanted = true;
  private long checkedAtNanos;
  private long listingNanos;
  private long lastListingNanos;
  private long bytesAtCheck;

  BaseKeeper(
      ArchivedStore store,
      ArchiveDisk disk,
      ArchiveOptions options,
      UUID storeId,
      ArchiveScrubber scrubber,
      BooleanSupplier overrun) {
    this.store = store;
    this.disk = disk;
    this.progress = store.progress;
    this.options = options;
    this.storeId = storeId;
    this.overrun = overrun;
    this.scrubber = scrubber;
    unusable = scrubber.unusable;
    pruner = new Pruner(store, disk, options, unusable);
  }

  /**
   * Does what is due. A part that fails does not hold up the others, which may make room for it.
   */
  void step() throws IOException {
    disk.requirePresentOrStartAfresh();
    List<IOException> failures = new ArrayList<>();
    try {
      attempt(this::finishBase, failures);
      if (isCheckDue()) {
        attempt(() -> check(failures, false), failures);
        attempt(this::finishBase, failures);
      }
    } catch (RuntimeException | Error e) {
      checkWanted = true; // or the next step would do nothing, and so clear the error
      throw e;
    }
    if (!failures.isEmpty()) {
      checkWanted = true;
      failures.stream().skip(1).forEach(failures.get(0)::addSuppressed);
      throw failures.get(0);
    }
  }

  private void attempt(ArchiveTask.Step part, List<IOException> failures) throws IOException {
    try {
      part.run();
    } catch (IOException e) {
      disk.presence.require(); // without its disk, every file looks deleted
      if (e instanceof DamagedFileException damage
          && isLasting(damage)
          && unusable.add(damage.unusable())) {
        log.warn("The archive in {} is damaged: {}", store.archive, e.getMessage());
        if (Files.exists(damage.unusable())) {
          scrubber.requireNewBase();
          scrubber.report(damage);
        }
        checkWanted = true;
      } else {
        failures.add(e);
      }
    }
  }

  /** A read error condemns a file only if it repeats on a disk that otherwise works. */
  private boolean isLasting(DamagedFileException damage) {
    if (!damage.isReadError()) {
      return true;
    }
    Path before = unreadable;
    unreadable = disk.isWorking("probe") ? damage.unusable() : null;
    return unreadable != null && unreadable.equals(before);
  }

  private void finishBase() throws IOException {
    if (unfinished != null && (unfinished.isConsistent() || unfinished.isVoid())) {
      if (unfinished.isConsistent()) {
        // The new base may have the name of a damaged one.
        unusable.remove(unfinished.writeManifest(storeId));
      }
      unfinished = null;
      checkWanted = true;
    }
  }

  private boolean isCheckDue() throws IOException {
    if (checkWanted || (isCaughtUp() && unfinished == null && !progress.isChecked())) {
      return true;
    }
    long waited = System.nanoTime() - checkedAtNanos;
    long limit = options.maxBytes() > 0 ? options.maxBytes() : Long.MAX_VALUE;
    return waited >= PAUSE_PER_LISTING * listingNanos
        && (waited / 1_000_000 >= Math.min(CHECK_MILLIS, options.retentionMillis() / BASES)
            || progress.bytes() - bytesAtCheck >= Math.min(MIN_BYTES_PER_BASE, limit / BASES) / 2
            || disk.bytesOwedToStore() > 0);
  }

  /** Until then a listing says nothing about the commits that this run builds on. */
  private boolean isCaughtUp() {
    return progress.archivedCommit() >= store.stamper.start().number() && !overrun.getAsBoolean();
  }

  private void check(List<IOException> failures, boolean suspected) throws IOException {
    checkWanted = false;
    checkedAtNanos = System.nanoTime();
    bytesAtCheck = progress.bytes();
    long doubts = progress.doubts();
    boolean caughtUp = isCaughtUp();
    long archived = progress.archivedCommit();
    if (Files.isRegularFile(store.archive)) { // some JDKs would list it as an empty archive
      throw new NotDirectoryException(store.archive.toString());
    }
    List<Timeline> timelines = Catalog.readStore(disk.directory(), store.stamper.run(), unusable);
    Timeline own =
        timelines.stream()
            .filter(line -> line.contains(store.stamper.run()))
            .findAny()
            .orElseThrow();
    Optional<ArchiveFile> base = newestBase(own, archived);
    long took = System.nanoTime() - checkedAtNanos;
    listingNanos = Math.min(took, lastListingNanos); // one long listing may be a disk that hung
    lastListingNanos = took;
    disk.presence.require();
    if (base.isEmpty() && progress.current().restorable() && caughtUp && !suspected) {
      // The disk may have been away during the listing, so a gap takes a second one.
      progress.distrust();
      check(failures, true);
      return;
    }
    if (caughtUp) {
      report(base.isPresent(), own, archived, doubts);
    }
    Optional<Path> pieces = Optional.ofNullable(unfinished).map(BaseWriter::piecesDirectory);
    attempt(() -> pruner.prune(timelines, own, base, pieces), failures);
    if (caughtUp
        && unfinished == null
        && (base.isEmpty()
            || progress.current().has(Progress.NEEDS_BASE)
            || isOld(base.get(), own)
            || displacesRival(timelines, base.get(), archived))) {
      BaseWriter writer = new BaseWriter(store, disk);
      writer.writePieces();
      unfinished = writer;
    }
  }

  /**
   * Later bases are another writer's: a successor's, or those of the store that this is a copy of.
   */
  private static Optional<ArchiveFile> newestBase(Timeline own, long archived) throws IOException {
    Optional<ArchiveFile> base =
        own.ranges().stream()
            .filter(range -> range.contains(archived))
            .flatMap(range -> range.bases().stream())
            .filter(each -> each.last() <= archived)
            .reduce((older, newer) -> newer);
    if (base.isPresent()) {
      Base.open(base.get()).requirePieces();
    }
    return base;
  }

  private void report(boolean restorable, Timeline own, long archived, long doubts) {
    if (!restorable) {
      store.reportGap(
          "commit %d cannot be restored from it: it is not the earlier archive's directory, the store was changed without it or copied, or files are missing or damaged"
              .formatted(archived));
    } else if (!overrun.getAsBoolean() && progress.restorable(doubts)) {
      log.info(
          "The archive in {} has a base backup on timeline {}, and can restore commit {}.",
          store.archive,
          own.id(),
          archived);
    }
  }

  /**
   * Whether this run takes the timeline's older bases from a rival, as after a rollback to a file
   * copy. With a base of its own it gives them back.
   */
  private boolean displacesRival(List<Timeline> timelines, ArchiveFile base, long archived) {
    Run run = store.stamper.run();
    return archived >= run.firstCommit()
        && !disk.ownRun().equals(base.path().getParent())
        && timelines.stream().anyMatch(other -> other.isRivalOf(run));
  }

  /** Whether a new base would shorten a restore enough, or let the retention delete something. */
  private boolean isOld(ArchiveFile base, Timeline own) {
    if (base.last() >= Math.min(own.lastCommit(), store.confirmedCommit())) {
      return false;
    }
    long since =
        own.spans().stream()
            .filter(span -> span.last() > base.first())
            .mapToLong(Span::diskBytes)
            .sum();
    long size = store.engine.approximateSizeBytes(BaseWriter.ALL_KEYS);
    return since >= Math.max(MIN_BYTES_PER_BASE, BASES * size)
        || (options.maxBytes() > 0 && since >= Math.max(options.maxBytes() / BASES, 2 * size))
        || Math.abs(own.lastTimeMillis() - base.timeMillis()) >= options.retentionMillis() / BASES
        || store.clock.millis() - own.lastTimeMillis() >= options.retentionMillis();
  }
}
