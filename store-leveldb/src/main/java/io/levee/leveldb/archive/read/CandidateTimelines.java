package io.levee.leveldb.archive.read;

import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.files.Catalog;
import io.levee.leveldb.archive.files.Timeline;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Lists where a commit number may be meant. A restored store repeats numbers, and so do the stores
 * that share an archive.
 */
public final class CandidateTimelines {
  private CandidateTimelines() {}

  /** Returns {@code point} on each timeline that may have it, the one written last first. */
  public static List<RestorePoint> of(Path archive, RestorePoint point) throws IOException {
    if (point.timeline().isPresent()) {
      return List.of(point);
    }
    List<RestorePoint> points =
        Catalog.read(archive, Set.of()).stream()
            .filter(line -> line.firstCommit() <= point.commit().orElse(Long.MAX_VALUE))
            .sorted(Comparator.comparingLong(Timeline::lastTimeMillis).reversed())
            .map(line -> point.onTimeline(line.id()))
            .toList();
    return points.isEmpty() ? List.of(point) : points;
  }
}
