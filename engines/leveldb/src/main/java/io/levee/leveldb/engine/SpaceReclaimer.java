package io.levee.leveldb.engine;

import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.DiskSpace;
import io.levee.leveldb.engine.log.SegmentFiles;
import io.levee.leveldb.engine.log.SegmentPool;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Frees dead segments and manages spares. Used under {@link Checkpointer#exclusively}. */
final class SpaceReclaimer {

  private final StoreLocation location;
  private final EngineOptions options;
  private final Checkpoint checkpoint;
  private final ReadViews views;
  private final SegmentFiles files;
  private final SegmentPool pool;
  private final DiskSpace space;
  private final DiskUsage usage;
  private final Optional<RetainedSegments> retained;

  SpaceReclaimer(
      StoreLocation location,
      EngineOptions options,
      Checkpoint checkpoint,
      ReadViews views,
      SegmentFiles files,
      SegmentPool pool,
      DiskSpace space,
      DiskUsage usage,
      Optional<RetainedSegments> retained) {
    this.retained = retained;
    this.location = location;
    this.options = options;
    this.checkpoint = checkpoint;
    this.views = views;
    this.files = files;
    this.pool = pool;
    this.space = space;
    this.usage = usage;
  }

  /** Whether the newest segment has enough garbage to seal it early. */
  boolean isNewestSegmentWorthSealing(boolean urgent) {
    Checkpoint.Usage newest = checkpoint.segments().get(checkpoint.position().segment());
    return newest != null
        && (urgent || retained.filter(RetainedSegments::isPilingUp).isEmpty())
        && newest.length() >= Math.max(4 << 10, options.segmentBytes() / 256)
        && newest.liveBytes() < newest.length() / (urgent ? 2 : 4);
  }

  /**
   * Frees the dead segments that no reader or archive needs. On a low disk, none stays as a spare.
   */
  void freeDeadSegments() {
    List<Long> died = views.takeUnreferenced();
    List<Long> dead = retained.map(kept -> kept.exchange(died, isDiskLow())).orElse(died);
    try {
      for (long segment : dead) {
        files.forget(segment);
        pool.free(segment);
      }
    } catch (IOException e) {
      throw location.failure(Code.FAILED, "a dead segment cannot be removed: ", e);
    }
    if (!died.isEmpty() || !dead.isEmpty()) {
      usage.forget();
    }
    if (pool.holdsUnused() && isDiskLow()) {
      releaseUnused(0);
    }
  }

  /** Gives back the preallocated space, except for {@code keptSpares} files. */
  void releaseUnused(int keptSpares) {
    try {
      pool.releaseUnused(keptSpares);
    } catch (IOException e) {
      throw location.failure(Code.FAILED, "unused log space cannot be released: ", e);
    }
  }

  /** A store refuses sends at four times the engine's floor, and a broker a little earlier. */
  boolean isDiskLow() {
    return (space.usableBytes() - 8 * options.segmentBytes()) / 5 < options.floorBytes();
  }
}
