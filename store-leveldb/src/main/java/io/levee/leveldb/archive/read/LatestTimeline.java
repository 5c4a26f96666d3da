package io.levee.leveldb.archive.read;

import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.files.Catalog;
import io.levee.leveldb.archive.files.Timeline;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Set;

/** Prefers the timeline that was written last, because a restored store repeats commit numbers. */
public final class LatestTimeline {
  private LatestTimeline() {}

  /** Changes only a commit that names no timeline. */
  public static RestorePoint of(Path archive, RestorePoint point) throws IOException {
    if (point.timeline().isPresent() || point.commit().isEmpty()) {
      return point;
    }
    return Catalog.read(archive, Set.of()).stream()
        .filter(line -> line.firstCommit() <= point.commit().getAsLong())
        .max(Comparator.comparingLong(Timeline::lastTimeMillis))
        .map(line -> point.onTimeline(line.id()))
        .orElse(point);
  }
}
