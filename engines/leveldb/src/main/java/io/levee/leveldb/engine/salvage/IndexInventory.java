package io.levee.leveldb.engine.salvage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.CloseMarker;
import io.levee.leveldb.engine.index.CloseMarkerContents;
import io.levee.leveldb.engine.index.RetainedFiles;
import io.levee.leveldb.engine.index.format.Manifest;
import io.levee.leveldb.engine.index.format.ReadErrors;
import io.levee.leveldb.engine.index.format.TableSpan;
import io.levee.leveldb.engine.resync.DamageNotes;
import io.levee.leveldb.engine.resync.TolerantFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Chooses the tables and logs of a damaged index. If the manifest matches the directory, it
 * decides. Otherwise all files count, although some may be obsolete.
 */
final class IndexInventory {

  /** A table file, the length of its contents, and a range that contains its keys. */
  record Table(Path path, long bytes, KeyRange keys) {}

  private final Path directory;
  private final DamageNotes notes;
  private final List<Table> tables = new ArrayList<>();
  private final List<KeyRange> lostRanges = new ArrayList<>();
  private final SortedSet<Long> logs = new TreeSet<>();
  private final List<Table> obsoleteTables = new ArrayList<>();
  private final List<Path> obsoleteLogs = new ArrayList<>();
  private final SortedMap<Long, Path> logFiles = new TreeMap<>();
  private boolean closed;
  private boolean shortened;
  private boolean listed;
  private boolean logMissing;
  private long lastSequence;

  private IndexInventory(Path directory, DamageNotes notes) {
    this.directory = directory;
    this.notes = notes;
  }

  /** Reads {@code directory}. {@code allKeys} is the range of a table that no manifest lists. */
  static IndexInventory of(Path directory, KeyRange allKeys, DamageNotes notes) throws IOException {
    IndexInventory inventory = new IndexInventory(directory, notes);
    inventory.readCloseMarker();
    inventory.choose(inventory.readManifest(), allKeys);
    return inventory;
  }

  List<Table> tables() {
    return tables;
  }

  /** Tables that are not part of the index: replaced, not yet installed, or retained copies. */
  List<Table> obsoleteTables() {
    return obsoleteTables;
  }

  /** The file of the log {@code number}; null if there is none. */
  Path logFile(long number) {
    return logFiles.get(number);
  }

  /** Logs whose contents are already in tables, and retained copies. */
  List<Path> obsoleteLogs() {
    return obsoleteLogs;
  }

  /** The key ranges of the tables that are missing. */
  List<KeyRange> lostRanges() {
    return lostRanges;
  }

  /** The numbers of the logs to read. Format 1 may have a mirror in place of a log. */
  SortedSet<Long> logs() {
    return logs;
  }

  /** Whether a manifest vouches that no table is obsolete, and that none is missing unnoticed. */
  boolean isListed() {
    return listed;
  }

  /** Whether the store was closed, so that no log ends in a torn write. */
  boolean wasClosed() {
    return closed;
  }

  /** Whether a log is known to be missing or to have lost its end. */
  boolean isLogMissing() {
    return logMissing;
  }

  /** An upper bound for the sequence numbers before the first log; 0 if it is unknown. */
  long lastSequenceBeforeLogs() {
    return lastSequence;
  }

  private void readCloseMarker() throws IOException {
    Path marker = directory.resolve(CloseMarker.FILE);
    Optional<CloseMarkerContents> note =
        Files.exists(marker)
            ? CloseMarkerContents.parse(Files.readAllBytes(marker))
            : Optional.empty();
    closed = note.filter(found -> Files.exists(directory.resolve(found.manifest()))).isPresent();
    if (!closed) {
      return;
    }
    for (Map.Entry<String, Long> recorded : note.get().lengths().entrySet()) {
      Path file = directory.resolve(recorded.getKey());
      long size = Files.exists(file) ? Files.size(file) : 0;
      if (size < recorded.getValue()) {
        notes.add(
            file,
            Files.exists(file)
                ? "has " + size + " bytes instead of " + recorded.getValue()
                : "is missing");
        shortened |= recorded.getKey().equals(note.get().manifest());
        logMissing |= NumberedFiles.LOG.matcher(recorded.getKey()).matches();
      }
    }
  }

  private Optional<Manifest> readManifest() throws IOException {
    Optional<Path> file = findManifest();
    if (file.isEmpty() || shortened) {
      return Optional.empty();
    }
    try {
      Manifest manifest = Manifest.readFile(file.get());
      if (closed) {
        manifest.requireWhole();
      }
      return Optional.of(manifest);
    } catch (EngineException e) {
      if (e.code() != Code.CORRUPT) {
        throw e;
      }
    } catch (IOException e) {
      if (ReadErrors.of(file.get(), e).code() != Code.CORRUPT) {
        throw e;
      }
    }
    notes.add(file.get(), "is damaged, so all tables and logs were read");
    return Optional.empty();
  }

  private Optional<Path> findManifest() throws IOException {
    Path current = directory.resolve("CURRENT");
    SortedMap<Long, Path> manifests = NumberedFiles.in(directory, NumberedFiles.MANIFEST);
    if (manifests.isEmpty()) {
      notes.add(Path.of("MANIFEST"), "is missing, so all tables and logs were read");
      return Optional.empty();
    }
    String named = Files.exists(current) ? readStart(current) : "";
    for (Path manifest : manifests.values()) {
      if (named.equals(manifest.getFileName() + "\n")) {
        return Optional.of(manifest);
      }
    }
    notes.add(current, Files.exists(current) ? "does not name an existing manifest" : "is missing");
    return Optional.of(manifests.get(manifests.lastKey()));
  }

  private static String readStart(Path path) throws IOException {
    try (TolerantFile file = new TolerantFile(path)) {
      return new String(file.read(0, (int) Math.min(file.size(), 64)), ISO_8859_1);
    }
  }

  private void choose(Optional<Manifest> found, KeyRange allKeys) throws IOException {
    SortedMap<Long, Path> onDisk = NumberedFiles.in(directory, NumberedFiles.TABLE);
    logFiles.putAll(NumberedFiles.in(directory, NumberedFiles.LOG));
    logs.addAll(logFiles.keySet());
    logs.addAll(NumberedFiles.in(directory, NumberedFiles.MIRROR).keySet());
    Optional<Manifest> written = found.map(all -> all.withoutAbandonedEdits(onDisk.keySet()));
    if (written.isPresent() && !closed && written.get().hasLostEdits(onDisk.keySet(), logs)) {
      notes.add(written.get().file(), "has lost its last edits, so all tables and logs were read");
      written = Optional.empty();
    }
    boolean complete = false;
    if (written.isPresent()) {
      Manifest manifest = written.get();
      SortedMap<Long, Path> retained = RetainedFiles.with(directory, NumberedFiles.TABLE);
      manifest.tables().forEach((number, span) -> addListed(number, span, retained.get(number)));
      onDisk.keySet().removeAll(manifest.tables().keySet());
      logFiles.putAll(RetainedFiles.with(directory, NumberedFiles.LOG));
      logs.addAll(logFiles.keySet());
      logs.removeIf(number -> !manifest.needsLog(number));
      logFiles.keySet().retainAll(logs);
      lastSequence = manifest.lastSequenceBeforeLog();
      boolean hasLog = manifest.hasOldestLog(logs);
      if (!hasLog && !closed) {
        notes.add(directory.resolve(NumberedFiles.logName(manifest.logNumber())), "is missing");
        logMissing = true;
      }
      // Unlisted tables are obsolete or unfinished, unless the manifest has lost its last edits.
      complete = lostRanges.isEmpty() && (hasLog || closed);
    }
    listed = complete || (written.isPresent() && onDisk.isEmpty());
    if (!complete) {
      for (Path file : onDisk.values()) {
        tables.add(new Table(file, Files.size(file), allKeys));
      }
    }
    Map<Path, Path> chosen = new HashMap<>();
    tables.forEach(table -> chosen.put(table.path().getFileName(), table.path()));
    logFiles.values().forEach(log -> chosen.put(log.getFileName(), log));
    for (Path file : others(NumberedFiles.TABLE, chosen)) {
      obsoleteTables.add(new Table(file, Files.size(file), allKeys));
    }
    obsoleteLogs.addAll(others(NumberedFiles.LOG, chosen));
  }

  /** The files of one kind that are neither {@code chosen} nor links to those. */
  private List<Path> others(Pattern kind, Map<Path, Path> chosen) throws IOException {
    List<Path> files = new ArrayList<>(NumberedFiles.in(directory, kind).values());
    if (RetainedFiles.exist(directory)) {
      files.addAll(NumberedFiles.in(directory.resolve(RetainedFiles.DIRECTORY), kind).values());
    }
    List<Path> others = new ArrayList<>();
    for (Path file : files) {
      Path same = chosen.get(file.getFileName());
      if (same == null || !Files.isSameFile(same, file)) {
        others.add(file);
      }
    }
    return others;
  }

  private void addListed(long number, TableSpan span, Path file) {
    if (file == null) {
      notes.add(directory.resolve(String.format(Locale.ROOT, "%06d.sst", number)), "is missing");
      lostRanges.add(span.keys());
    } else {
      tables.add(new Table(file, span.bytes(), span.keys()));
    }
  }
}
