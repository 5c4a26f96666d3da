package io.levee.leveldb.engine.index.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.IndexType;
import io.levee.engine.KeyRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The state of an index according to its manifest: the live tables and the logs to replay. A
 * manifest is a {@linkplain WalFormat log} whose records are {@link VersionEdit}s. The file {@code
 * CURRENT} holds the manifest's name and a line feed.
 */
public final class Manifest {

  private static final Pattern CURRENT = Pattern.compile("(MANIFEST-\\d+)\n");

  private static final String COMPARATOR = "leveldb.BytewiseComparator";

  private final Path file;
  private final NavigableMap<Long, TableSpan> tables = new TreeMap<>();
  private final Map<Long, Long> levels = new HashMap<>();
  private final List<byte[]> edits = new ArrayList<>();
  private WalReader.End end;
  private IndexType type = IndexType.LEVELDB;
  private long nextFile;
  private long firstLogNumber;
  private long logNumber;
  private long previousLogNumber;
  private long lastSequence;
  private long lastSequenceBeforeLog;

  private Manifest(Path file) {
    this.file = file;
  }

  /** Reads the manifest that {@code CURRENT} names, leaving out a torn last edit. */
  public static Manifest read(Path directory) throws IOException {
    return readFile(current(directory));
  }

  /** Reads the manifest {@code file}, whether or not {@code CURRENT} names it. */
  public static Manifest readFile(Path file) throws IOException {
    Manifest manifest = new Manifest(file);
    manifest.read();
    return manifest;
  }

  /** This manifest without its {@link AbandonedEdits}; itself if it has none. */
  public Manifest withoutAbandonedEdits(Set<Long> tablesOnDisk) {
    if (type != IndexType.LEVELDB || tablesOnDisk.containsAll(tables.keySet())) {
      return this;
    }
    List<byte[]> kept = AbandonedEdits.leaveOut(edits, tablesOnDisk);
    if (kept.size() == edits.size()) {
      return this;
    }
    Manifest repaired = new Manifest(file);
    repaired.end = end;
    kept.forEach(edit -> repaired.apply(0, edit)); // parsed before, so no offset is reported
    return repaired;
  }

  /** Whether its tables and its oldest log are among those with these numbers. */
  public boolean hasFiles(Set<Long> tablesOnDisk, Set<Long> logsOnDisk) {
    return logsOnDisk.contains(logNumber) && tablesOnDisk.containsAll(tables.keySet());
  }

  /**
   * Returns the earliest state that needs only these files. Later edits may depend on a failed
   * sync, and the logs hold what they added.
   */
  public Optional<Manifest> oldestStateWith(Set<Long> tablesOnDisk, Set<Long> logsOnDisk) {
    Manifest older = new Manifest(file);
    older.end = end;
    for (byte[] edit : edits) {
      older.apply(0, edit); // parsed before, so no offset is reported
      if (older.hasFiles(tablesOnDisk, logsOnDisk)) {
        return Optional.of(older);
      }
    }
    return Optional.empty();
  }

  /** Rewrites the file so that the closed database numbers new files from {@code number} on. */
  public void raiseNextFile(long number) throws IOException {
    apply(0, VersionEdit.ofNextFile(Math.max(number, nextFile)));
    WalWriter.write(file, edits);
  }

  /**
   * Whether this manifest has lost edits that took effect. Their new tables are then unlisted, and
   * the files that those replaced are gone. One missing table is more likely a loss of that table,
   * unless the manifest ends in a damaged edit.
   */
  public boolean hasLostEdits(Set<Long> tablesOnDisk, Set<Long> logsOnDisk) {
    if (tables.keySet().containsAll(tablesOnDisk)) {
      return false;
    }
    long missing = tables.keySet().stream().filter(table -> !tablesOnDisk.contains(table)).count();
    boolean logReplaced =
        !logsOnDisk.contains(logNumber) && logsOnDisk.stream().anyMatch(log -> log > logNumber);
    return logReplaced || missing > (isTorn() ? 0 : 1);
  }

  /** Whether the oldest log that it needs is there. RocksDB records only a lower bound for it. */
  public boolean hasOldestLog(Set<Long> logsOnDisk) {
    return logNumber == 0
        || logsOnDisk.contains(logNumber)
        || (type() == IndexType.ROCKSDB && logsOnDisk.stream().anyMatch(log -> log > logNumber));
  }

  /** Whether the file ends in an incomplete or damaged edit. */
  public boolean isTorn() {
    return end.droppedBytes() > 0;
  }

  /** Refuses a torn last edit, which a closed store cannot have. */
  public void requireWhole() {
    if (isTorn()) {
      throw damaged(end.gap());
    }
  }

  public Path file() {
    return file;
  }

  /** The library that wrote this manifest. */
  public IndexType type() {
    return type;
  }

  /** The records that this state was built from. */
  public List<byte[]> edits() {
    return edits;
  }

  public int level(long table) {
    return Math.toIntExact(levels.get(table));
  }

  /** The log that LevelDB started when it was last opened; 0 for none. */
  public long firstLogNumber() {
    return firstLogNumber;
  }

  /** The file that {@code CURRENT} names, which may be missing; empty if it is malformed. */
  public static Optional<Path> namedInCurrent(Path directory) throws IOException {
    var name = CURRENT.matcher(Files.readString(directory.resolve("CURRENT"), ISO_8859_1));
    return name.matches() ? Optional.of(directory.resolve(name.group(1))) : Optional.empty();
  }

  /** As {@link #namedInCurrent}, but throws {@code CORRUPT} unless the manifest exists. */
  private static Path current(Path directory) throws IOException {
    Optional<Path> named = namedInCurrent(directory);
    if (named.isEmpty()) {
      throw new EngineException(
          Code.CORRUPT,
          directory.resolve("CURRENT") + " does not hold the name of a MANIFEST and a line feed");
    }
    Path manifest = named.get();
    if (!Files.exists(manifest)) {
      throw new EngineException(
          Code.CORRUPT, manifest + ", named in CURRENT, is missing; put it back if you can");
    }
    return manifest;
  }

  /** The tables that belong to the database, by their numbers. */
  public NavigableMap<Long, TableSpan> tables() {
    return tables;
  }

  /** The size of levels 0 and 1, which an open may start to compact. */
  public long firstLevelsBytes() {
    return tables.entrySet().stream()
        .filter(table -> levels.get(table.getKey()) <= 1)
        .mapToLong(table -> table.getValue().bytes())
        .sum();
  }

  /** The oldest log with writes that are not yet in a table; 0 for none. */
  public long logNumber() {
    return logNumber;
  }

  /** Whether the log {@code number} is replayed at an open. */
  public boolean needsLog(long number) {
    return number >= logNumber || (number == previousLogNumber && number != 0);
  }

  /** The highest sequence number that was assigned when the last edit was written. */
  long lastSequence() {
    return lastSequence;
  }

  /** An upper bound for the sequence numbers before the first record of {@link #logNumber}. */
  public long lastSequenceBeforeLog() {
    return lastSequenceBeforeLog;
  }

  public long bytes() {
    return end.validBytes();
  }

  private void read() throws IOException {
    end =
        WalReader.read(
            file,
            Integer.MAX_VALUE,
            (offset, edit, gap) -> {
              if (gap != WalReader.NONE) {
                throw damaged(gap);
              }
              apply(offset, edit);
            });
    // CURRENT names a manifest only after its first complete state was synced.
    if (nextFile == 0) {
      throw damaged(end.validBytes());
    }
  }

  private void apply(long offset, byte[] record) {
    edits.add(record);
    long logBefore = logNumber;
    try {
      VersionEdit.parse(record, new EditApplier());
    } catch (IllegalArgumentException e) {
      throw damaged(offset);
    }
    if (logNumber != logBefore) {
      lastSequenceBeforeLog = lastSequence;
    }
    if (firstLogNumber == 0) {
      firstLogNumber = logNumber;
    }
  }

  private EngineException damaged(long offset) {
    return new EngineException(Code.CORRUPT, file + " is damaged at byte " + offset);
  }

  private static byte[] userKey(byte[] key) {
    return Arrays.copyOf(key, Math.max(0, key.length - Block.KEY_TRAILER_BYTES));
  }

  private final class EditApplier implements VersionEdit.Visitor {

    @Override
    public void comparator(String name) {
      if (!name.equals(COMPARATOR)) {
        throw new EngineException(
            Code.DIRECTORY,
            file + " belongs to a database with the comparator " + name + ", not to a Levee store");
      }
    }

    @Override
    public void logNumber(long number) {
      logNumber = number;
    }

    @Override
    public void previousLogNumber(long number) {
      previousLogNumber = number;
    }

    @Override
    public void nextFile(long number) {
      nextFile = number;
    }

    @Override
    public void lastSequence(long sequence) {
      lastSequence = sequence;
    }

    @Override
    public void rocksDbField() {
      type = IndexType.ROCKSDB;
    }

    /** A table that moves to another level is removed and then added in one edit. */
    @Override
    public void tableRemoved(long level, long table) {
      if (levels.remove(table, level)) {
        tables.remove(table);
      }
    }

    @Override
    public void tableAdded(long level, long table, long bytes, byte[] firstKey, byte[] lastKey) {
      tables.put(table, new TableSpan(bytes, KeyRange.closed(userKey(firstKey), userKey(lastKey))));
      levels.put(table, level);
    }
  }
}
