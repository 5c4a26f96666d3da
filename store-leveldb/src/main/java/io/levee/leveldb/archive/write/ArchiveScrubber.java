package io.levee.leveldb.archive.write;

import io.levee.leveldb.archive.files.ArchiveFile;
import io.levee.leveldb.archive.files.Base;
import io.levee.leveldb.archive.files.Catalog;
import io.levee.leveldb.archive.files.CommitFile;
import io.levee.leveldb.archive.files.DamagedFileException;
import io.levee.leveldb.archive.files.Span;
import io.levee.leveldb.archive.files.Timeline;
import io.levee.leveldb.engine.log.ArchiveScrub;
import io.levee.store.ScrubFinding;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Verifies the checksums of one store's files in the archive. Damaged files stay where they are.
 */
final class ArchiveScrubber implements ArchiveScrub {

  private static final String ADVICE =
      "The store is intact, and writes a new base backup. Check the archive's disk;"
          + " 'levee backup --verify' lists what can be restored.";

  /** A base, or a span with its newest file. An interrupted pass repeats one of these. */
  private record Part(ArchiveFile newest, Optional<Span> span) {
    List<ArchiveFile> files() throws IOException {
      return span.isPresent() ? span.get().files() : List.of(newest);
    }
  }

  /** The files that this opening knows to be damaged. */
  final Set<Path> unusable = ConcurrentHashMap.newKeySet();

  private final ArchivedStore store;
  private final ArchiveDisk disk;
  private final Optional<Host> host;

  /** One new base replaces every file that a pass has listed. */
  private boolean baseRequired;

  ArchiveScrubber(ArchivedStore store, ArchiveDisk disk) {
    this.store = store;
    this.disk = disk;
    host = store.engine.service(Host.class);
  }

  void start() {
    host.ifPresent(scrubber -> scrubber.attach(this));
  }

  void stop() {
    host.ifPresent(scrubber -> scrubber.detach(this));
  }

  @Override
  public void requirePresent() throws IOException {
    disk.presence.require();
  }

  @Override
  public void verify(long lastCommit, Observer observer) throws IOException {
    baseRequired = false;
    AccessDeniedException denied = null;
    List<Part> parts = list();
    for (int i = 0; i < parts.size(); i++) {
      Part part = parts.get(i);
      if (part.newest().last() <= lastCommit) {
        observer.reached(part.newest().last(), (double) i / parts.size());
        for (ArchiveFile file : part.files()) {
          try {
            verify(file, observer);
          } catch (AccessDeniedException e) {
            denied = e; // must not hide the older files
          }
        }
        requirePresent();
      }
    }
    if (denied != null) {
      throw denied;
    }
  }

  private List<Part> list() throws IOException {
    long archived = store.progress.archivedCommit();
    List<Timeline> timelines = Catalog.readStore(disk.directory(), store.stamper.run(), Set.of());
    requirePresent();
    List<Part> parts = new ArrayList<>();
    for (Timeline timeline : timelines) {
      timeline.bases().forEach(base -> parts.add(new Part(base, Optional.empty())));
      timeline.spans().forEach(span -> parts.add(new Part(span.newest(), Optional.of(span))));
      if (timeline.contains(store.stamper.run())
          && store.progress.current().isRestorableNow()
          && timeline.ranges().stream().noneMatch(range -> range.contains(archived))) {
        store.progress.distrust(); // files have been deleted
      }
    }
    parts.sort(Comparator.comparingLong(part -> -part.newest().last()));
    return parts;
  }

  private void verify(ArchiveFile file, Observer observer) throws IOException {
    Optional<DamagedFileException> damage = read(file, observer);
    if (damage.isPresent()) {
      damage = read(file, observer); // only damage that repeats counts
    }
    if (damage.isEmpty()) {
      unusable.remove(file.path());
      observer.intact(file.path());
    } else if (!Files.notExists(file.path())) { // or the retention has deleted it
      if (damage.get().isReadError() && !disk.isWorking("scrub")) {
        throw damage.get();
      }
      if (unusable.add(file.path()) && !baseRequired) {
        baseRequired = true;
        requireNewBase();
      }
      report(damage.get());
    }
  }

  private Optional<DamagedFileException> read(ArchiveFile file, Observer observer)
      throws IOException {
    try {
      if (file.kind() == ArchiveFile.Kind.BASE) {
        observer.read(file.diskBytes());
        Base.open(file).forEachPiece(piece -> observer.read(piece.id().length()));
      } else {
        CommitFile.verify(file, bytes -> observer.read(ArchiveFile.onDisk(bytes)));
      }
      return Optional.empty();
    } catch (DamagedFileException e) {
      requirePresent();
      return Optional.of(e);
    }
  }

  /** Records that at once, because the next opening does not know which files are damaged. */
  void requireNewBase() {
    store.progress.requireNewBase();
    try {
      store.sync();
    } catch (StoreException e) {
      ArchivedStore.log.warn(
          "Cannot record that the archive in {} needs a new base backup: {} Start a scrub on the store's next owner.",
          store.archive,
          e.getMessage());
    }
  }

  /** Makes the damage a finding of the scrubber. For any thread. */
  void report(DamagedFileException damage) {
    ScrubFinding finding =
        new ScrubFinding(
            damage.unusable(),
            0,
            damage.problem(),
            false,
            0,
            List.of(),
            ADVICE,
            store.clock.instant());
    host.ifPresent(scrubber -> scrubber.submit(finding));
  }
}
