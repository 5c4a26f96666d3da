package io.levee.leveldb.engine;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.engine.RawEngine;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.engine.Opening.Held;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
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
 * LevelDB behind the engine seam: the one class that names the library, and the only place where
 * its failures become {@link EngineException}s.
 *
 * <p>It talks to the library's lower layer, whose exceptions are checked and whose iterator steps
 * without copying an entry twice. Handles are opened and released within one call; the two that
 * live longer, the database and its cache, are released by {@link #close}. What keeps calls away
 * from a released handle is the guard around this class.
 */
public final class LevelDbEngine implements RawEngine {

  /** With less room above the floor, a write leaves nothing for later that needs any. */
  private static final long ROOM_TO_DEFER_BYTES = 256 << 20;

  /** What LevelDB's log may take when it is given the deferred writes, with what it maps ahead. */
  private static final long ROOM_TO_CATCH_UP_BYTES = 2 << 20;

  /** Parts of a batch are handed over in native memory; taken from a pool, it costs nothing. */
  private static final int POOL_BYTES = 64 << 10;

  private static final String RESTORE = "; restore a backup";

  /**
   * An error of the system with a table. The two texts that are named come of damage; any other, in
   * whatever language, may pass.
   */
  private static final Pattern TABLE_ERROR =
      Pattern.compile("^IO error: (.*\\.sst): (Invalid argument|Input/output error)?");

  private final NativeReadOptions reads = new NativeReadOptions().verifyChecksums(true);
  private final NativeDB db;
  private final NativeCache cache;
  private final Held held;
  private final DurableLog log;
  private final DeferredWrites deferred;
  private final ValueFiles values;
  private final DiskUsage usage;
  private final AtomicBoolean scanned = new AtomicBoolean(); // since the last write
  private boolean writeUnfinished; // one writer at a time, and a close after all of them

  private LevelDbEngine(NativeDB db, NativeCache cache, Held held) throws IOException {
    this.db = db;
    this.cache = cache;
    this.held = held;
    this.log =
        new DurableLog(
            held.epoch().door(), new NativeDatabase(), held.options().writeBufferBytes());
    this.deferred = log.deferred();
    try {
      this.values = new ValueFiles(held, deferred::get);
    } catch (IOException | RuntimeException e) {
      log.close();
      throw e;
    }
    this.usage =
        new DiskUsage(
            held.directory(),
            log::aheadBytes,
            () -> log.writtenBytes() + values.writtenBytes(),
            System::nanoTime);
  }

  /**
   * Opens the store in {@code directory}, and makes one if the directory is missing or empty.
   *
   * @throws EngineException with {@link Code#LOCKED}, {@link Code#DIRECTORY}, {@link Code#CORRUPT},
   *     {@link Code#DISK_FULL} or {@link Code#NATIVE_LIBRARY}; no data was changed then
   */
  public static OpenedEngine open(Path directory, EngineOptions options) {
    return new Opening(directory, true, options, LevelDbEngine::openNative).run();
  }

  /**
   * Opens the store in {@code directory}, and makes none.
   *
   * @throws EngineException as {@link #open}; with {@link Code#DIRECTORY} when there is no store
   */
  public static OpenedEngine openExisting(Path directory, EngineOptions options) {
    return new Opening(directory, false, options, LevelDbEngine::openNative).run();
  }

  private static LevelDbEngine openNative(Held held, boolean create) throws IOException {
    EngineOptions options = held.options();
    Path libraryHome =
        options.nativeDirectory().orElseGet(() -> held.directory().resolve("levee.native"));
    new NativeLibrary(
            Library.getPlatform(),
            NativeDB.LIBRARY.getLibraryFileName(),
            NativeDB.class.getClassLoader(),
            NativeDB.LIBRARY::load)
        .loadFrom(libraryHome);
    NativeCache cache = new NativeCache(options.blockCacheBytes());
    NativeDB db = null;
    LevelDbEngine engine = null;
    try {
      db = NativeDB.open(nativeOptions(options, cache, create), held.names().file());
      DurableFiles.forceRoots(held.directory());
      engine = new LevelDbEngine(db, cache, held);
      return engine;
    } catch (IOException | RuntimeException e) {
      throw held.epoch().explain(refusal(held, e));
    } finally {
      if (engine == null) {
        release(db, cache, held);
      }
    }
  }

  private static void release(NativeDB db, NativeCache cache, Held held) {
    if (db != null) {
      db.delete();
    }
    cache.delete();
    held.names().release();
  }

  private static EngineException refusal(Held held, Exception e) {
    String reason = held.plain(e);
    Code code =
        reason.startsWith("Corruption")
            ? Code.CORRUPT
            : reason.startsWith("IO error: lock") ? Code.LOCKED : Code.DIRECTORY;
    return new EngineException(code, held.directory() + " cannot be opened: " + reason, e);
  }

  /**
   * With its checks on, a merge that fails makes the next write fail. Without them LevelDB tries
   * again for ever, and holds up all writes once enough tables wait.
   */
  private static NativeOptions nativeOptions(
      EngineOptions options, NativeCache cache, boolean create) {
    return new NativeOptions()
        .createIfMissing(create)
        .errorIfExists(create)
        .paranoidChecks(!options.toleratesDamage())
        .writeBufferSize(options.writeBufferBytes())
        .maxOpenFiles(options.maxOpenFiles())
        .blockSize(options.blockBytes())
        .compression(
            options.snappy()
                ? NativeCompressionType.kSnappyCompression
                : NativeCompressionType.kNoCompression)
        .cache(cache);
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    long reader = values.enter();
    try {
      return deferred.get(key).map(stored -> value(key, stored));
    } catch (IOException e) {
      throw unreadable(key, key, e);
    } finally {
      values.leave(reader);
    }
  }

  @Override
  public boolean scan(KeyRange range, ScanVisitor visitor) {
    scanned.set(true);
    long reader = values.enter();
    try {
      ScanVisitor withValues = (key, stored) -> visitor.visit(key, value(key, stored));
      // Merging is the last resort: LevelDB would seek keys that it lacks among a neighbour's dead.
      if (catchUpIfPossible()) {
        return scanAndRelease(db.iterator(reads), range, withValues);
      }
      MergedScan merged;
      NativeIterator iterator;
      synchronized (deferred) { // both as of one moment
        merged = new MergedScan(deferred.within(range), withValues);
        iterator = db.iterator(reads);
      }
      return scanAndRelease(iterator, range, merged) && merged.finish();
    } finally {
      values.leave(reader);
    }
  }

  private boolean scanAndRelease(NativeIterator iterator, KeyRange range, ScanVisitor visitor) {
    byte[] reached = range.first();
    try {
      iterator.seek(range.first());
      while (iterator.isValid()) {
        byte[] key = iterator.key();
        if (Arrays.compareUnsigned(key, range.end()) >= 0) {
          return true;
        }
        if (!visitor.visit(key, iterator.value())) {
          return false;
        }
        reached = key;
        iterator.next();
      }
      return true;
    } catch (NativeDB.DBException e) {
      throw unreadable(reached, range.end(), e);
    } finally {
      iterator.delete();
    }
  }

  private byte[] value(byte[] key, byte[] stored) {
    try {
      return values.value(stored);
    } catch (ValueFile.Damaged e) {
      throw held.epoch()
          .explain(
              EngineException.unreadableValue(
                  key, "a value cannot be read: " + held.plain(e) + RESTORE, e));
    } catch (IOException e) {
      throw held.epoch().explain(unreadable("a value cannot be read: ", false, e));
    }
  }

  @Override
  public void write(Batch batch, Durability durability) {
    boolean sync = durability == Durability.SYNC;
    if (batch.isEmpty() && !sync) {
      return;
    }
    held.space().requireRoomFor(2L * batch.sizeBytes()); // in the log and in its mirror
    writeUnfinished = true;
    try {
      if (!batch.isEmpty()) {
        LogBatch operations = toLog(batch);
        log.write(operations, mayDefer());
      }
      boolean force = sync || values.waitsForForce();
      if (force) {
        log.force();
      }
      log.requireThere();
      if (force) {
        values.forced();
      }
      writeUnfinished = false;
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** What LevelDB is to do for {@code batch}, whose large values are in their files then. */
  private LogBatch toLog(Batch batch) throws IOException {
    LogBatch operations = new LogBatch();
    log.forcedWhileMoreWaits().ifPresent(end -> operations.delete(ForcedMark.key(end)));
    values.write(batch, operations);
    return operations;
  }

  /**
   * LevelDB's own log shall name no file of values that is gone. And where scans and writes take
   * turns, each reader would have to do what the writer left.
   */
  private boolean mayDefer() {
    return !scanned.getAndSet(false)
        && !values.waitsForForce()
        && held.space().hasRoomFor(ROOM_TO_DEFER_BYTES);
  }

  /**
   * Gives LevelDB the deferred writes, and answers whether it has all. Where that is not possible
   * they stay in memory and in the mirror, and the next write tells why.
   */
  private boolean catchUpIfPossible() {
    try {
      if (!deferred.isEmpty()) {
        held.space().requireFree(ROOM_TO_CATCH_UP_BYTES);
        deferred.handOver();
      }
      return true;
    } catch (IOException | EngineException e) {
      return false;
    }
  }

  private EngineException failed(IOException e) {
    return held.epoch().explain(new EngineException(Code.FAILED, held.plain(e), e));
  }

  @Override
  public void compact(KeyRange range) {
    held.epoch().requireCurrent(); // LevelDB would try for ever to write a table
    held.space().requireFree(log.lengthBytes() + ROOM_TO_CATCH_UP_BYTES); // for that table
    try {
      log.compact(() -> db.compactRange(range.first(), range.end()));
    } catch (IOException e) {
      throw failed(e);
    }
    usage.forget();
  }

  @Override
  public long approximateSizeBytes(KeyRange range) {
    long inTables = db.getApproximateSizes(new NativeRange(range.first(), range.end()))[0];
    return inTables + (values.isAllIn(range) ? values.bytes() : 0);
  }

  @Override
  public long diskBytes() {
    return usage.bytes();
  }

  @Override
  public long usableDiskBytes() {
    return held.space().usableBytes();
  }

  @Override
  public void close() {
    boolean logIsWhole = false;
    try {
      // Also after a write that failed: it may have been the mirror that did.
      logIsWhole = catchUpIfPossible() && !writeUnfinished;
    } finally {
      close(logIsWhole);
    }
  }

  /** Unless LevelDB's log is whole the mirrors stay, and are read as after a crash. */
  private void close(boolean logIsWhole) {
    db.delete();
    cache.delete();
    try {
      letGo();
      log.close();
      if (logIsWhole) {
        markClosed();
      } else if (!writeUnfinished && log.isLogThere()) { // not deleted whole, nor taken over
        log.requireThere(); // it alone has the last writes
      }
    } catch (IOException e) {
      throw new EngineException(Code.DIRECTORY, held.plain(e), e);
    } finally {
      release();
    }
  }

  /** Deletes the values that nobody needs, so that {@link #markClosed} does not note them. */
  private void letGo() {
    try {
      values.close();
      if (!writeUnfinished && held.lock().isOn(held.directory())) {
        log.force();
        values.forced();
      }
    } catch (IOException e) {
      // They stay, and a later session finds them.
    }
  }

  /** Not where another directory has taken the place of the one that was opened. */
  private void markClosed() {
    try {
      if (held.lock().isOn(held.directory())
          && log.isLogThere()
          && CloseMarker.writeIfPossible(held.epoch().door())) {
        MirroredLogs.delete(held.epoch().door());
      }
    } catch (IOException e) {
      // The directory is gone, and what was in it cannot be noted.
    }
  }

  private void release() {
    held.names().release();
    try {
      held.lock().close();
    } catch (IOException e) {
      throw new EngineException(
          Code.DIRECTORY, "the lock of " + held.directory() + " is not released: " + e, e);
    }
  }

  private EngineException unreadable(byte[] from, byte[] through, IOException e) {
    String place = SuspectTables.between(held.directory(), from, through).orElse(held.directory());
    return held.epoch()
        .explain(unreadable(place + " cannot be read: ", !isForNow(e.getMessage()), e));
  }

  /**
   * LevelDB opens a table when it needs it, and may be out of files or memory then. Who takes that
   * for damage passes over what is whole.
   */
  static boolean isForNow(String reason) {
    Matcher said = TABLE_ERROR.matcher(String.valueOf(reason));
    return said.find() && said.group(2) == null && Files.exists(Path.of(said.group(1)));
  }

  private EngineException unreadable(String what, boolean damaged, Exception e) {
    return new EngineException(
        damaged ? Code.CORRUPT : Code.FAILED,
        what + held.plain(e) + (damaged ? RESTORE : "; open the store again"),
        e);
  }

  private final class NativeDatabase implements Database {
    @Override
    public Optional<byte[]> get(byte[] key) throws IOException {
      return Optional.ofNullable(db.get(reads, key));
    }

    @Override
    public void write(LogBatch batch) throws IOException {
      NativeWriteBatch updates = new NativeWriteBatch();
      NativeBuffer.pushMemoryPool(POOL_BYTES);
      try {
        batch.forEach(updates::put, updates::delete);
        db.write(new NativeWriteOptions().sync(false), updates);
      } finally {
        NativeBuffer.popMemoryPool();
        updates.delete();
      }
    }
  }
}
