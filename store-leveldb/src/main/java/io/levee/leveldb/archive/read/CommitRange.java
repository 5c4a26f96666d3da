package io.levee.leveldb.archive.read;

import io.levee.engine.EngineException;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.files.ArchiveFile;
import io.levee.leveldb.archive.files.Base;
import io.levee.leveldb.archive.files.Catalog;
import io.levee.leveldb.archive.files.CommitFile;
import io.levee.leveldb.archive.files.CommitReader;
import io.levee.leveldb.archive.files.DamagedFileException;
import io.levee.leveldb.archive.files.Timeline;
import io.levee.leveldb.damage.LeftOut;
import io.levee.leveldb.key.TimelineRecord.Commit;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Consecutive commits of one timeline, and the state before them. It never spans a hole. */
public final class CommitRange {

  /** Consumes a range. It must leave nothing behind if it throws, because it may be run again. */
  public interface Target<T> {

    /** Calls {@link #forEachEarlierChange} and then {@link #forEachCommit}. */
    T write(CommitRange range) throws IOException;
  }

  private final Timeline timeline;
  private final long before;
  private final long last;
  private final boolean startsAtBase;
  private final Base base;
  private final CommitReader commits;
  private final ProgressListener progress;
  private final List<String> warnings = new ArrayList<>();
  private long lastTimeMillis;

  private CommitRange(
      Timeline timeline,
      Optional<RestorePoint> since,
      RestorePoint until,
      Faults faults,
      ProgressListener progress)
      throws IOException {
    this.timeline = timeline;
    this.progress = progress;
    last = Replay.commitOf(timeline, until, faults);
    ArchiveFile oldest = oldestBase(timeline, last, faults);
    int order = since.map(point -> compare(point, oldest)).orElse(-1);
    if (order < 0 && hasLossBefore(timeline, oldest)) {
      throw Replay.refusal(timeline, oldest.last(), "the whole range", faults);
    }
    startsAtBase = order <= 0;
    before =
        startsAtBase
            ? oldest.last()
            : Replay.commitOf(timeline, justBefore(since.orElseThrow()), faults);
    if (before > last) {
      throw new EngineException(
          EngineException.Code.DIRECTORY,
          "The range ends at commit %d, but would begin with commit %d. Choose an earlier start."
              .formatted(last, before + 1));
    }
    base = Base.open(Replay.baseOf(timeline, before, faults));
    commits = new CommitReader(timeline, base.file(), faults.unusable());
    faults.sentences().forEach(damage -> warnings.add(damage + " This range did not need it."));
    Replay.clockWarning(timeline, last, until).ifPresent(warnings::add);
    if (startsAtBase && since.isPresent()) {
      warnings.add(
          ("The range begins with the base backup of commit %d, of %s. It includes messages that"
                  + " were first sent within the range and still stored then, but none that had left earlier.")
              .formatted(before, oldest.time()));
    }
  }

  /**
   * Gives {@code target} the commits from {@code since} to {@code until}, both inclusive. After a
   * damaged file it tries again without that file, as a restore does.
   *
   * @param since empty for the timeline's oldest base
   * @param until also chooses the timeline
   */
  public static <T> T read(
      Path archive,
      Optional<RestorePoint> since,
      RestorePoint until,
      ProgressListener progress,
      Target<T> target)
      throws IOException {
    Faults faults = new Faults();
    while (true) {
      try {
        List<Timeline> all = Catalog.read(archive, faults.unusable());
        Timeline timeline = TimelineChoice.of(archive, all, until);
        if (until.timeline().isEmpty()) {
          since.ifPresent(start -> TimelineChoice.requireOnly(archive, all, timeline, start));
        }
        CommitRange range = new CommitRange(timeline, since, until, faults, progress);
        if (range.startsAtBase) {
          range.warnings.addAll(TimelineChoice.warnings(all, timeline, until));
        }
        try {
          return target.write(range);
        } catch (UncheckedIOException e) {
          throw e.getCause();
        }
      } catch (DamagedFileException e) {
        Replay.note(e, faults);
      }
    }
  }

  /** The oldest base from which {@code commit} can be reached. */
  private static ArchiveFile oldestBase(Timeline timeline, long commit, Faults faults) {
    return timeline.ranges().stream()
        .filter(range -> range.contains(commit))
        .findFirst()
        .orElseThrow(() -> Replay.refusal(timeline, commit, "commit " + commit, faults))
        .first();
  }

  private static int compare(RestorePoint point, ArchiveFile base) {
    return point.commit().isPresent()
        ? Long.compare(point.commit().getAsLong(), base.last())
        : Long.compare(TimelineChoice.millisOf(point), base.timeMillis());
  }

  private static boolean hasLossBefore(Timeline timeline, ArchiveFile base) {
    return timeline.holes().stream().anyMatch(hole -> hole.first() <= base.last())
        || timeline.losses().stream()
            .anyMatch(loss -> loss.kind() == ArchiveFile.Kind.BASE && loss.last() < base.last());
  }

  private static RestorePoint justBefore(RestorePoint point) {
    return point.commit().isPresent()
        ? RestorePoint.ofCommit(point.commit().getAsLong() - 1)
        : RestorePoint.at(point.time().orElseThrow().minusMillis(1));
  }

  /**
   * Reports the changes that turn an empty store into the state before the range. A null value is a
   * delete.
   *
   * @throws UncheckedIOException which the target must pass on
   */
  public void forEachEarlierChange(BiConsumer<byte[], byte[]> changes) {
    long[] bytes = {0};
    NetChanges net = new NetChanges(changes, base.file().timeMillis());
    long total = before - base.file().first();
    try {
      base.forEachPiece(piece -> {
        piece.forEachEntry((key, value) ->
            LeftOut.warning(key, value)
                .ifPresentOrElse(warnings::add, () -> changes.accept(key, value)));
        bytes[0] += piece.id().length();
        progress.progress("Reading the base backup", bytes[0], base.manifest().bytes());
      });
      commits.read(
          before,
          net,
          read -> progress.progress("Replaying earlier commits", net.commits(), total));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    net.flush();
    lastTimeMillis = net.timeMillis();
  }

  /** Reports the range's commits. Throws like {@link #forEachEarlierChange}. */
  public void forEachCommit(Consumer<Commit> begin, BiConsumer<byte[], byte[]> changes) {
    long[] done = {0};
    CommitFile.Visitor visitor =
        new CommitFile.Visitor() {
          @Override
          public boolean begin(Commit commit) {
            done[0]++;
            lastTimeMillis = commit.timeMillis();
            begin.accept(commit);
            return true;
          }

          @Override
          public void put(byte[] key, byte[] value) {
            changes.accept(key, value);
          }

          @Override
          public void delete(byte[] key) {
            changes.accept(key, null);
          }
        };
    try {
      commits.read(
          last, visitor, read -> progress.progress("Reading commits", done[0], last - before));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public String timeline() {
    return timeline.id();
  }

  /** Whether the range reaches back to a base, and so to the messages that this base holds. */
  public boolean startsAtBase() {
    return startsAtBase;
  }

  /** The base's commit if the range {@link #startsAtBase}. */
  public long firstCommit() {
    return startsAtBase ? before : before + 1;
  }

  public long lastCommit() {
    return last;
  }

  /** Known once the commits have been read. */
  public Instant lastTime() {
    return Instant.ofEpochMilli(lastTimeMillis);
  }

  /** Whether the archived store is a broker's. */
  public boolean isBrokers() {
    return base.manifest().broker().isPresent();
  }

  public List<String> warnings() {
    return List.copyOf(warnings);
  }
}
