package io.levee.leveldb.engine;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.engine.EngineException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.SortedMap;

/**
 * What an opening finds of a {@link DurableLog}: the mirrors of the last owner, which take the
 * place of LevelDB's logs unless the store was closed.
 */
final class MirroredLogs {

  private static final String EMPTY = "levee.empty";

  private MirroredLogs() {}

  /**
   * Leaves in {@code directory} the logs that LevelDB has to read, and no mirror. A log without a
   * mirror is as good as one where it is older than a mirror: then it is one, and this was
   * interrupted before. What is newer than all mirrors was never answered; nor is its log missed
   * where a power cut has taken the name, and left the manifest that knows it.
   *
   * @return whether there was any mirror
   */
  static boolean restore(Path directory) throws IOException {
    SortedMap<Long, Path> mirrors = NumberedFiles.in(directory, NumberedFiles.MIRROR);
    if (mirrors.isEmpty()) {
      return false;
    }
    for (Path mirror : mirrors.values()) {
      requireReadable(mirror);
    }
    SortedMap<Long, Path> logs = NumberedFiles.in(directory, NumberedFiles.LOG);
    for (Path log : logs.tailMap(mirrors.lastKey() + 1).values()) {
      empty(log);
    }
    emptyIfMissing(directory, mirrors.lastKey());
    DurableFiles.force(directory);
    for (Path mirror : mirrors.values()) { // LevelDB deletes what it does not need
      Files.move(mirror, LogMirror.logOf(mirror), ATOMIC_MOVE);
      DurableFiles.force(directory); // before the next: of those that are left, the newest tells
    }
    return true;
  }

  private static void emptyIfMissing(Path directory, long newestMirror) throws IOException {
    long needed = neededLog(directory);
    Path log = directory.resolve(NumberedFiles.logName(needed));
    if (needed > newestMirror && !Files.exists(log)) {
      empty(log);
    }
  }

  /** As the manifest says; 0 when that cannot be read, of which {@link LogScan} tells. */
  private static long neededLog(Path directory) throws IOException {
    try {
      return Files.exists(directory.resolve("CURRENT")) ? Manifest.read(directory).logNumber() : 0;
    } catch (EngineException e) {
      return 0;
    }
  }

  /** Before it takes the place of the log, which may be whole where this one is not. */
  private static void requireReadable(Path mirror) throws IOException {
    try (InputStream in = Files.newInputStream(mirror)) {
      in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw new IOException(
          "%1$s cannot be read (%2$s). %3$s may have all but the last confirmed commits: to go on without those, move it to the name %1$s"
              .formatted(mirror, e.getMessage(), LogMirror.logOf(mirror)),
          e);
    }
  }

  /** Deletes, for good, the mirrors of a store that was closed: its logs are whole. */
  static void delete(Path directory) throws IOException {
    Collection<Path> mirrors = NumberedFiles.in(directory, NumberedFiles.MIRROR).values();
    for (Path mirror : mirrors) {
      Files.deleteIfExists(mirror);
    }
    if (!mirrors.isEmpty()) {
      DurableFiles.force(directory);
    }
  }

  /** By another file of the same name: a former owner may still have this one in its memory. */
  private static void empty(Path log) throws IOException {
    Path empty = log.resolveSibling(EMPTY);
    Files.deleteIfExists(empty);
    Files.createFile(empty);
    Files.move(empty, log, ATOMIC_MOVE);
  }
}
