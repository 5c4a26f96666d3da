package io.levee.faults.archive;

import io.levee.engine.IndexType;
import io.levee.faults.check.Stores;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Directories;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreArchive;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.leveldb.archive.ArchiveReport;
import io.levee.leveldb.archive.ArchiveReport.Range;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.RestoredState;
import io.levee.store.MessageStore;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Restores from an archive in this process, and compares each result with a {@link Ledger}. What
 * verify lists must be restored, and what it has once listed must stay, unless the retention may
 * delete it or the campaign has {@linkplain #allowLoss allowed a loss}.
 */
public final class ArchiveOracle {

  private static final Pattern REACHABLE =
      Pattern.compile(
          "can be reached is (\\d+)|No earlier commit can be reached|has no complete file yet");
  private static final ArchiveReport EMPTY = new ArchiveReport(List.of(), 0, List.of());
  private static final long POLL_MILLIS = 300;

  /** RocksDB takes much longer to create a store. */
  private static final StoreOptions OPTIONS =
      StoreOptions.DEFAULT
          .withIndex(Platform.hasLevelDb() ? IndexType.LEVELDB : IndexType.ROCKSDB)
          .withWriteBufferBytes(1 << 20)
          .withDiskReserveBytes(0);

  private final ArchiveOptions archive;
  private final Path target;
  private final Ledger ledger;
  private final Consumer<String> counts;

  /** The commits that the archive must be able to restore; empty before the first base. */
  private Optional<Range> promised = Optional.empty();

  private ArchiveReport report = EMPTY;
  private boolean mayLose;
  private boolean mayBeIncomplete;
  private boolean damaged;

  /**
   * Watches one archive.
   *
   * @param target a missing directory, which holds the restored store after a bad round
   * @param counts is told each kind of result
   */
  public ArchiveOracle(
      ArchiveOptions archive, Path target, Ledger ledger, Consumer<String> counts) {
    this.archive = archive;
    this.target = target;
    this.ledger = ledger;
    this.counts = counts;
  }

  /** Accepts a recorded gap until the next {@link #settle}. */
  public void allowLoss() {
    mayLose = true;
  }

  /** As {@link #allowLoss}, and accepts from now on that verify reports missing files. */
  public void allowMissingFiles() {
    mayLose = true;
    damaged = true;
  }

  /** Accepts until the next {@link #settle} that newer commits are only partly there. */
  public void allowIncompleteEnd() {
    mayBeIncomplete = true;
  }

  /**
   * Checks that the archive has caught up, and lost nothing.
   *
   * @param caughtUp tests the newest range that can be restored
   * @param patience how long to wait for that
   */
  public void settle(Predicate<Range> caughtUp, Duration patience) throws InterruptedException {
    long start = System.nanoTime();
    verify();
    while (newest().filter(caughtUp).isEmpty()) {
      if (System.nanoTime() - start >= patience.toNanos()) {
        throw Finding.STALLED.failure("the archive does not reach the newest commit: " + report);
      }
      Thread.sleep(POLL_MILLIS);
      verify();
    }
    Range newest = newest().orElseThrow();
    if (!damaged && !report.faults().isEmpty()) {
      throw Finding.ARCHIVE_GAP.failure("verify reports faults: " + report);
    }
    if (!mayLose && !keeps(promised.orElse(ranges().get(0)), newest)) {
      throw Finding.ARCHIVE_GAP.failure("the archive has lost commits: " + report);
    }
    if (promised.filter(old -> old.firstCommit() < newest.firstCommit()).isPresent()) {
      counts.accept(mayLose ? "new-base-after-loss" : "pruned");
    }
    promised = Optional.of(newest);
    mayLose = false;
    mayBeIncomplete = false;
  }

  private boolean keeps(Range old, Range range) {
    Instant expired = Instant.now().minusMillis(archive.retentionMillis());
    return range.lastCommit() >= old.lastCommit()
        && (range.firstCommit() <= old.firstCommit()
            || archive.maxBytes() > 0
            || !range.firstTime().isAfter(expired));
  }

  /** Checks that verify names the file, and restores the commit that needs it most. */
  public void checkDamage(DamagedFile file) throws IOException {
    allowMissingFiles();
    verify();
    String name = file.path().getFileName().toString();
    if (report.faults().stream().noneMatch(fault -> fault.contains(name)) && file.isEvident()) {
      throw Finding.UNREPORTED.failure("after " + file + ", verify reports " + report);
    }
    restore(RestorePoint.ofCommit(file.commit()));
  }

  /** Verifies an archive that may be behind or incomplete, before restores from it. */
  public void verify() {
    try {
      report = StoreArchive.verify(archive.directory(), ProgressListener.NONE);
    } catch (StoreException e) {
      requireNotInterrupted(e);
      if (!REACHABLE.matcher(e.getMessage()).find()) {
        throw Finding.WRONG_RESTORE.failure("verify failed: " + e);
      }
      report = EMPTY;
    }
    if (report.timelines().size() > 1) {
      throw Finding.ARCHIVE_GAP.failure("one store has written several timelines: " + report);
    }
    if (!mayLose
        && promised.isPresent()
        && ranges().stream().noneMatch(range -> keeps(promised.get(), range))) {
      throw Finding.ARCHIVE_GAP.failure(
          "the archive had " + promised.get() + ", and now has " + report);
    }
  }

  /** Checks a commit that the status has called restorable. */
  public void checkPromise(long commit) throws IOException {
    verify();
    boolean prunes =
        archive.maxBytes() > 0
            || archive.retentionMillis() < ArchiveOptions.of(target).retentionMillis();
    boolean pruned = prunes && !ranges().isEmpty() && ranges().get(0).firstCommit() > commit;
    if (!pruned && !isListed(RestorePoint.ofCommit(commit))) {
      throw Finding.UNREPORTED.failure("commit " + commit + " is called restorable: " + report);
    }
    restore(RestorePoint.ofCommit(commit));
    counts.accept("status-true");
  }

  /** Restores the newest commit. */
  public void restoreNewest() throws IOException {
    restore(RestorePoint.NEWEST);
  }

  /** Restores a commit and a time in or next to what the last verify has listed. */
  public void restoreAtRandom(SplittableRandom random) throws IOException {
    if (ranges().isEmpty()) {
      return;
    }
    Range oldest = ranges().get(0);
    Range newest = newest().orElseThrow();
    long commit = random.nextLong(Math.max(0, oldest.firstCommit() - 1), newest.lastCommit() + 2);
    Optional<Instant> committed = restore(RestorePoint.ofCommit(commit));
    // Most times are in a pause, so half of the draws aim at a commit.
    long span = Duration.between(oldest.firstTime(), newest.lastTime()).toMillis();
    Instant time =
        committed.isPresent() && random.nextBoolean()
            ? committed.get().plusMillis(random.nextInt(-20, 20))
            : oldest.firstTime().plusMillis(random.nextLong(-1, span + 2));
    restore(RestorePoint.at(time));
  }

  /** Returns the time of the restored commit, or nothing after a valid refusal. */
  private Optional<Instant> restore(RestorePoint point) throws IOException {
    String kind =
        point.commit().isPresent() ? "commit" : point.time().isPresent() ? "time" : "newest";
    RestoredState state;
    try {
      state =
          StoreArchive.restore(archive.directory(), target, point, OPTIONS, ProgressListener.NONE);
    } catch (StoreException e) {
      requireNotInterrupted(e);
      checkRefusal(point, e);
      counts.accept(kind + "-refused");
      return Optional.empty();
    }
    Optional<String> difference = isAt(point, state) ? compare(point, state) : Optional.of("");
    if (difference.isPresent()) {
      throw Finding.WRONG_RESTORE.failure(
          "%s gave %s %s".formatted(point, state, difference.get()));
    }
    Directories.delete(target);
    counts.accept(kind + "-exact");
    return Optional.of(state.committedAt());
  }

  /** An interrupt ends the campaign, and says nothing about the archive. */
  private static void requireNotInterrupted(StoreException e) {
    if (e.code() == StoreException.Code.INTERRUPTED) {
      throw e;
    }
  }

  private boolean isAt(RestorePoint point, RestoredState state) {
    if (point.commit().isPresent()) {
      return state.commitNumber() == point.commit().getAsLong();
    }
    return point.time().isPresent()
        ? !state.committedAt().isAfter(point.time().get())
        : state.commitNumber() >= newest().map(Range::lastCommit).orElse(0L);
  }

  private Optional<String> compare(RestorePoint point, RestoredState state) {
    // A time after the archive's end gives its last commit.
    Instant end = newest().map(Range::lastTime).orElse(Instant.MIN);
    Instant until = point.time().filter(time -> !time.isAfter(end)).orElse(state.committedAt());
    Ledger.Moment moment =
        new Ledger.Moment(
            state.commitNumber(), state.committedAt().toEpochMilli(), until.toEpochMilli());
    Path directory = Files.isDirectory(target.resolve("store")) ? target.resolve("store") : target;
    try {
      // A reader does not see the keys that are left below a queue's watermark.
      List<String> faults = Stores.faults(directory);
      if (!faults.isEmpty()) {
        return Optional.of("with " + faults.size() + " fault(s), such as: " + faults.get(0));
      }
    } catch (RuntimeException e) {
      return Optional.of("that cannot be checked: " + e);
    }
    try (MessageStore store = LevelDbMessageStore.openReadOnly(directory, OPTIONS)) {
      return store.status().commitNumber() == state.commitNumber()
          ? ledger.compare(store, moment)
          : Optional.of("with commit " + store.status().commitNumber());
    } catch (Exception e) {
      return Optional.of("that cannot be read: " + e);
    }
  }

  private void checkRefusal(RestorePoint point, StoreException refusal) throws IOException {
    boolean listed = isListed(point);
    long reachable = reachableBefore(point);
    verify(); // the retention may have deleted the point meanwhile
    Matcher reason = REACHABLE.matcher(refusal.getMessage());
    String problem = "";
    if (listed && isListed(point)) {
      problem = "can be restored";
    } else if (!reason.find()) {
      problem = "is refused without the last commit that can be reached";
    } else if (!Directories.children(target).isEmpty()) {
      problem = "is refused, but has left files";
    } else if (point.time().isEmpty()) {
      long named = reason.group(1) == null ? 0 : Long.parseLong(reason.group(1));
      if (named < Math.min(reachable, reachableBefore(point))) {
        problem = "is refused with too old a commit";
      } else if (named > Math.max(reachable, reachableBefore(point))) {
        counts.accept("named-commit-is-damaged-too"); // a restore reads only the files it needs
      }
    }
    if (!problem.isEmpty()) {
      throw Finding.WRONG_RESTORE.failure(
          "%s %s: %s %s".formatted(point, problem, refusal, report));
    }
  }

  private boolean isListed(RestorePoint point) {
    if (point.commit().isPresent()) {
      long commit = point.commit().getAsLong();
      return ranges().stream()
          .anyMatch(range -> range.firstCommit() <= commit && commit <= range.lastCommit());
    }
    if (point.time().isPresent()) {
      Instant time = point.time().get();
      return ranges().stream()
          .anyMatch(range -> !time.isBefore(range.firstTime()) && !time.isAfter(range.lastTime()));
    }
    return promised.isPresent() && !mayLose && !mayBeIncomplete;
  }

  private long reachableBefore(RestorePoint point) {
    return ranges().stream()
        .mapToLong(Range::lastCommit)
        .filter(last -> last < point.commit().orElse(Long.MAX_VALUE))
        .reduce(0, Math::max);
  }

  private List<Range> ranges() {
    return report.timelines().stream().flatMap(line -> line.restorable().stream()).toList();
  }

  private Optional<Range> newest() {
    return ranges().stream().reduce((older, newer) -> newer);
  }

  /** A campaign's own record of what its clients did, and when. */
  public interface Ledger {

    /**
     * What a restored store claims to be.
     *
     * @param commit its last commit
     * @param committedMillis that commit's time. Nothing that began later may have taken effect
     * @param untilMillis everything that was confirmed before this time must have taken effect
     */
    record Moment(long commit, long committedMillis, long untilMillis) {}

    /** Returns how {@code restored} differs from the state at {@code moment}, if it does. */
    Optional<String> compare(MessageStore restored, Moment moment) throws Exception;
  }
}
