package io.levee.leveldb.archive.write;

import static io.levee.leveldb.archive.write.ArchivedStore.log;

import io.levee.leveldb.archive.files.Layout;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.key.TimelineRecord.Location;
import io.levee.leveldb.key.TimelineRecord.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Tells a store's archive from a bare mount point. The evidence is the directory of the newest run
 * that the store has archived, or of a later one. Older runs may be left below the mount point. So
 * may the current one, and a fresh start therefore leaves a mark that counts as a later run.
 * Thread-safe.
 */
final class ArchivePresence {

  /** The file with which an operator gives up the missing history. */
  private static final String START_AFRESH = "start-afresh";

  private final ArchivedStore store;
  private final ArchiveProgress progress;
  private final Path directory;
  private final int hash;
  private volatile List<Path> evidence = List.of();

  ArchivePresence(ArchivedStore store, Path directory) {
    this.store = store;
    this.progress = store.progress;
    this.directory = directory;
    hash = Location.hash(directory.normalize().toString());
    if (!isExpected()) {
      progress.distrust();
    }
  }

  /** Whether the store has archived to this directory before. */
  boolean isExpected() {
    int known = progress.current().location().directory();
    return known == hash || known == Location.UNKNOWN;
  }

  /** Throws if the store's files are gone. */
  void require() throws IOException {
    if (isGone()) {
      throw new IOException(
          ("the store's files are gone from %s. Mount that disk or, if they are lost for good,"
                  + " create the file %s")
              .formatted(directory, store.archive.resolve(START_AFRESH)));
    }
  }

  private boolean isGone() throws IOException {
    boolean gone = isExpected(); // also if the disk gives an error
    try {
      if (evidence.stream().anyMatch(run -> isEvidence(run) && Files.exists(run))
          || !listEvidence().isEmpty()) {
        Location known = progress.current().location();
        if (known.directory() != hash) {
          DurableFiles.syncIfPossible(directory); // a power cut must not take the evidence back
          progress.locate(hash, known.newestRun());
        }
        gone = false;
      }
      return gone;
    } finally {
      progress.setMissing(gone);
    }
  }

  private List<Path> listEvidence() throws IOException {
    long newestRun = progress.current().location().newestRun(); // may rise during the listing
    List<Path> found =
        Layout.list(directory).stream().filter(run -> isRunSince(run, newestRun)).toList();
    evidence = found;
    return found;
  }

  private boolean isEvidence(Path path) {
    return isRunSince(path, progress.current().location().newestRun());
  }

  private boolean isRunSince(Path path, long firstCommit) {
    return path.equals(markOf(firstCommit))
        || Layout.parseRun(path)
            .filter(run -> run.timeline() == store.stamper.run().timeline())
            .filter(run -> run.firstCommit() >= firstCommit)
            .isPresent();
  }

  private Path markOf(long firstCommit) {
    return Layout.ofFreshStart(directory, store.stamper.run().timeline(), firstCommit);
  }

  /** Whether the archive would look gone without this directory. */
  boolean dependsOn(Path path) throws IOException {
    return isEvidence(path) && listEvidence().equals(List.of(path));
  }

  /** Remembers the run of a file that is durably in the archive. */
  void installed(Path file) {
    Run run = Layout.parseRun(directory.relativize(file).getName(0)).orElseThrow();
    progress.locate(hash, run.firstCommit());
  }

  /** Runs {@code createRun} if the files are gone and the operator has given them up. */
  void startAfreshIfAsked(ArchiveTask.Step createRun) throws IOException {
    Path request = store.archive.resolve(START_AFRESH);
    if (isGone() && Files.exists(request)) {
      progress.requireNewBase();
      createRun.run();
      long next =
          Math.max(store.stamper.run().firstCommit(), progress.current().location().newestRun())
              + 1;
      Files.write(markOf(next), new byte[0]);
      DurableFiles.sync(directory);
      progress.locate(hash, next);
      log.info("The archive in {} starts afresh, as {} asks.", store.archive, request);
      Files.deleteIfExists(request);
    }
  }
}
