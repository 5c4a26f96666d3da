package io.levee.leveldb.archive.files;

import io.levee.leveldb.key.TimelineRecord.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Lists an archive and joins its runs into timelines. Writers share no lock: each run has its own
 * directory, and a run that does not continue where another one ended starts its own timeline.
 */
public final class Catalog {

  /**
   * Of the runs that begin with the same commit, one without commits precedes its successor. Of two
   * rivals, the one that went longer without a base continues the timeline, because it needs it.
   */
  private static final Comparator<RunFiles> ORDER =
      Comparator.<RunFiles>comparingLong(files -> files.run.firstCommit())
          .thenComparing(files -> files.lastCommit >= files.run.firstCommit())
          .thenComparing(
              files -> files.baseStarts.isEmpty() ? Long.MAX_VALUE : files.baseStarts.first(),
              Comparator.reverseOrder())
          .thenComparingLong(files -> files.firstTimeMillis);

  private Catalog() {}

  /**
   * Returns the timelines of all stores, ordered by the time of their last commit.
   *
   * @param unusable files that are known to be damaged
   */
  public static List<Timeline> read(Path archive, Set<Path> unusable) throws IOException {
    List<Timeline> timelines = new ArrayList<>();
    for (Path store : Layout.stores(archive)) {
      timelines.addAll(join(store, runsOf(store, unusable)));
    }
    timelines.removeIf(Timeline::isEmpty);
    timelines.sort(Comparator.comparingLong(Timeline::lastTimeMillis));
    return timelines;
  }

  /**
   * Returns one store's timelines quickly. They have their ids, writers and last commits, but not
   * all their files.
   */
  public static List<Timeline> outline(Path store) throws IOException {
    return join(store, listRuns(store, Set.of(), 1)).stream()
        .filter(line -> !line.isEmpty())
        .toList();
  }

  /** Returns one store's timelines. One of them has {@code own}, even if that has no file yet. */
  public static List<Timeline> readStore(Path store, Run own, Set<Path> unusable)
      throws IOException {
    List<RunFiles> runs = runsOf(store, unusable);
    if (runs.stream().noneMatch(files -> files.run.equals(own))) {
      runs.add(new RunFiles(own, Layout.ofRun(store, own), unusable));
    }
    return join(store, runs);
  }

  /**
   * Retention deletes a base before its commits. If one has gone during the listing, some of those
   * may be left out, and would look like missing files.
   */
  private static List<RunFiles> runsOf(Path store, Set<Path> unusable) throws IOException {
    List<RunFiles> runs = listRuns(store, unusable, Integer.MAX_VALUE);
    while (runs.stream()
        .flatMap(run -> run.bases.stream())
        .anyMatch(base -> Files.notExists(base.path()))) {
      runs = listRuns(store, unusable, Integer.MAX_VALUE);
    }
    return runs;
  }

  private static List<RunFiles> listRuns(Path store, Set<Path> unusable, int maxHours)
      throws IOException {
    List<RunFiles> runs = new ArrayList<>();
    for (Path directory : Layout.list(store)) {
      Optional<Run> run = Layout.parseRun(directory);
      if (run.isPresent()) {
        runs.add(new RunFiles(run.get(), directory, unusable, maxHours));
      }
    }
    return runs;
  }

  private static List<Timeline> join(Path store, List<RunFiles> runs) {
    runs.sort(ORDER);
    List<List<RunFiles>> lines = new ArrayList<>();
    for (RunFiles next : runs) {
      lines.stream()
          .filter(line -> continues(last(line), next.run))
          .max(Comparator.comparingLong(line -> last(line).lastCommit))
          .ifPresentOrElse(line -> line.add(next), () -> lines.add(new ArrayList<>(List.of(next))));
    }
    List<Timeline> timelines = new ArrayList<>();
    for (List<RunFiles> line : lines) {
      Run first = line.get(0).run;
      // After a fork the common id names neither history, so that it never names the wrong one.
      boolean forked =
          lines.stream().filter(each -> each.get(0).run.timeline() == first.timeline()).count() > 1;
      timelines.add(
          new Timeline(store, ArchiveFile.hex(forked ? first.id() : first.timeline()), line));
    }
    return timelines;
  }

  /** Nothing is replayed across a hole, so no link has to match there. */
  private static boolean continues(RunFiles previous, Run next) {
    long before = next.firstCommit() - 1;
    return previous.run.timeline() == next.timeline()
        && (previous.lastCommit < before
            || (previous.lastCommit == before && previous.lastLink == next.previousLink()));
  }

  private static RunFiles last(List<RunFiles> line) {
    return line.getLast();
  }
}
