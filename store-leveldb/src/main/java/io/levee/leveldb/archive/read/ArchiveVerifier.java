package io.levee.leveldb.archive.read;

import io.levee.leveldb.archive.ArchiveReport;
import io.levee.leveldb.archive.files.ArchiveFile;
import io.levee.leveldb.archive.files.Base;
import io.levee.leveldb.archive.files.Catalog;
import io.levee.leveldb.archive.files.CommitFile;
import io.levee.leveldb.archive.files.CommitReader;
import io.levee.leveldb.archive.files.DamagedFileException;
import io.levee.leveldb.archive.files.Span;
import io.levee.leveldb.archive.files.Timeline;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads every file of an archive, and reports what can be restored without the damaged ones. */
public final class ArchiveVerifier {

  private final Faults faults = new Faults();
  private final ProgressListener progress;
  private long totalBytes;
  private long bytesRead;

  private ArchiveVerifier(ProgressListener progress) {
    this.progress = progress;
  }

  /** A store may write the archive meanwhile. Its new files are listed, but not read. */
  public static ArchiveReport run(Path archive, ProgressListener progress) throws IOException {
    ArchiveVerifier verification = new ArchiveVerifier(progress);
    List<Timeline> listed = Catalog.read(archive, verification.faults.unusable());
    TimelineChoice.requireAny(archive, listed);
    verification.verify(listed);
    return verification.report(Catalog.read(archive, verification.faults.unusable()));
  }

  private interface Check {
    void run() throws IOException;
  }

  private boolean passes(Check check) throws IOException {
    try {
      check.run();
      return true;
    } catch (DamagedFileException e) {
      faults.add(e);
      return false;
    }
  }

  private void verify(List<Timeline> timelines) throws IOException {
    List<Base> bases = new ArrayList<>();
    for (Timeline timeline : timelines) {
      for (ArchiveFile manifest : timeline.bases()) {
        passes(() -> bases.add(Base.open(manifest)));
      }
      totalBytes += timeline.spans().stream().mapToLong(Span::bytes).sum();
    }
    totalBytes += bases.stream().mapToLong(base -> base.manifest().bytes()).sum();
    for (Base base : bases) {
      passes(() -> base.forEachPiece(piece -> count(piece.id().length())));
    }
    for (Timeline timeline : timelines) {
      verifyCommits(timeline);
    }
  }

  /** Replays each range as a restore would. The other files have only their checksums. */
  private void verifyCommits(Timeline timeline) throws IOException {
    List<Timeline.Range> replayed = new ArrayList<>();
    for (Timeline.Range range : timeline.ranges()) {
      CommitReader commits = new CommitReader(timeline, range.first(), faults.unusable());
      if (passes(
          () -> commits.read(range.last().last(), new CommitReader.Headers(), this::count))) {
        replayed.add(range);
      }
    }
    long covered = 0;
    for (Span span : timeline.spans()) {
      boolean wasReplayed =
          replayed.stream()
              .anyMatch(
                  range -> span.last() > range.first().first() && range.contains(span.last()));
      for (ArchiveFile file : span.files()) {
        if (!wasReplayed || file.last() <= covered) { // a replay skips repeated commits
          passes(() -> CommitFile.verify(file));
          count(file.bytes());
        }
        covered = Math.max(covered, file.last());
      }
    }
  }

  private void count(long bytes) {
    bytesRead = Math.min(totalBytes, bytesRead + bytes);
    progress.progress("Verifying", bytesRead, totalBytes);
  }

  /** From a new listing, so that files which retention has deleted meanwhile are no fault. */
  private ArchiveReport report(List<Timeline> timelines) {
    List<ArchiveReport.Timeline> reported = new ArrayList<>();
    List<String> sentences = new ArrayList<>();
    for (Timeline timeline : timelines) {
      List<ArchiveReport.Range> ranges =
          timeline.ranges().stream()
              .map(range ->
                  new ArchiveReport.Range(
                      range.first().last(),
                      range.first().time(),
                      range.last().last(),
                      range.last().time()))
              .toList();
      List<ArchiveReport.Gap> gaps =
          timeline.holes().stream()
              .filter(Timeline.Hole::isGap)
              .map(hole -> new ArchiveReport.Gap(hole.first(), hole.last()))
              .toList();
      reported.add(
          new ArchiveReport.Timeline(
              timeline.id(),
              timeline.storeId(),
              ranges,
              gaps,
              timeline.writer(),
              timeline.isRetired(),
              timeline.retirementFile()));
      sentences.addAll(faultsOf(timeline));
    }
    return new ArchiveReport(reported, totalBytes, sentences);
  }

  private List<String> faultsOf(Timeline timeline) {
    List<String> sentences = new ArrayList<>();
    for (ArchiveFile loss : timeline.losses()) {
      if (loss.kind() != ArchiveFile.Kind.GAP) {
        sentences.add(faults.of(loss.path()) + consequence(timeline, loss.last()));
      }
    }
    for (Timeline.Hole hole : timeline.holes()) {
      if (hole.cause().isEmpty()) {
        sentences.add(faults.of(timeline, hole) + " " + Faults.reachable(timeline, hole.first()));
      }
    }
    String end = consequence(timeline, timeline.lastCommit());
    if (sentences.isEmpty() && !end.isEmpty()) {
      sentences.add(
          "No complete base backup precedes commit %d of timeline %s.%s"
              .formatted(timeline.lastCommit(), timeline.id(), end));
    }
    return sentences;
  }

  private static String consequence(Timeline timeline, long commit) {
    return timeline.ranges().stream().anyMatch(range -> range.contains(commit))
        ? ""
        : " " + Faults.reachable(timeline, commit);
  }
}
