package io.levee.leveldb.engine.index;

import io.levee.engine.Batch;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.IndexType;
import io.levee.engine.KeyRange;
import io.levee.engine.spi.Database;
import io.levee.engine.spi.DatabaseProvider;
import io.levee.engine.spi.DatabaseSettings;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.format.ReadErrors;
import io.levee.leveldb.engine.index.format.TableFile;
import io.levee.leveldb.engine.index.jni.IndexLibraries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The index on a native library. It adds what neither library has: fencing by the epoch, synced
 * file names, and errors that tell damage from a passing failure and name the file.
 *
 * <p>Using a released native handle crashes the JVM, so callers must keep to the rules for closing
 * in {@link IndexReader}.
 */
public final class NativeIndex implements Index {

  private static final long ABANDON_WAIT_MILLIS = 1000;
  private static final String CORRUPTION = "Corruption";
  private static final String CANNOT_MAP = "No such device"; // ENODEV from mmap

  /** A system error on a table. The two texts indicate damage; any other error may pass. */
  private static final Pattern TABLE_ERROR =
      Pattern.compile("^IO error: .*[/\\\\](\\d+\\.sst): (Invalid argument|Input/output error)?");

  private final Path directory;
  private final Epoch epoch;
  private final EpochSymlink names;
  private final Database db;
  private final ManifestGuard guard; // null for RocksDB
  private final CompactionProgress progress;
  private volatile String damagedTable; // searched for once, because the error is sticky
  private boolean closed;

  private NativeIndex(
      Path directory, Epoch epoch, EpochSymlink names, Database db, ManifestGuard guard) {
    this.directory = directory;
    this.epoch = epoch;
    this.names = names;
    this.db = db;
    this.guard = guard;
    this.progress = new CompactionProgress(epoch.fencedPath());
  }

  /**
   * Opens the database in {@code directory}, or creates it if {@code create} is set. The library
   * replays its logs and rewrites its manifest, so the files must have been validated before.
   *
   * @throws EngineException {@code CORRUPT}, {@code LOCKED}, {@code DIRECTORY}, {@code TAKEN_OVER}
   *     or {@code NATIVE_LIBRARY}
   */
  public static NativeIndex open(
      IndexType type, Path directory, Epoch epoch, DatabaseSettings settings, boolean create)
      throws IOException {
    DatabaseProvider provider = IndexLibraries.load(type, settings.nativeDirectory());
    EpochSymlink names = EpochSymlink.of(epoch);
    Database db = null;
    ManifestGuard guard = null;
    NativeIndex index = null;
    try {
      guard = type == IndexType.LEVELDB ? new ManifestGuard(epoch) : null;
      db = provider.open(names.file(type), settings, create);
      DurableFiles.syncRoots(epoch.fencedPath());
      if (guard != null) {
        guard.start();
      }
      index = new NativeIndex(directory, epoch, names, db, guard);
      return index;
    } catch (IOException | RuntimeException e) {
      String reason = names.plainMessage(e, directory);
      Code code = openFailure(reason);
      if (type == IndexType.LEVELDB && reason.endsWith(CANNOT_MAP)) {
        reason +=
            ". LevelDB needs shared memory maps, which this file system lacks. Install RocksDB and"
                + " use it as the index; 'levee convert' changes that of an existing store";
      }
      throw epoch.explain(new EngineException(code, directory + " cannot be opened: " + reason, e));
    } finally {
      if (index == null) {
        release(db, guard, names);
      }
    }
  }

  @Override
  public byte[] get(byte[] key) {
    try {
      return db.get(key);
    } catch (IOException e) {
      throw unreadable(key, key, e);
    }
  }

  @Override
  public Cursor cursor(KeyRange range) {
    return new NativeCursor(db.iterator(range.end()), range.end());
  }

  @Override
  public long approximateSizeBytes(KeyRange range) {
    return db.approximateSizeBytes(range);
  }

  @Override
  public void write(Batch batch) {
    epoch.requireCurrent(); // a fenced LevelDB would wait forever for its flush
    try {
      db.write(batch);
      // LevelDB does not sync the name of a new log. This also fails after a takeover.
      DurableFiles.sync(epoch.fencedPath());
      checkManifest();
    } catch (IOException e) {
      throw epoch.explain(writeFailure(e));
    }
  }

  @Override
  public void compact(KeyRange range) {
    epoch.requireCurrent();
    try {
      db.compact(range);
      checkManifest();
    } catch (IOException e) {
      throw epoch.explain(writeFailure(e));
    }
  }

  private void checkManifest() throws IOException {
    if (guard != null) {
      guard.check();
    }
  }

  @Override
  public long progress() {
    return progress.poll(db.tableCounts());
  }

  /** Deletes the lock file on another thread, because the disk may be what is stuck. */
  @Override
  public void abandon() {
    Thread unlock =
        Thread.ofPlatform().daemon().name("levee-index-abandon").start(this::deleteLockFile);
    boolean interrupted = Thread.interrupted();
    try {
      unlock.join(ABANDON_WAIT_MILLIS);
    } catch (InterruptedException e) {
      interrupted = true;
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      release(db, guard, names);
    }
  }

  /**
   * Whether a read error may pass. The library opens tables on demand and can run out of
   * descriptors or memory then. Reporting that as damage would make callers skip intact data.
   */
  static boolean isForNow(String reason, Path directory) {
    Matcher error = TABLE_ERROR.matcher(String.valueOf(reason));
    return error.find()
        && error.group(2) == null
        && Files.exists(directory.resolve(error.group(1)));
  }

  private static void release(Database db, ManifestGuard guard, EpochSymlink names) {
    if (db != null) {
      db.close();
    }
    if (guard != null) {
      guard.close();
    }
    names.release();
  }

  private boolean deleteLockFile() {
    try {
      return Files.deleteIfExists(epoch.fencedPath().resolve("LOCK"));
    } catch (IOException e) {
      return false; // the next opening reports that the store is locked
    }
  }

  private static Code openFailure(String reason) {
    if (reason.startsWith(CORRUPTION)) {
      return Code.CORRUPT;
    }
    return reason.startsWith("IO error: lock") ? Code.LOCKED : Code.DIRECTORY;
  }

  /** The library returns the error of a failed compaction before it appends to its log. */
  private EngineException writeFailure(IOException e) {
    String reason = names.plainMessage(e, directory);
    if (!reason.startsWith(CORRUPTION)) {
      return new EngineException(
          Code.FAILED, "the index in " + directory + " cannot be written: " + reason, e);
    }
    String table = damagedTable;
    if (table == null) {
      table = SuspectTables.damaged(directory).orElse(directory);
      damagedTable = table;
    }
    return new EngineException(Code.CORRUPT, table + " cannot be compacted: " + reason, e);
  }

  private EngineException unreadable(byte[] from, byte[] through, IOException e) {
    return epoch.explain(
        ReadErrors.unreadable(
            SuspectTables.between(directory, from, through).orElse(directory),
            names.plainMessage(e, directory),
            !isForNow(e.getMessage(), directory),
            e));
  }

  /** A native iterator keeps its first error, so a cursor that failed has to be replaced. */
  private final class NativeCursor implements Cursor {
    private final Database.Iterator iterator;
    private final byte[] end;
    private byte[] key;
    private boolean released;

    NativeCursor(Database.Iterator iterator, byte[] end) {
      this.iterator = iterator;
      this.end = end;
    }

    @Override
    public void seek(byte[] target) {
      if (released) {
        throw new IllegalStateException("the cursor is closed");
      }
      key = null;
      try {
        key = iterator.seek(target);
      } catch (IOException e) {
        throw unreadable(target, end, e);
      }
    }

    @Override
    public byte[] key() {
      return key;
    }

    @Override
    public byte[] value() {
      byte[] current = requireKey();
      try {
        return iterator.value();
      } catch (IOException e) {
        throw unreadable(current, current, e);
      }
    }

    @Override
    public void next() {
      byte[] previous = requireKey();
      key = null;
      try {
        key = iterator.next();
      } catch (IOException e) {
        throw unreadable(previous, end, e);
      }
    }

    @Override
    public void close() {
      key = null;
      if (!released) {
        released = true;
        iterator.close();
      }
    }

    /** Using an iterator that has no entry crashes the JVM. */
    private byte[] requireKey() {
      if (key == null) {
        throw new IllegalStateException("the cursor has no current entry");
      }
      return key;
    }
  }

  /**
   * Tells background work that advances from work that only retries. The levels change when a flush
   * or compaction ends; until then, each new output table counts as progress.
   *
   * <p>Tables are counted by content. A flush that cannot update the manifest leaves another copy
   * of the same table behind at every retry.
   */
  private static final class CompactionProgress {

    private final Path directory;
    private final Set<Long> fingerprints = new HashSet<>();
    private String levels = "";
    private long firstTable;
    private long steps;

    CompactionProgress(Path directory) {
      this.directory = directory;
    }

    /** The number of steps seen so far, given a description of the current levels. */
    synchronized long poll(String currentLevels) {
      try {
        SortedMap<Long, Path> tables = NumberedFiles.in(directory, NumberedFiles.TABLE);
        if (!currentLevels.equals(levels)) {
          levels = currentLevels;
          firstTable = tables.isEmpty() ? 0 : tables.lastKey();
          fingerprints.clear();
          steps++;
        }
        for (Path table : tables.tailMap(firstTable).values()) {
          long fingerprint = TableFile.fingerprint(table);
          if (fingerprint >= 0 && fingerprints.add(fingerprint)) {
            steps++;
          }
        }
        return steps;
      } catch (IOException | UncheckedIOException e) {
        return steps; // a table was just deleted, or the disk is failing
      }
    }
  }
}
