package io.levee.leveldb.archive.files;

import io.levee.leveldb.key.TimelineRecord.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/** One history of a store, as far as the names of its files tell. Immutable. */
public final class Timeline {

  /**
   * Consecutive commits that can each be restored.
   *
   * @param bases those from which {@code last} can be reached, oldest first
   * @param last the base or commit file that ends with the last commit
   */
  public record Range(List<ArchiveFile> bases, ArchiveFile last) {

    /** The base that ends with the first commit. */
    public ArchiveFile first() {
      return bases.get(0);
    }

    public boolean contains(long commit) {
      return first().last() <= commit && commit <= last.last();
    }
  }

  /**
   * Commits that no usable file holds.
   *
   * @param cause a gap or a damaged commit file; empty if a file is missing
   */
  public record Hole(long first, long last, Optional<ArchiveFile> cause) {

    public boolean isGap() {
      return cause.filter(file -> file.kind() == ArchiveFile.Kind.GAP).isPresent();
    }
  }

  private final Path store;
  private final String id;
  private final List<RunFiles> runs;
  private final List<Span> spans;
  private final List<ArchiveFile> losses;
  private final List<Range> ranges;
  private final boolean retired;

  Timeline(Path store, String id, List<RunFiles> runs) {
    this.store = store;
    this.id = id;
    this.runs = List.copyOf(runs);
    spans = all(run -> run.spans).sorted(Comparator.comparingLong(Span::first)).toList();
    losses =
        Stream.concat(all(run -> run.gaps), all(run -> run.damaged))
            .sorted(ArchiveFile.ORDER)
            .toList();
    ranges = findRanges();
    retired = !isEmpty() && Files.exists(retirementFile());
  }

  private <T> Stream<T> all(Function<RunFiles, List<T>> part) {
    return runs.stream().flatMap(run -> part.apply(run).stream());
  }

  public String id() {
    return id;
  }

  public UUID storeId() {
    return UUID.fromString(store.getFileName().toString());
  }

  public boolean contains(Run run) {
    return runs.stream().anyMatch(files -> files.run.equals(run));
  }

  private RunFiles lastWrittenRun() {
    return runs.reversed().stream().filter(run -> !run.isEmpty()).findFirst().orElseThrow();
  }

  /** Names the store that wrote it last, for an operator. It must not be empty. */
  public String writer() {
    return lastWrittenRun().writer().orElse("an unknown writer");
  }

  /**
   * The file with which an operator states that the writer is gone for good. It names the last
   * commit, so a further commit voids it, also in a copy of the archive.
   */
  public Path retirementFile() {
    RunFiles last = lastWrittenRun();
    return last.directory.resolve(ArchiveFile.number(last.lastCommit) + ".retired");
  }

  public boolean isRetired() {
    return retired;
  }

  /**
   * Whether {@code other} continues the same run as this one does, as a disk image of the store
   * would. Nothing then tells whose the earlier runs are.
   */
  public boolean sharesPastWith(Timeline other) {
    return runs.stream().skip(1).anyMatch(files -> other.isRivalOf(files.run));
  }

  /** Whether it has forked off where {@code run} begins. */
  public boolean isRivalOf(Run run) {
    Run first = runs.get(0).run;
    return !contains(run)
        && first.timeline() == run.timeline()
        && first.firstCommit() == run.firstCommit();
  }

  /** Whether it has no complete file, and so neither commits nor times. */
  public boolean isEmpty() {
    return runs.stream().allMatch(RunFiles::isEmpty);
  }

  /** The oldest commit that any file mentions. */
  public long firstCommit() {
    return Stream.concat(
            spans.stream().map(Span::first),
            Stream.of(all(run -> run.bases), all(run -> run.gaps), all(run -> run.damaged))
                .flatMap(files -> files.map(ArchiveFile::first)))
        .reduce(lastCommit(), Math::min);
  }

  /** The newest commit that is known to have been made. */
  public long lastCommit() {
    return runs.getLast().lastCommit;
  }

  public long firstTimeMillis() {
    return runs.stream().mapToLong(run -> run.firstTimeMillis).min().orElseThrow();
  }

  public long lastTimeMillis() {
    return runs.stream()
        .filter(run -> !run.isEmpty())
        .reduce((earlier, later) -> later)
        .map(run -> run.lastTimeMillis)
        .orElse(Long.MIN_VALUE);
  }

  /** Ordered by first commit. */
  public List<Span> spans() {
    return spans;
  }

  /** The manifests that are not known to be damaged, oldest first. */
  public List<ArchiveFile> bases() {
    return all(run -> run.bases).sorted(ArchiveFile.ORDER).toList();
  }

  /** The gaps and the files that are known to be damaged, in commit order. */
  public List<ArchiveFile> losses() {
    return losses;
  }

  public List<Path> runDirectories() {
    return runs.stream().map(run -> run.directory).toList();
  }

  /** Those of unfinished bases too. */
  public List<Path> pieceDirectories() {
    return all(run -> run.pieceDirectories).toList();
  }

  /** What can be restored, oldest first. */
  public List<Range> ranges() {
    return ranges;
  }

  private List<Range> findRanges() {
    List<Range> found = new ArrayList<>();
    for (ArchiveFile base : bases()) {
      Range newest = found.isEmpty() ? null : found.getLast();
      if (newest != null && base.last() <= newest.last().last()) {
        newest.bases().add(base);
      } else {
        reach(base).ifPresent(last -> found.add(new Range(new ArrayList<>(List.of(base)), last)));
      }
    }
    return List.copyOf(found);
  }

  private Optional<ArchiveFile> reach(ArchiveFile base) {
    long commit = base.first();
    ArchiveFile last = base;
    for (Span span : spans) {
      if (span.first() <= commit + 1 && span.last() > commit) {
        commit = span.last();
        last = span.newest();
      }
    }
    return commit >= base.last() ? Optional.of(last) : Optional.empty();
  }

  /** The holes after the oldest base began, in commit order. */
  public List<Hole> holes() {
    List<Hole> holes = new ArrayList<>();
    long covered = bases().stream().findFirst().map(ArchiveFile::first).orElse(firstCommit() - 1);
    for (Span span : spans) {
      explain(covered + 1, span.first() - 1, holes);
      covered = Math.max(covered, span.last());
    }
    explain(covered + 1, lastCommit(), holes);
    return holes;
  }

  private void explain(long first, long last, List<Hole> holes) {
    long next = first;
    for (ArchiveFile loss : losses) {
      long from = Math.max(next, loss.first());
      long to = Math.min(last, loss.last());
      if (loss.kind() != ArchiveFile.Kind.BASE && from <= to) {
        if (next < from) {
          holes.add(new Hole(next, from - 1, Optional.empty()));
        }
        holes.add(new Hole(from, to, Optional.of(loss)));
        next = to + 1;
      }
    }
    if (next <= last) {
      holes.add(new Hole(next, last, Optional.empty()));
    }
  }

  /** A pattern for the file that would begin with {@code commit}. */
  public String fileOf(long commit) {
    return String.join(
        store.getFileSystem().getSeparator(),
        store.toString(),
        ArchiveFile.hex(runs.get(0).run.timeline()) + "-*",
        "*",
        ArchiveFile.number(commit) + "-*.commits");
  }
}
