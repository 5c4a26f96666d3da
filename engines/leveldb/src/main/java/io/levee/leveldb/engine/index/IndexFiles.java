package io.levee.leveldb.engine.index;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.IndexType;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.format.Manifest;
import io.levee.leveldb.engine.index.format.TableFile;
import io.levee.leveldb.engine.index.format.TableRun;
import io.levee.leveldb.engine.index.format.TableSpan;
import io.levee.leveldb.engine.index.format.WalPrefix;
import io.levee.leveldb.engine.index.format.WalRun;
import io.levee.leveldb.engine.index.format.WalScan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The files of an index of either type, validated before the native library sees them.
 *
 * <p>LevelDB skips, deletes and recreates what it cannot read. So opening has two phases: {@link
 * #validate} only reads and makes every decision that can refuse the store, and {@link #prepare}
 * then makes the directory match what was validated.
 */
public final class IndexFiles {

  /** Chooses the files to replay in a store that was not closed. Must not change any. */
  public interface LogSelector {

    /** Returns the contents of each log that {@code manifest} needs, by log number. */
    SortedMap<Long, WalPrefix> select(Manifest manifest) throws IOException;
  }

  private final CloseMarker marker;
  private final Manifest manifest;
  private final boolean manifestRepaired;
  private final boolean retained;
  private final List<TableRun.Table> tables;
  private final WalScan.Result scan;

  private IndexFiles(
      CloseMarker marker,
      Manifest manifest,
      boolean manifestRepaired,
      boolean retained,
      List<TableRun.Table> tables,
      WalScan.Result scan) {
    this.marker = marker;
    this.manifest = manifest;
    this.manifestRepaired = manifestRepaired;
    this.retained = retained;
    this.tables = tables;
    this.scan = scan;
  }

  /**
   * Validates the database in {@code directory} without changing any file.
   *
   * @throws EngineException {@code CORRUPT}, naming the file, if one is damaged or missing
   */
  public static IndexFiles validate(Path directory) throws IOException {
    return validate(directory, manifest -> neededLogs(directory, manifest));
  }

  /**
   * As {@link #validate(Path)}, for a caller that notices lost writes itself. A missing log then
   * counts as an empty one, which is what tools that skip empty files leave out of a copy.
   */
  public static IndexFiles validateWithOptionalLog(Path directory) throws IOException {
    return validate(directory, manifest -> logsOrEmpty(directory, manifest));
  }

  /** As {@link #validate(Path)}, with other files standing in for the logs after a crash. */
  public static IndexFiles validate(Path directory, LogSelector afterCrash) throws IOException {
    CloseMarker marker = CloseMarker.read(directory);
    // Lengths first, or a truncated manifest would be reported as a missing log or table.
    marker.requireLengths();
    Optional<Manifest> fallback =
        marker.isValid() ? Optional.empty() : RetainedFiles.fallback(directory);
    if (fallback.isPresent()) {
      return validateRetained(directory, marker, fallback.get());
    }
    Manifest written = Manifest.read(directory);
    if (marker.isValid()) {
      written.requireWhole();
    }
    Map<Long, Path> onDisk = NumberedFiles.in(directory, NumberedFiles.TABLE);
    Manifest manifest = written.withoutAbandonedEdits(onDisk.keySet());
    boolean repaired = manifest.edits().size() < written.edits().size();
    try {
      return validate(directory, marker, manifest, repaired, onDisk, afterCrash);
    } catch (EngineException e) {
      if (e.code() != Code.CORRUPT
          || marker.isValid()
          || !manifest.hasLostEdits(
              onDisk.keySet(), NumberedFiles.in(directory, NumberedFiles.LOG).keySet())) {
        throw e;
      }
      throw new EngineException(
          Code.CORRUPT,
          ("%s is damaged or truncated at byte %d, so it lists files that were replaced since. If you"
                  + " moved files of the store away, put them back")
              .formatted(manifest.file(), manifest.bytes()),
          e);
    }
  }

  private static IndexFiles validate(
      Path directory,
      CloseMarker marker,
      Manifest manifest,
      boolean repaired,
      Map<Long, Path> onDisk,
      LogSelector afterCrash)
      throws IOException {
    List<TableRun.Table> tables = verifyTables(directory, manifest, onDisk);

    SortedMap<Long, WalPrefix> logs =
        marker.isValid() ? logsOrEmpty(directory, manifest) : afterCrash.select(manifest);
    if (manifest.logNumber() != 0 && !logs.containsKey(manifest.logNumber())) {
      throw missing(directory.resolve(NumberedFiles.logName(manifest.logNumber())));
    }
    WalScan.Result scan = WalScan.scan(manifest, logs);
    marker.requireWhole(scan);
    return new IndexFiles(marker, manifest, repaired, false, tables, scan);
  }

  private static IndexFiles validateRetained(Path directory, CloseMarker marker, Manifest manifest)
      throws IOException {
    List<TableRun.Table> tables =
        verifyTables(directory, manifest, RetainedFiles.with(directory, NumberedFiles.TABLE));
    SortedMap<Long, WalPrefix> logs =
        needed(RetainedFiles.with(directory, NumberedFiles.LOG), manifest);
    return new IndexFiles(marker, manifest, true, true, tables, WalScan.scan(manifest, logs));
  }

  private static SortedMap<Long, WalPrefix> logsOrEmpty(Path directory, Manifest manifest)
      throws IOException {
    SortedMap<Long, WalPrefix> logs = neededLogs(directory, manifest);
    long number = manifest.logNumber();
    if (number != 0) {
      logs.putIfAbsent(number, new WalPrefix(directory.resolve(NumberedFiles.logName(number)), 0));
    }
    return logs;
  }

  private static SortedMap<Long, WalPrefix> neededLogs(Path directory, Manifest manifest)
      throws IOException {
    return needed(NumberedFiles.in(directory, NumberedFiles.LOG), manifest);
  }

  private static SortedMap<Long, WalPrefix> needed(Map<Long, Path> files, Manifest manifest) {
    SortedMap<Long, WalPrefix> logs = new TreeMap<>();
    files.forEach((number, file) -> logs.put(number, WalPrefix.whole(file)));
    logs.keySet().removeIf(number -> !manifest.needsLog(number));
    return logs;
  }

  private static List<TableRun.Table> verifyTables(
      Path directory, Manifest manifest, Map<Long, Path> onDisk) throws IOException {
    List<TableRun.Table> tables = new ArrayList<>();
    for (Map.Entry<Long, TableSpan> entry : manifest.tables().entrySet()) {
      long number = entry.getKey();
      TableSpan span = entry.getValue();
      Path file = onDisk.get(number);
      if (file == null) {
        throw missing(directory.resolve(String.format(Locale.ROOT, "%06d.sst", number)));
      }
      // Longer is fine for LevelDB: it truncates a table after syncing it, which a power cut can
      // undo.
      long size = Files.size(file);
      if (size < span.bytes() || (size > span.bytes() && manifest.type() == IndexType.ROCKSDB)) {
        throw new EngineException(
            Code.CORRUPT, file + " has " + size + " bytes instead of " + span.bytes());
      }
      TableFile.verify(file, span.bytes());
      tables.add(new TableRun.Table(file, manifest.level(number), span.bytes(), span.keys()));
    }
    return List.copyOf(tables);
  }

  private static EngineException missing(Path file) {
    return new EngineException(
        Code.CORRUPT, file + " belongs to the store and is missing; put it back if you can");
  }

  /** The library that wrote these files, as their manifest shows. */
  public IndexType type() {
    return manifest.type();
  }

  /** Whether the index's own files were incomplete, so that {@link RetainedFiles} stand in. */
  public boolean usesRetainedFiles() {
    return retained;
  }

  /** Whether the store has a valid close marker. */
  public boolean wasClosed() {
    return marker.isValid();
  }

  /** Why a close marker was ignored; empty if it is valid or there is none. */
  public Optional<String> ignoredMarker() {
    return marker.distrust();
  }

  /** The bytes of torn records at the end of the logs, which are left out. */
  public long droppedTailBytes() {
    return scan.droppedTailBytes();
  }

  /** What suggests that the last writes are lost. A crash leaves the same signs, without a loss. */
  public Optional<String> signOfLostWrites(Path directory) throws IOException {
    if (manifest.isTorn()
        || manifest.hasLostEdits(
            NumberedFiles.in(directory, NumberedFiles.TABLE).keySet(),
            NumberedFiles.in(directory, NumberedFiles.LOG).keySet())) {
      return Optional.of(manifest.file() + " is damaged or truncated at byte " + manifest.bytes());
    }
    if (!wasClosed()
        && !manifest.hasOldestLog(RetainedFiles.with(directory, NumberedFiles.LOG).keySet())) {
      return Optional.of(
          directory.resolve(NumberedFiles.logName(manifest.logNumber())) + " is missing");
    }
    Set<Long> tablesOnDisk = NumberedFiles.in(directory, NumberedFiles.TABLE).keySet();
    if (!wasClosed()
        && scan.droppedTailBytes() == 0
        && tablesOnDisk.stream()
            .anyMatch(
                table -> table > manifest.logNumber() && !manifest.tables().containsKey(table))) {
      // A flush was interrupted, and its table may have more than the log that it came from.
      return Optional.of(
          directory.resolve(NumberedFiles.logName(manifest.logNumber()))
              + " may have lost its end");
    }
    return Optional.of(scan)
        .filter(found -> found.droppedTailBytes() > 0 || (wasClosed() && found.hasTails()))
        .map(found -> found.logs().get(found.logs().lastKey()))
        .map(log -> log.file() + " is damaged or truncated at byte " + log.end());
  }

  /** The file that holds the last writes. */
  public Path newestLog() {
    return scan.logs().isEmpty() ? manifest.file() : scan.logs().get(scan.logs().lastKey()).file();
  }

  /** Verifies the data blocks of the newest tables, about {@code maxBytes}. Returns the damage. */
  public Optional<String> findDamagedBlock(long maxBytes) throws IOException {
    long bytes = 0;
    for (int i = tables.size() - 1; i >= 0 && bytes < maxBytes; i--) {
      TableRun.Table table = tables.get(i);
      bytes += table.bytes();
      try {
        TableFile.verifyData(table.path(), table.bytes());
      } catch (EngineException e) {
        if (e.code() != Code.CORRUPT) {
          throw e;
        }
        return Optional.of(e.detail());
      }
    }
    return Optional.empty();
  }

  /** The tables and logs that an opening deletes: unneeded ones, and retained copies. */
  public List<Path> obsoleteFiles(Path directory) throws IOException {
    SortedMap<Long, Path> unlisted = NumberedFiles.in(directory, NumberedFiles.TABLE);
    unlisted.keySet().removeAll(manifest.tables().keySet());
    SortedMap<Long, Path> logs = NumberedFiles.in(directory, NumberedFiles.LOG);
    logs.keySet().removeIf(manifest::needsLog);
    List<Path> files = new ArrayList<>(unlisted.values());
    files.addAll(logs.values());
    files.addAll(RetainedFiles.copies(directory));
    return files;
  }

  /** Operations that the manifest has counted and that are in no log. */
  public long missingOperations() {
    return scan.missingOperations();
  }

  /** The disk space that opening may need: the logs as tables, a manifest and a compaction. */
  public long openBytes() {
    return manifest.bytes() + manifest.firstLevelsBytes() + logBytes();
  }

  /** The size of the tables and logs. */
  public long bytes() {
    return tables.stream().mapToLong(TableRun.Table::bytes).sum() + logBytes();
  }

  private long logBytes() {
    return scan.logs().values().stream().mapToLong(WalPrefix::end).sum();
  }

  /** Opens exactly what was validated, without the native library. Use before {@link #prepare}. */
  public IndexReader openReader() throws IOException {
    return ReadOnlyIndex.open(
        tables, nonEmptyLogs().stream().map(l -> new WalRun.Wal(l.file(), l.end())).toList());
  }

  /**
   * Makes the changes that LevelDB needs before its native open, so that it sees what {@link
   * #openReader} sees. After an interruption at any point, validation finds the same contents.
   */
  public void prepare(Epoch epoch) throws IOException {
    Path fencedPath = epoch.fencedPath();
    if (retained) {
      RetainedFiles.restore(fencedPath, neededFiles(), manifest.file());
    }
    if (!wasClosed() || manifestRepaired || scan.hasTails()) {
      requireStillPresent(fencedPath);
      CloseMarker.delete(fencedPath); // it records lengths that are about to change
      OpenFileFencing.replace(fencedPath, manifest, scan.logs());
    }
    // Not earlier: a former owner could add a table that is stored aside to the live manifest.
    EpochSymlink.redirectFormerLinks(fencedPath);
    CloseMarker.delete(fencedPath);
    RetainedFiles.startOver(fencedPath);
  }

  /** A former owner that ran on until the epoch was raised may have made the validation stale. */
  private void requireStillPresent(Path fencedPath) throws IOException {
    for (Path file : neededFiles()) {
      if (!Files.exists(fencedPath.resolve(file.getFileName()))) {
        throw new NoSuchFileException(
            file.toString(), null, "deleted while the store was being opened");
      }
    }
  }

  private List<Path> neededFiles() {
    List<Path> files = new ArrayList<>(List.of(manifest.file()));
    tables.forEach(table -> files.add(table.path()));
    nonEmptyLogs().forEach(log -> files.add(log.file()));
    return files;
  }

  private List<WalPrefix> nonEmptyLogs() {
    return scan.logs().values().stream().filter(log -> log.end() > 0).toList();
  }

  /** Refuses to create a store where a close marker shows that one has lost all its files. */
  public static void requireNoStore(Path directory) throws IOException {
    CloseMarker.read(directory).requireNone();
  }

  /**
   * Syncs the files that LevelDB has released and records their lengths in the close marker.
   *
   * @return false if that failed; the next open then treats the store as crashed
   */
  public static boolean markClosed(Path fencedPath) {
    return !RetainedFiles.exist(fencedPath) && CloseMarker.writeIfPossible(fencedPath);
  }
}
