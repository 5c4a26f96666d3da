package io.levee.leveldb.archive.write;

import static io.levee.leveldb.archive.write.ArchivedStore.log;

import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.leveldb.archive.files.ArchiveFile;
import io.levee.leveldb.archive.files.Base;
import io.levee.leveldb.archive.files.CommitReader;
import io.levee.leveldb.archive.files.Layout;
import io.levee.leveldb.archive.files.Span;
import io.levee.leveldb.archive.files.Timeline;
import io.levee.leveldb.engine.directory.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Deletes the oldest history of one store, by age and by size. It reads a base back before it
 * deletes what that base replaces. It never touches another store's files.
 */
final class Pruner {

  /** No writer needs this long for one file, and one that does only has to start it again. */
  private static final long ABANDONED_MILLIS = 3_600_000;

  /**
   * What can be deleted once {@code timeMillis} has left the retention.
   *
   * @param from the base that replaces the timeline's older files; empty for the whole timeline
   */
  private record Cut(Timeline timeline, Optional<ArchiveFile> from, long timeMillis) {}

  private final ArchivedStore store;
  private final ArchiveDisk disk;
  private final ArchiveOptions options;
  private final Set<Path> unusable;
  private long bytes;
  private boolean warned;

  Pruner(ArchivedStore store, ArchiveDisk disk, ArchiveOptions options, Set<Path> unusable) {
    this.store = store;
    this.disk = disk;
    this.options = options;
    this.unusable = unusable;
  }

  /**
   * Deletes what is due.
   *
   * @param newest the base from which the store's newest commit can be restored
   * @param unfinished the pieces of the base that this store is about to complete
   */
  void prune(
      List<Timeline> timelines,
      Timeline own,
      Optional<ArchiveFile> newest,
      Optional<Path> unfinished)
      throws IOException {
    deleteLeftovers(own, unfinished);
    bytes = options.maxBytes() > 0 ? sizeOf(timelines) : 0;
    long expired = store.clock.millis() - options.retentionMillis();
    for (Cut cut : cuts(timelines, own, newest)) {
      if (cut.timeMillis() > expired && bytes <= options.maxBytes()) {
        break;
      }
      if (cut.from().isPresent()) {
        verify(cut.timeline(), cut.from().get());
        deleteBefore(cut.timeline(), cut.from().get().first());
      } else if (cut.timeMillis() <= Math.max(expired, newest.orElseThrow().timeMillis())) {
        verify(own, newest.orElseThrow());
        deleteBefore(cut.timeline(), Long.MAX_VALUE);
        for (Path run : cut.timeline().runDirectories()) {
          DurableFiles.deleteTree(run);
        }
      }
    }
    warnOfSize(newest);
  }

  private static List<Cut> cuts(
      List<Timeline> timelines, Timeline own, Optional<ArchiveFile> newest) {
    List<Cut> cuts = new ArrayList<>();
    for (Timeline timeline : timelines) {
      long oldest =
          Stream.of(
                  timeline.spans().stream().map(span -> span.last() - 1),
                  timeline.bases().stream().map(ArchiveFile::first),
                  timeline.losses().stream().map(loss -> loss.last() - 1))
              .flatMap(commits -> commits)
              .reduce(Long.MAX_VALUE, Math::min);
      timeline.ranges().stream()
          .flatMap(range -> range.bases().stream())
          .filter(base -> base.first() > oldest)
          .forEach(base -> cuts.add(new Cut(timeline, Optional.of(base), base.timeMillis())));
      // An empty timeline is another writer's first base.
      if (!timeline.equals(own) && !timeline.isEmpty() && newest.isPresent()) {
        cuts.add(new Cut(timeline, Optional.empty(), timeline.lastTimeMillis()));
      }
    }
    cuts.sort(Comparator.comparingLong(Cut::timeMillis));
    return cuts;
  }

  private void verify(Timeline timeline, ArchiveFile base) throws IOException {
    Base.open(base).forEachPiece(piece -> store.requireRunning());
    new CommitReader(timeline, base, unusable)
        .read(base.last(), new CommitReader.Headers(), read -> store.requireRunning());
  }

  /** Bases first, and then oldest first, so that what remains after a crash has no hole. */
  private void deleteBefore(Timeline timeline, long commit) throws IOException {
    for (ArchiveFile base : timeline.bases()) {
      if (base.first() < commit) {
        Files.deleteIfExists(base.path());
        DurableFiles.syncIfPossible(base.path().getParent());
        bytes -= sizeOf(Base.piecesOf(base));
        DurableFiles.deleteTree(Base.piecesOf(base));
      }
    }
    for (Span span : timeline.spans()) {
      if (span.last() <= commit) {
        for (ArchiveFile file : span.files()) {
          store.requireRunning();
          bytes -= Files.deleteIfExists(file.path()) ? file.bytes() : 0;
        }
        disk.deleteIfEmpty(span.directory());
      }
    }
    for (ArchiveFile loss : timeline.losses()) {
      if (loss.last() <= commit) {
        Files.deleteIfExists(loss.path()); // the pieces of a damaged base go as a leftover
        disk.deleteIfEmpty(loss.path().getParent());
      }
    }
    for (Path run : timeline.runDirectories()) {
      disk.deleteIfEmpty(run);
    }
  }

  private void deleteLeftovers(Timeline own, Optional<Path> unfinished) throws IOException {
    Set<Path> used = new HashSet<>(unfinished.stream().toList());
    Stream.concat(own.bases().stream(), own.losses().stream())
        .filter(file -> file.kind() == ArchiveFile.Kind.BASE)
        .forEach(base -> used.add(Base.piecesOf(base)));
    // A later run is this store's successor, which may be writing a base.
    List<Path> runs = own.runDirectories();
    List<Path> ended = runs.subList(0, runs.indexOf(disk.ownRun()) + 1);
    for (Path pieces : own.pieceDirectories()) {
      if (!used.contains(pieces) && ended.contains(pieces.getParent())) {
        store.requireRunning();
        DurableFiles.deleteTree(pieces);
      }
    }
    for (Path file : Layout.list(disk.directory())) {
      long modified = file.toFile().lastModified();
      if (file.getFileName().toString().endsWith(Layout.TEMPORARY)
          && modified > 0
          && !file.getFileName().toString().startsWith(ArchiveFile.hex(store.stamper.run().id()))
          && modified < store.clock.millis() - ABANDONED_MILLIS) {
        Files.deleteIfExists(file);
      }
    }
  }

  private static long sizeOf(List<Timeline> timelines) throws IOException {
    long total = 0;
    for (Timeline timeline : timelines) {
      total += timeline.spans().stream().mapToLong(Span::bytes).sum();
      for (Path pieces : timeline.pieceDirectories()) {
        total += sizeOf(pieces);
      }
    }
    return total;
  }

  private static long sizeOf(Path pieces) throws IOException {
    return Layout.list(pieces).stream().mapToLong(piece -> piece.toFile().length()).sum();
  }

  /** Only if the base is to blame: otherwise the next base makes room. */
  private void warnOfSize(Optional<ArchiveFile> newest) {
    boolean tooSmall =
        bytes > options.maxBytes()
            && newest.isPresent()
            && store.engine.approximateSizeBytes(BaseWriter.ALL_KEYS) > options.maxBytes() / 3;
    if (tooSmall && !warned) {
      log.warn(
          "The archive in {} has {} bytes and its limit is {}, but it needs all of them to restore the store. Raise the limit to four times the store's size.",
          store.archive,
          bytes,
          options.maxBytes());
    }
    warned = tooSmall;
  }
}
