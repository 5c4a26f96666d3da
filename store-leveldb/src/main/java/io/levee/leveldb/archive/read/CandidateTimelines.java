package io.levee.leveldb.archive.read;

import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.files.Catalog;
import io.levee.leveldb.archive.files.Timeline;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Lists where a commit number may be meant. A restored store repeats numbers, and so do the stores
 * that share an archive.
 */
public final class CandidateTimelines {
  private CandidateTimelines() {}

  /**
   * Returns {@code point} on one timeline of each store, the one written last first. A timeline
   * that was abandoned for a restore to an earlier commit is left out.
   */
  public static List<RestorePoint> of(Path archive, RestorePoint point) throws IOException {
    if (point.timeline().isPresent()) {
      return List.of(point);
    }
    Set<UUID> stores = new HashSet<>();
    List<RestorePoint> points =
        Catalog.read(archive, Set.of()).stream()
            .filter(line -> line.firstCommit() <= point.commit().orElse(Long.MAX_VALUE))
            .sorted(Comparator.comparingLong(Timeline::lastTimeMillis).reversed())
            .filter(line -> stores.add(line.storeId()))
            .map(line -> point.onTimeline(line.id()))
            .toList();
    return points.isEmpty() ? List.of(point) : points;
  }
}
