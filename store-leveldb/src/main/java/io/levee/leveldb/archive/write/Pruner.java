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
import io.levee.store.PlainText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Deletes the oldest history of one store, by age and by size. It reads a base back before it
 * deletes what that base replaces. It touches only the store's own timeline and retired ones: no
 * time and no name tells a writer that is gone from one that is quiet.
 */
final class Pruner {

  /** No writer needs this long for one file, and one that does only has to start it again. */
  private static final long ABANDONED_MILLIS = 3_600_000;

  /**
   * A base, and what it replaces since the base before it.
   *
   * @param timeMillis the highest time of the base and of all that precedes it
   */
  private record Cut(Timeline timeline, ArchiveFile base, long timeMillis, long bytes) {}

  private final ArchivedStore store;
  private final ArchiveDisk disk;
  private final ArchiveOptions options;
  private final Set<Path> unusable;
  private final Set<String> reported = new HashSet<>();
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
      List<Timeline> all, Timeline own, Optional<ArchiveFile> newest, Optional<Path> unfinished)
      throws IOException {
    long now = store.clock.millis();
    long expired = now - options.retentionMillis();
    List<Timeline> timelines = prunable(all, own);
    deleteLeftovers(timelines, unfinished, now);
    long owed = disk.bytesOwedToStore();
    long overLimit = options.maxBytes() > 0 ? sizeOf(timelines) - options.maxBytes() : 0;
    long excess = Math.max(owed, overLimit);
    List<Cut> cuts = new ArrayList<>();
    for (Timeline timeline : timelines) {
      long through = timeline.equals(own) ? store.progress.archivedCommit() : Long.MAX_VALUE;
      cuts.addAll(cuts(timeline, through, now, excess > 0));
    }
    cuts.sort(Comparator.comparingLong(Cut::timeMillis));
    Map<Timeline, Cut> due = new LinkedHashMap<>();
    for (Cut cut : cuts) {
      if (cut.timeMillis() <= expired || excess > 0) {
        due.put(cut.timeline(), cut);
        excess -= cut.bytes();
      }
    }
    for (Cut cut : due.values()) {
      verify(cut.timeline(), cut.base());
      deleteBefore(cut.timeline(), cut.base().first());
      if (cut.timeMillis() > expired && owed > Math.max(0, overLimit)) {
        log.warn(
            "The archive in {} shares a nearly full disk with the store, so its history before {} was deleted early. Move it to another disk.",
            store.archive,
            cut.base().time());
      }
    }
    // Until this timeline began, the last state of an older one was the store's.
    boolean replaced = newest.isPresent() && (own.firstTimeMillis() <= expired || excess > 0);
    for (Timeline timeline : timelines) {
      if (!timeline.equals(own)
          && replaced
          && timeline.isRetired()
          && timeline.lastTimeMillis() <= expired) {
        verify(own, newest.orElseThrow());
        deleteBefore(timeline, Long.MAX_VALUE);
        for (Path run : timeline.runDirectories()) {
          DurableFiles.deleteTree(run);
        }
      }
    }
    warnOfSize(overLimit > 0 && excess > 0);
  }

  /** Also tells the operator once of each timeline that stays. */
  private List<Timeline> prunable(List<Timeline> all, Timeline own) throws IOException {
    if (own.isRetired() && Files.deleteIfExists(own.retirementFile())) {
      log.warn("Deleted {}, because this store still writes that timeline.", own.retirementFile());
    }
    List<Timeline> prunable = new ArrayList<>(all);
    for (Timeline other : all) {
      if (other.equals(own) || other.isEmpty() || other.isRetired()) {
        continue;
      }
      prunable.remove(other);
      boolean shared = own.sharesPastWith(other);
      if (shared) {
        prunable.remove(own);
      }
      if (reported.add(other.id())) {
        log.warn(
            "The archive in {} also has timeline {}, which {} may still write. Nothing is deleted from {}, and a restore needs --timeline. If that store will never run again, create the empty file {}",
            store.archive,
            other.id(),
            PlainText.of(other.writer()),
            shared ? "it or from this store's, because they share their past" : "it",
            other.retirementFile());
      }
    }
    return prunable;
  }

  /** A time in the future is from a wrong clock, and must not keep everything after it for ever. */
  private static List<Cut> cuts(Timeline timeline, long through, long now, boolean sized)
      throws IOException {
    Deque<Span> spans = new ArrayDeque<>(timeline.spans());
    Deque<ArchiveFile> bases = new ArrayDeque<>(timeline.bases());
    Deque<ArchiveFile> losses = new ArrayDeque<>(timeline.losses());
    boolean replaces = false;
    long highest = 0;
    List<Cut> cuts = new ArrayList<>();
    for (ArchiveFile base :
        timeline.ranges().stream().flatMap(range -> range.bases().stream()).toList()) {
      List<ArchiveFile> replaced = new ArrayList<>();
      long bytes = 0;
      while (!spans.isEmpty() && spans.element().last() <= base.first()) {
        bytes += spans.element().diskBytes();
        replaced.add(spans.remove().newest());
      }
      while (bases.element().first() < base.first()) {
        bytes += sized ? bases.element().diskBytes() + sizeOf(Base.piecesOf(bases.element())) : 0;
        replaced.add(bases.remove());
      }
      while (!losses.isEmpty() && losses.element().last() <= base.first()) {
        bytes += losses.remove().diskBytes();
      }
      for (ArchiveFile file : replaced) {
        highest = file.timeMillis() <= now ? Math.max(highest, file.timeMillis()) : highest;
      }
      replaces =
          replaces
              || !replaced.isEmpty()
              || timeline.losses().stream().anyMatch(loss -> loss.last() <= base.first());
      if (replaces && base.last() <= through) {
        cuts.add(
            new Cut(timeline, base, Math.max(highest, Math.min(base.timeMillis(), now)), bytes));
      }
    }
    return cuts;
  }

  private void verify(Timeline timeline, ArchiveFile base) throws IOException {
    Base.open(base).forEachPiece(piece -> store.requireRunning());
    new CommitReader(timeline, base, unusable)
        .read(base.last(), new CommitReader.Headers(), read -> store.requireRunning());
  }

  /** Bases first, and then oldest first, so that what remains after a crash has no hole. */
  private void deleteBefore(Timeline timeline, long commit) throws IOException {
    for (ArchiveFile loss : timeline.losses()) {
      if (loss.kind() == ArchiveFile.Kind.BASE && loss.last() <= commit) {
        Files.deleteIfExists(loss.path()); // its pieces go as a leftover
        DurableFiles.syncIfPossible(loss.path().getParent());
      }
    }
    for (ArchiveFile base : timeline.bases()) {
      if (base.first() < commit) {
        store.requireRunning();
        Files.deleteIfExists(base.path());
        DurableFiles.syncIfPossible(base.path().getParent());
        DurableFiles.deleteTree(Base.piecesOf(base));
      }
    }
    for (Span span : timeline.spans()) {
      if (span.last() <= commit) {
        for (ArchiveFile file : span.files()) {
          store.requireRunning();
          Files.deleteIfExists(file.path());
        }
        disk.deleteIfEmpty(span.directory());
      }
    }
    for (ArchiveFile loss : timeline.losses()) {
      if (loss.last() <= commit) {
        Files.deleteIfExists(loss.path());
        disk.deleteIfEmpty(loss.path().getParent());
      }
    }
    for (Path run : timeline.runDirectories()) {
      disk.deleteIfEmpty(run);
    }
  }

  /** Another run's files may be in use, so they have to be old. */
  private void deleteLeftovers(List<Timeline> timelines, Optional<Path> unfinished, long now)
      throws IOException {
    Set<Path> used = new HashSet<>(unfinished.stream().toList());
    for (Timeline timeline : timelines) {
      Stream.concat(timeline.bases().stream(), timeline.losses().stream())
          .filter(file -> file.kind() == ArchiveFile.Kind.BASE)
          .forEach(base -> used.add(Base.piecesOf(base)));
      for (Path pieces : timeline.pieceDirectories()) {
        if (!used.contains(pieces)
            && (pieces.getParent().equals(disk.ownRun()) || isOld(pieces, now))) {
          store.requireRunning();
          DurableFiles.deleteTree(pieces);
          disk.deleteIfEmpty(pieces.getParent());
        }
      }
    }
    for (Path file : Layout.list(disk.directory())) {
      String name = file.getFileName().toString();
      if (name.endsWith(Layout.TEMPORARY)
          && !name.startsWith(ArchiveFile.hex(store.stamper.run().id()))
          && isOld(file, now)) {
        Files.deleteIfExists(file);
      }
    }
  }

  private static boolean isOld(Path path, long now) {
    long modified = path.toFile().lastModified();
    return modified > 0 && modified < now - ABANDONED_MILLIS;
  }

  private static long sizeOf(List<Timeline> timelines) throws IOException {
    long total = 0;
    for (Timeline timeline : timelines) {
      total += timeline.spans().stream().mapToLong(Span::diskBytes).sum();
      total +=
          Stream.concat(timeline.bases().stream(), timeline.losses().stream())
              .mapToLong(ArchiveFile::diskBytes)
              .sum();
      total += (long) timeline.runDirectories().size() * ArchiveFile.BLOCK_BYTES;
      for (Path pieces : timeline.pieceDirectories()) {
        total += sizeOf(pieces);
      }
    }
    return total;
  }

  private static long sizeOf(Path pieces) throws IOException {
    return ArchiveFile.BLOCK_BYTES
        + Layout.list(pieces).stream()
            .mapToLong(piece -> ArchiveFile.onDisk(piece.toFile().length()))
            .sum();
  }

  /** Only if the store's size is to blame: otherwise the next base makes room. */
  private void warnOfSize(boolean overLimit) {
    boolean tooSmall =
        overLimit
            && store.engine.approximateSizeBytes(BaseWriter.ALL_KEYS) > options.maxBytes() / 3;
    if (tooSmall && !warned) {
      log.warn(
          "The archive in {} exceeds its limit of {} bytes, but it needs all of them to restore the store. Raise the limit to four times the store's size.",
          store.archive,
          options.maxBytes());
    }
    warned = tooSmall;
  }
}
