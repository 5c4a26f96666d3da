package io.levee.leveldb.archive.read;

import io.levee.leveldb.archive.files.DamagedFileException;
import io.levee.leveldb.archive.files.Timeline;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** The damage that one reading of an archive has found, and the sentences that report a loss. */
final class Faults {

  private final Map<Path, String> damage = new LinkedHashMap<>();

  /** Returns false if the file was known to be unusable. */
  boolean add(DamagedFileException e) {
    return damage.putIfAbsent(e.unusable(), e.getMessage()) == null;
  }

  Set<Path> unusable() {
    return damage.keySet();
  }

  Collection<String> sentences() {
    return damage.values();
  }

  String of(Path unusable) {
    return damage.get(unusable);
  }

  String of(Timeline timeline, Timeline.Hole hole) {
    String commits =
        hole.first() == hole.last()
            ? "commit " + hole.first()
            : "commits " + hole.first() + " to " + hole.last();
    if (hole.isGap()) {
      return "The archive has a gap: the store could not archive " + commits + ".";
    }
    return hole.cause()
        .map(file -> of(file.path()))
        .orElseGet(() ->
            "%s is missing: no file holds %s.".formatted(timeline.fileOf(hole.first()), commits));
  }

  /** Says what the timeline can restore around {@code commit}, which it cannot. */
  static String reachable(Timeline timeline, long commit) {
    String before =
        timeline.ranges().stream()
            .map(Timeline.Range::last)
            .filter(last -> last.last() < commit)
            .reduce((earlier, later) -> later)
            .map(last ->
                "The last commit that can be reached is %d, of %s."
                    .formatted(last.last(), last.time()))
            .orElse("No earlier commit can be reached.");
    return before
        + timeline.ranges().stream()
            .map(Timeline.Range::first)
            .filter(base -> base.last() >= commit)
            .findFirst()
            .map(base ->
                " A base backup starts at commit %d, of %s.".formatted(base.last(), base.time()))
            .orElse("");
  }
}
