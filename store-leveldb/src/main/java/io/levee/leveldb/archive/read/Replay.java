package io.levee.leveldb.archive.read;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.RestoredState;
import io.levee.leveldb.archive.files.ArchiveFile;
import io.levee.leveldb.archive.files.Base;
import io.levee.leveldb.archive.files.Catalog;
import io.levee.leveldb.archive.files.CommitReader;
import io.levee.leveldb.archive.files.DamagedFileException;
import io.levee.leveldb.archive.files.Span;
import io.levee.leveldb.archive.files.Timeline;
import io.levee.leveldb.engine.backup.BackupManifest;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** Rebuilds the state after one commit: a base, and the commits that follow it. */
public final class Replay {

  /** Writes a state somewhere. It must leave nothing behind if it throws. */
  public interface Target {

    /** Calls {@link #forEachChange}, and returns warnings. */
    List<String> write(Replay replay) throws IOException;
  }

  /** Replaces the advice that every other report of damage ends with. */
  private static final String DAMAGE_ADVICE =
      " Take the file from another copy of the archive; 'levee repair' cannot fix it.";

  private final Timeline timeline;
  private final Base base;
  private final long commit;
  private final Faults faults;
  private final ProgressListener progress;
  private long timeMillis;
  private long bytesRead;

  private Replay(
      Timeline timeline, Base base, long commit, Faults faults, ProgressListener progress) {
    this.timeline = timeline;
    this.base = base;
    this.commit = commit;
    this.faults = faults;
    this.progress = progress;
  }

  /**
   * Gives {@code target} the state at {@code point}. After a damaged file it tries again without
   * that file, because an older base or an overlapping file may do.
   */
  public static RestoredState run(
      Path archive, RestorePoint point, ProgressListener progress, Target target)
      throws IOException {
    Faults faults = new Faults();
    while (true) {
      try {
        List<Timeline> all = Catalog.read(archive, faults.unusable());
        Timeline timeline = TimelineChoice.of(archive, all, point);
        long commit = commitOf(timeline, point, faults);
        Base base = Base.open(baseOf(timeline, commit, faults));
        return new Replay(timeline, base, commit, faults, progress).writeTo(target, point, all);
      } catch (DamagedFileException e) {
        note(e, faults);
      }
    }
  }

  /** Throws if another attempt would meet the same damage. */
  static void note(DamagedFileException e, Faults faults) {
    if (!faults.add(e)) {
      throw new EngineException(
          Code.CORRUPT, "The archive is damaged: " + e.getMessage() + DAMAGE_ADVICE, e);
    }
  }

  private RestoredState writeTo(Target target, RestorePoint point, List<Timeline> all)
      throws IOException {
    List<String> warnings = new ArrayList<>(TimelineChoice.warnings(all, timeline, point));
    if (point.time().isPresent()
        && commit == timeline.lastCommit()
        && TimelineChoice.millisOf(point) > timeline.lastTimeMillis()) {
      warnings.add(
          "The timeline ends at %s, before %s. Any later commits are not in this archive."
              .formatted(Instant.ofEpochMilli(timeline.lastTimeMillis()), point.time().get()));
    }
    faults.sentences().forEach(damage -> warnings.add(damage + " The restore did not need it."));
    clockWarning(timeline, commit, point).ifPresent(warnings::add);
    try {
      warnings.addAll(target.write(this));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return new RestoredState(
        timeline.storeId(),
        timeline.id(),
        commit,
        Instant.ofEpochMilli(timeMillis),
        bytesRead,
        warnings);
  }

  /** Present if commits after {@code commit} are not later than the point's time. */
  static Optional<String> clockWarning(Timeline timeline, long commit, RestorePoint point) {
    long millis = TimelineChoice.millisOf(point);
    return point
        .time()
        .filter(time ->
            timeline.spans().stream()
                .anyMatch(span -> span.first() > commit + 1 && span.firstTimeMillis() <= millis))
        .map(time ->
            ("The store's clock was set back: commit %d is later than %s, but some after it are not."
                    + " To include those, restore by commit number.")
                .formatted(commit + 1, time));
  }

  static long commitOf(Timeline timeline, RestorePoint point, Faults faults) throws IOException {
    if (point.commit().isPresent()) {
      return point.commit().getAsLong();
    }
    long millis = TimelineChoice.millisOf(point);
    if (millis == Long.MAX_VALUE) {
      return timeline.lastCommit();
    }
    Timeline.Range passed = null;
    for (Timeline.Range range : timeline.ranges()) {
      if (range.first().timeMillis() > millis) {
        break;
      }
      Optional<ArchiveFile> later = firstLaterFile(timeline, range, millis, faults);
      if (later.isPresent()) {
        return Math.max(range.first().last(), CommitReader.lastCommitAt(later.get(), millis));
      }
      passed = range;
    }
    String what = "the state of " + point.time().orElseThrow();
    if (passed == null) {
      throw refusal(timeline, timeline.firstCommit(), what, faults);
    }
    // The commits that follow the range may be older than the time.
    if (millis != passed.last().timeMillis() && passed.last().last() < timeline.lastCommit()) {
      throw refusal(timeline, passed.last().last() + 1, what, faults);
    }
    return passed.last().last();
  }

  /** Searches in commit order, because a clock can be set back. */
  private static Optional<ArchiveFile> firstLaterFile(
      Timeline timeline, Timeline.Range range, long millis, Faults faults) throws IOException {
    long from = range.first().last();
    for (Span span : timeline.spans()) {
      if (span.last() > from
          && range.contains(span.last())
          && span.newest().timeMillis() > millis) {
        return span.files().stream()
            .filter(file -> file.last() > from && file.timeMillis() > millis)
            .filter(file -> !faults.unusable().contains(file.path()))
            .findFirst()
            .or(() -> Optional.of(span.newest())); // deleted meanwhile, which reading it reports
      }
    }
    return Optional.empty();
  }

  static ArchiveFile baseOf(Timeline timeline, long commit, Faults faults) {
    return timeline.ranges().stream()
        .filter(range -> range.contains(commit))
        .flatMap(range -> range.bases().stream())
        .filter(base -> base.last() <= commit)
        .reduce((earlier, later) -> later)
        .orElseThrow(() -> refusal(timeline, commit, "commit " + commit, faults));
  }

  /** Names every loss between the last commit that can be reached and {@code commit}. */
  static EngineException refusal(Timeline timeline, long commit, String what, Faults faults) {
    long reached =
        timeline.ranges().stream()
            .mapToLong(range -> range.last().last())
            .filter(last -> last < commit)
            .max()
            .orElse(0);
    List<Timeline.Hole> holes =
        timeline.holes().stream()
            .filter(hole -> hole.last() > reached && hole.first() <= commit)
            .toList();
    List<String> reasons = new ArrayList<>(faults.sentences());
    holes.stream().limit(5).forEach(hole -> reasons.add(faults.of(timeline, hole)));
    boolean damaged =
        !faults.unusable().isEmpty() || !holes.stream().allMatch(Timeline.Hole::isGap);
    Optional<String> reason =
        commit > timeline.lastCommit()
            ? Optional.of("The archive ends before it.")
            : Optional.of(reasons.stream().distinct().collect(Collectors.joining(" ")))
                .filter(text -> !text.isEmpty());
    boolean corrupt = damaged && commit <= timeline.lastCommit();
    return new EngineException(
        corrupt ? Code.CORRUPT : Code.DIRECTORY,
        "Cannot restore %s. %s %s%s"
            .formatted(
                what,
                reason.orElse("No complete base backup precedes it."),
                Faults.reachable(timeline, commit),
                corrupt ? DAMAGE_ADVICE : ""));
  }

  /** The last commit of the state. */
  public long commit() {
    return commit;
  }

  /** The manifest of the base. */
  public BackupManifest manifest() {
    return base.manifest();
  }

  /**
   * Reports the changes that turn an empty store into the state. A null value is a delete.
   *
   * @throws UncheckedIOException which the target must pass on
   */
  public void forEachChange(BiConsumer<byte[], byte[]> changes) {
    bytesRead = 0;
    try {
      base.forEachPiece(piece -> {
        piece.forEachEntry(changes);
        bytesRead += piece.id().length();
        progress.progress("Restoring the base backup", bytesRead, base.manifest().bytes());
      });
      long first = base.file().first();
      NetChanges net = new NetChanges(changes, base.file().timeMillis());
      new CommitReader(timeline, base.file(), faults.unusable())
          .read(
              commit,
              net,
              bytes -> {
                bytesRead += bytes;
                progress.progress("Replaying commits", net.commits(), commit - first);
              });
      net.flush();
      timeMillis = net.timeMillis();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
