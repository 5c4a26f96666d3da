package io.levee.leveldb.archive.read;

import io.levee.engine.EngineException;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.files.Timeline;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Finds the timeline that a restore point means, and never guesses between two. While several may
 * still be written, no time or commit number says which one is meant.
 */
public final class TimelineChoice {

  private TimelineChoice() {}

  /** Throws {@code DIRECTORY} unless exactly one of {@code all} fits. */
  public static Timeline of(Path archive, List<Timeline> all, RestorePoint point) {
    requireAny(archive, all);
    List<Timeline> live = all.stream().filter(line -> !line.isRetired()).toList();
    List<Timeline> fitting;
    if (point.timeline().isPresent()) {
      fitting = all.stream().filter(line -> line.id().equals(point.timeline().get())).toList();
    } else if (all.size() == 1 || live.size() > 1) {
      fitting = live.isEmpty() ? all : live;
    } else if (point.commit().isPresent()) {
      long commit = point.commit().getAsLong();
      fitting =
          all.stream()
              .filter(line ->
                  line.firstCommit() <= commit
                      && (commit <= line.lastCommit() || !line.isRetired()))
              .toList();
    } else if (!live.isEmpty() && live.getFirst().firstTimeMillis() <= millisOf(point)) {
      fitting = live;
    } else {
      // A quiet original and a staging copy look like an original and its successor.
      fitting = all.stream().filter(line -> line.firstTimeMillis() <= millisOf(point)).toList();
    }
    if (fitting.size() == 1) {
      return fitting.get(0);
    }
    throw refusal(archive, all, fitting);
  }

  /** Refuses a range that begins before {@code chosen}, while another timeline was written. */
  static void requireOnly(Path archive, List<Timeline> all, Timeline chosen, RestorePoint since) {
    long millis = millisOf(since);
    List<Timeline> fitting =
        all.stream()
            .filter(line ->
                line.equals(chosen)
                    || (line.lastTimeMillis() >= millis
                        && line.firstTimeMillis() < chosen.firstTimeMillis()))
            .toList();
    if (fitting.size() > 1 && millis < chosen.firstTimeMillis()) {
      throw refusal(archive, all, fitting);
    }
  }

  /** Names the timelines that were not read, although the point did not exclude them by id. */
  static List<String> warnings(List<Timeline> all, Timeline chosen, RestorePoint point) {
    return all.stream()
        .filter(line -> point.timeline().isEmpty() && !line.equals(chosen))
        .map(line ->
            "Timeline %s, which ends with commit %d at %s, was not read. To read it, use --timeline %1$s."
                .formatted(
                    line.id(), line.lastCommit(), Instant.ofEpochMilli(line.lastTimeMillis())))
        .toList();
  }

  private static EngineException refusal(Path archive, List<Timeline> all, List<Timeline> fitting) {
    return new EngineException(
        EngineException.Code.DIRECTORY,
        fitting.isEmpty()
            ? "No timeline in %s matches. It has %s. Use --timeline ID."
                .formatted(archive, describe(all))
            : "Several timelines in %s match: %s. Name one of them with --timeline ID, or with RestorePoint.onTimeline."
                .formatted(archive, describe(fitting)));
  }

  static void requireAny(Path archive, List<Timeline> all) {
    if (all.isEmpty()) {
      throw new EngineException(
          EngineException.Code.DIRECTORY,
          "There is no Levee archive in %s, or it has no complete file yet. Check the path."
              .formatted(archive));
    }
  }

  /** The point's time, or the end of time. */
  static long millisOf(RestorePoint point) {
    Instant latest = Instant.ofEpochMilli(Long.MAX_VALUE);
    return point
        .time()
        .filter(latest::isAfter)
        .map(time -> time.isBefore(Instant.EPOCH) ? -1 : time.toEpochMilli())
        .orElse(Long.MAX_VALUE);
  }

  private static String describe(List<Timeline> timelines) {
    return timelines.stream()
        .map(line ->
            "%s (%swritten by %s, store %s, commits %d to %d, until %s)"
                .formatted(
                    line.id(),
                    line.isRetired() ? "retired, " : "",
                    line.writer(),
                    line.storeId(),
                    line.firstCommit(),
                    line.lastCommit(),
                    Instant.ofEpochMilli(line.lastTimeMillis())))
        .collect(Collectors.joining(" and "));
  }
}
