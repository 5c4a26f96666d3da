package io.levee.leveldb.archive.write;

import static io.levee.leveldb.archive.write.ArchivedStore.log;

import io.levee.engine.Engine;
import io.levee.leveldb.archive.files.Layout;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.TimelineRecord;
import io.levee.leveldb.key.TimelineRecord.Location;
import io.levee.leveldb.key.TimelineRecord.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Tells a store's archive from a bare mount point. The evidence is the directory of the newest run
 * that the store has archived, or of a later one. Older runs may be left below the mount point. So
 * may the current one, and a fresh start therefore leaves a mark that counts as a later run.
 * Thread-safe.
 */
public final class ArchivePresence {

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
    hash = hashOf(directory);
    if (!isAt(progress.current().location(), hash)) {
      progress.distrust();
    }
  }

  private static int hashOf(Path directory) {
    return Location.hash(directory.toAbsolutePath().normalize().toString());
  }

  private static boolean isAt(Location known, int hash) {
    return known.directory() == hash || known.directory() == Location.UNKNOWN;
  }

  /**
   * Returns why the store in {@code home} must not go on in {@code archive}: its history is
   * elsewhere. Reads the archive's disk only if the path has changed, and changes nothing.
   */
  public static Optional<String> objection(Engine engine, Path home, Path archive) {
    Path directory = archive.resolve(storeId(engine).toString());
    TimelineRecord own = WriterIdentity.ownRecord(engine, home).orElse(null);
    Location known = own == null ? Location.NONE : own.progress().location();
    if (known.equals(Location.NONE) || isAt(known, hashOf(directory))) {
      return Optional.empty();
    }
    Path request = archive.toAbsolutePath().resolve(START_AFRESH);
    String problem = "does not hold it";
    try {
      if (Layout.withTimeout(
          () ->
              Files.exists(request)
                  || Layout.list(directory).stream()
                      .anyMatch(
                          path -> isRunSince(path, own.run().timeline(), known.newestRun())))) {
        return Optional.empty();
      }
    } catch (IOException e) {
      problem = "cannot be read (" + e + ")";
    }
    return Optional.of(
        ("the configured directory %s %s. Correct the path, or mount the disk to which the archive"
                + " has moved. To begin a new archive there instead, create the empty file %s")
            .formatted(archive, problem, request));
  }

  /** Returns the name of the store's directory in an archive. */
  public static UUID storeId(Engine engine) {
    byte[] key = Keys.store(FormatRecord.NAME);
    return FormatRecord.fromBytes(key, engine.get(key).orElseThrow()).storeId();
  }

  /** Whether the store's files must be in this directory. A new path alone starts no archive. */
  boolean isExpected() {
    Location known = progress.current().location();
    return isAt(known, hash) || (store.stamper.continuesArchive() && !known.equals(Location.NONE));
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
    return isRunSince(path, store.stamper.run().timeline(), firstCommit);
  }

  private static boolean isRunSince(Path path, int timeline, long firstCommit) {
    return path.equals(Layout.ofFreshStart(path.getParent(), timeline, firstCommit))
        || Layout.parseRun(path)
            .filter(run -> run.timeline() == timeline)
            .filter(run -> run.firstCommit() >= firstCommit)
            .isPresent();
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
      Files.write(
          Layout.ofFreshStart(directory, store.stamper.run().timeline(), next), new byte[0]);
      DurableFiles.sync(directory);
      progress.locate(hash, next);
      log.info("The archive in {} starts afresh, as {} asks.", store.archive, request);
      Files.deleteIfExists(request);
    }
  }
}
