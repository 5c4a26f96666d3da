package io.levee.leveldb.archive.read;

import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.files.Catalog;
import io.levee.leveldb.archive.files.Timeline;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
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
   * that was abandoned for a restore to an earlier commit is left out. If one that is left out may
   * still be written, the list begins with {@code point} itself, whose refusal names them all.
   */
  public static List<RestorePoint> of(Path archive, RestorePoint point) throws IOException {
    if (point.timeline().isPresent()) {
      return List.of(point);
    }
    List<Timeline> timelines =
        Catalog.read(archive, Set.of()).stream()
            .filter(line -> line.firstCommit() <= point.commit().orElse(Long.MAX_VALUE))
            .sorted(
                Comparator.comparing(Timeline::isRetired)
                    .thenComparing(Timeline::lastTimeMillis, Comparator.reverseOrder()))
            .toList();
    Set<UUID> stores = new HashSet<>();
    List<RestorePoint> points = new ArrayList<>();
    for (Timeline line : timelines) {
      if (stores.add(line.storeId())) {
        points.add(point.onTimeline(line.id()));
      } else if (!line.isRetired() && !points.contains(point)) {
        points.addFirst(point);
      }
    }
    return points.isEmpty() ? List.of(point) : points;
  }
}
