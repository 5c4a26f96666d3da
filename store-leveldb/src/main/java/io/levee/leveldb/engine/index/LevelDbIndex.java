package io.levee.leveldb.engine.index;

import io.levee.engine.Batch;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.Epoch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fusesource.hawtjni.runtime.Library;
import org.fusesource.leveldbjni.internal.NativeBuffer;
import org.fusesource.leveldbjni.internal.NativeCache;
import org.fusesource.leveldbjni.internal.NativeCompressionType;
import org.fusesource.leveldbjni.internal.NativeDB;
import org.fusesource.leveldbjni.internal.NativeIterator;
import org.fusesource.leveldbjni.internal.NativeOptions;
import org.fusesource.leveldbjni.internal.NativeRange;
import org.fusesource.leveldbjni.internal.NativeReadOptions;
import org.fusesource.leveldbjni.internal.NativeWriteBatch;
import org.fusesource.leveldbjni.internal.NativeWriteOptions;

/**
 * The index on native LevelDB, and the only class that names leveldbjni. It uses the library's
 * lower layer, which has checked exceptions and does not copy entries twice.
 *
 * <p>Using a released native handle crashes the JVM, so callers must keep to the rules for closing
 * in {@link IndexReader}.
 */
public final class LevelDbIndex implements Index {

  /** LevelDB's tuning options, and the directory that its native library is unpacked into. */
  public record Settings(
      long writeBufferBytes,
      long blockCacheBytes,
      int maxOpenFiles,
      int blockBytes,
      boolean snappy,
      Path nativeDirectory) {}

  /** Saves a malloc for each key and value of a batch. */
  private static final int POOL_BYTES = 64 << 10;

  private static final int LEVELS = 7;
  private static final long ABANDON_WAIT_MILLIS = 1000;
  private static final String CORRUPTION = "Corruption";

  /** A system error on a table. The two texts indicate damage; any other error may pass. */
  private static final Pattern TABLE_ERROR =
      Pattern.compile("^IO error: .*[/\\\\](\\d+\\.sst): (Invalid argument|Input/output error)?");

  private static volatile boolean libraryLoaded;

  private final NativeReadOptions reads = new NativeReadOptions().verifyChecksums(true);
  private final Path directory;
  private final Epoch epoch;
  private final NativeNames names;
  private final NativeCache cache;
  private final NativeDB db;
  private final InfoLog infoLog;
  private final CompactionProgress progress;
  private volatile String damagedTable; // searched for once, because the error is sticky

  private LevelDbIndex(
      Path directory, Epoch epoch, NativeNames names, NativeCache cache, NativeDB db) {
    this.directory = directory;
    this.epoch = epoch;
    this.names = names;
    this.cache = cache;
    this.db = db;
    this.infoLog = new InfoLog(epoch.door());
    this.progress = new CompactionProgress(epoch.door());
  }

  /**
   * Unpacks the native library into {@code nativeDirectory} if necessary, and loads it.
   *
   * @throws EngineException {@code NATIVE_LIBRARY} if it does not run on this machine
   */
  public static void loadLibrary(Path nativeDirectory) throws IOException {
    new NativeLibrary(
            Library.getPlatform(),
            NativeDB.LIBRARY.getLibraryFileName(),
            NativeDB.class.getClassLoader(),
            NativeDB.LIBRARY::load)
        .loadFrom(nativeDirectory);
    libraryLoaded = true;
  }

  /**
   * Opens the database in {@code directory}, or creates it if {@code create} is set. LevelDB
   * replays its logs and rewrites its manifest, so the files must have been validated before.
   *
   * @throws EngineException {@code CORRUPT}, {@code LOCKED}, {@code DIRECTORY}, {@code TAKEN_OVER}
   *     or {@code NATIVE_LIBRARY}
   */
  public static LevelDbIndex open(Path directory, Epoch epoch, Settings settings, boolean create)
      throws IOException {
    if (!libraryLoaded) {
      loadLibrary(settings.nativeDirectory());
    }
    NativeNames names = NativeNames.of(epoch);
    NativeCache cache = new NativeCache(settings.blockCacheBytes());
    NativeDB db = null;
    LevelDbIndex index = null;
    try {
      db = NativeDB.open(options(settings, cache, create), names.file());
      DurableFiles.forceRoots(epoch.door());
      index = new LevelDbIndex(directory, epoch, names, cache, db);
      return index;
    } catch (IOException | RuntimeException e) {
      String reason = names.plainMessage(e, directory);
      throw epoch.explain(
          new EngineException(openFailure(reason), directory + " cannot be opened: " + reason, e));
    } finally {
      if (index == null) {
        release(db, cache, names);
      }
    }
  }

  @Override
  public byte[] get(byte[] key) {
    try {
      return db.get(reads, key);
    } catch (NativeDB.DBException e) {
      throw unreadable(key, key, e);
    }
  }

  @Override
  public Cursor cursor(KeyRange range) {
    return new NativeCursor(db.iterator(reads), range.end());
  }

  @Override
  public long approximateSizeBytes(KeyRange range) {
    return db.getApproximateSizes(new NativeRange(range.first(), range.end()))[0];
  }

  @Override
  public void write(Batch batch) {
    epoch.requireCurrent(); // a fenced LevelDB would wait forever for its flush
    NativeWriteBatch updates = new NativeWriteBatch();
    try {
      copy(batch, updates);
      db.write(new NativeWriteOptions().sync(true), updates);
      // LevelDB does not sync the name of a new log. This also fails after a takeover.
      DurableFiles.force(epoch.door());
    } catch (IOException e) {
      throw epoch.explain(writeFailure(e));
    } finally {
      updates.delete();
    }
    infoLog.keepSmall();
  }

  /** LevelDB reports no error here. If the compaction fails, the next write does. */
  @Override
  public void compact(KeyRange range) {
    epoch.requireCurrent();
    db.compactRange(range.first(), range.end());
  }

  @Override
  public long progress() {
    StringBuilder levels = new StringBuilder();
    for (int level = 0; level < LEVELS; level++) {
      levels.append(db.getProperty("leveldb.num-files-at-level" + level)).append(' ');
    }
    return progress.poll(levels.toString());
  }

  /** Deletes the lock file on another thread, because the disk may be what is stuck. */
  @Override
  public void abandon() {
    Thread unlock = new Thread(this::deleteLockFile, "levee-index-abandon");
    unlock.setDaemon(true);
    unlock.start();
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
    if (db.isAllocated()) {
      release(db, cache, names);
    }
  }

  /**
   * Whether a read error may pass. LevelDB opens tables on demand and can run out of descriptors or
   * memory then. Reporting that as damage would make callers skip intact data.
   */
  static boolean isForNow(String reason, Path directory) {
    Matcher error = TABLE_ERROR.matcher(String.valueOf(reason));
    return error.find()
        && error.group(2) == null
        && Files.exists(directory.resolve(error.group(1)));
  }

  /** Without paranoid checks, compaction parses unverified blocks and can abort the JVM. */
  private static NativeOptions options(Settings settings, NativeCache cache, boolean create) {
    return new NativeOptions()
        .createIfMissing(create)
        .errorIfExists(create)
        .paranoidChecks(true)
        .writeBufferSize(settings.writeBufferBytes())
        .maxOpenFiles(settings.maxOpenFiles())
        .blockSize(settings.blockBytes())
        .compression(
            settings.snappy()
                ? NativeCompressionType.kSnappyCompression
                : NativeCompressionType.kNoCompression)
        .cache(cache);
  }

  private static void release(NativeDB db, NativeCache cache, NativeNames names) {
    if (db != null) {
      db.delete();
    }
    cache.delete();
    names.release();
  }

  private static void copy(Batch batch, NativeWriteBatch updates) {
    NativeBuffer.pushMemoryPool(POOL_BYTES);
    try {
      batch.forEach(
          new Batch.Visitor() {
            @Override
            public void put(byte[] key, byte[] value) {
              updates.put(key, value);
            }

            @Override
            public void delete(byte[] key) {
              updates.delete(key);
            }
          });
    } finally {
      NativeBuffer.popMemoryPool();
    }
  }

  private boolean deleteLockFile() {
    try {
      return Files.deleteIfExists(epoch.door().resolve("LOCK"));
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

  /** LevelDB returns the error of a failed compaction before it appends to its log. */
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
    return new EngineException(
        Code.CORRUPT, table + " cannot be compacted: " + reason + ReadErrors.RESTORE, e);
  }

  private EngineException unreadable(byte[] from, byte[] through, IOException e) {
    return epoch.explain(
        ReadErrors.unreadable(
            SuspectTables.between(directory, from, through).orElse(directory),
            names.plainMessage(e, directory),
            !isForNow(e.getMessage(), directory),
            e));
  }

  /** LevelDB's iterator keeps its first error, so a cursor that failed has to be replaced. */
  private final class NativeCursor implements Cursor {
    private final NativeIterator iterator;
    private final byte[] end;
    private byte[] key;

    NativeCursor(NativeIterator iterator, byte[] end) {
      this.iterator = iterator;
      this.end = end;
    }

    @Override
    public void seek(byte[] target) {
      if (!iterator.isAllocated()) {
        throw new IllegalStateException("the cursor is closed");
      }
      key = null;
      try {
        iterator.seek(target);
        readKey();
      } catch (NativeDB.DBException e) {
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
      } catch (NativeDB.DBException e) {
        throw unreadable(current, current, e);
      }
    }

    @Override
    public void next() {
      byte[] previous = requireKey();
      key = null;
      try {
        iterator.next();
        readKey();
      } catch (NativeDB.DBException e) {
        throw unreadable(previous, end, e);
      }
    }

    @Override
    public void close() {
      key = null;
      if (iterator.isAllocated()) {
        iterator.delete();
      }
    }

    private void readKey() throws NativeDB.DBException {
      if (iterator.isValid()) {
        byte[] found = iterator.key();
        key = Arrays.compareUnsigned(found, end) < 0 ? found : null;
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
}
