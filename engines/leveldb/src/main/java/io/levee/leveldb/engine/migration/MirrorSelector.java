package io.levee.leveldb.engine.migration;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.IndexFiles;
import io.levee.leveldb.engine.index.format.Manifest;
import io.levee.leveldb.engine.index.format.WalPrefix;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Chooses between each log of a crashed format 1 store and its mirror: the file that reaches the
 * higher sequence number is replayed. Only reads, and is used once.
 */
final class MirrorSelector implements IndexFiles.LogSelector {

  private final Path directory;
  private final SortedMap<Long, Path> mirrors;
  private final SortedMap<Long, Path> logs;
  private final List<String> warnings = new ArrayList<>();
  private long lastSequence; // of the files chosen so far; at first an upper bound
  private int unmirroredBatches; // in the logs that are newer than every mirror

  MirrorSelector(Path directory) throws IOException {
    this.directory = directory;
    this.mirrors = NumberedFiles.in(directory, NumberedFiles.MIRROR);
    this.logs = NumberedFiles.in(directory, NumberedFiles.LOG);
  }

  boolean hasMirrors() {
    return !mirrors.isEmpty();
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  @Override
  public SortedMap<Long, WalPrefix> select(Manifest manifest) throws IOException {
    lastSequence = manifest.lastSequenceBeforeLog();
    SortedSet<Long> numbers = new TreeSet<>(logs.keySet());
    numbers.addAll(mirrors.keySet());
    numbers.removeIf(number -> !manifest.needsLog(number));
    SortedMap<Long, WalPrefix> selected = new TreeMap<>();
    for (long number : numbers) {
      selected.put(number, select(number, manifest));
    }
    if (isAfterMirrors(manifest.logNumber())) {
      // A power cut can take the name of a log that no confirmed write has reached.
      Path log = directory.resolve(NumberedFiles.logName(manifest.logNumber()));
      selected.putIfAbsent(manifest.logNumber(), new WalPrefix(log, 0));
    }
    return selected;
  }

  private boolean isAfterMirrors(long number) {
    return hasMirrors() && number > mirrors.lastKey();
  }

  private WalPrefix select(long number, Manifest manifest) throws IOException {
    Path log = logs.get(number);
    Path mirror = mirrors.get(number);
    if (log != null && mirror != null) {
      return better(number, read(mirror, log), read(log, mirror), manifest);
    }
    // A log without a mirror that is older than one was restored by an interrupted open.
    BatchList only = BatchList.read(log != null ? log : mirror, lastSequence);
    return isAfterMirrors(number) ? unmirrored(only) : use(only, WalPrefix.whole(only.file()));
  }

  private WalPrefix better(long number, BatchList mirror, BatchList log, Manifest manifest)
      throws IOException {
    boolean logIsAhead = log.lastSequence() > mirror.lastSequence();
    // A mirror was complete and synced before the next one was created.
    boolean damaged =
        (logIsAhead && number < mirrors.lastKey())
            || MirrorCheck.hasSyncedGap(mirror)
            || MirrorCheck.lacksSyncedWrites(mirror, log, number == manifest.firstLogNumber());
    if (damaged) {
      long readable = Math.max(mirror.lastReadableSequence(), log.lastReadableSequence());
      if (!logIsAhead || log.lastSequence() < readable) {
        throw neitherIsComplete(mirror, log);
      }
      warnings.add(
          String.format(
              "%s is damaged or truncated at byte %d, so %s is used instead. The last confirmed"
                  + " commits may be missing; compare with a backup.",
              mirror.file(), mirror.end().validBytes(), log.file()));
    }
    // The log was never synced, so whatever follows its first gap is no sign of damage.
    return logIsAhead ? use(log, log.validPrefix()) : use(mirror, WalPrefix.whole(mirror.file()));
  }

  /** A mirror was created before the first write to its log returned. */
  private WalPrefix unmirrored(BatchList log) {
    unmirroredBatches += log.all().size();
    if (unmirroredBatches > 1) {
      warnings.add(
          String.format(
              "The mirror of %s is missing, so the log is used instead. The last confirmed commits"
                  + " may be missing; compare with a backup.",
              log.file()));
      return use(log, WalPrefix.whole(log.file()));
    }
    // The write in progress. A power cut may have taken unsynced writes before it.
    boolean follows = !log.valid().isEmpty() && log.valid().get(0).sequence() <= lastSequence + 1;
    return follows ? use(log, log.validPrefix()) : new WalPrefix(log.file(), 0);
  }

  private WalPrefix use(BatchList batches, WalPrefix prefix) {
    if (batches.lastSequence() > 0) {
      lastSequence = batches.lastSequence();
    }
    return prefix;
  }

  private BatchList read(Path file, Path other) throws IOException {
    try {
      return BatchList.read(file, lastSequence);
    } catch (IOException e) {
      throw new IOException(
          String.format(
              "%s cannot be read (%s). If the error persists, move it out of the directory to open"
                  + " the store from %s; the last confirmed commits may then be missing",
              file, e.getMessage(), other),
          e);
    }
  }

  private static EngineException neitherIsComplete(BatchList mirror, BatchList log) {
    return new EngineException(
        Code.CORRUPT,
        String.format(
            "%s is damaged at byte %d, and %s does not hold all of the later commits",
            mirror.file(), mirror.end().validBytes(), log.file()));
  }
}
