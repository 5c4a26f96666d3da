package io.levee.leveldb.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The log of a store as a power cut leaves it. LevelDB is never asked to force its own; each of its
 * logs has a {@link LogMirror} that is, and that takes its place after a crash:
 *
 * <pre>
 *   000012.log  000012.mirror    being turned into a table, after which LevelDB deletes the log
 *   000014.log  000014.mirror    the current one
 * </pre>
 *
 * <p>A small write goes to the mirror at once, and to LevelDB later ({@link DeferredWrites}). It
 * has to reach the log of that very mirror, for a mirror is not read any more once its log is a
 * table. So <b>LevelDB never begins a log while writes are deferred</b>. It begins one
 *
 * <ul>
 *   <li>before a write that finds the memory table full: an empty write lets it do so before the
 *       first is deferred, and all that are deferred are its next write;
 *   <li>for a compaction: nothing is deferred from before its beginning to its end.
 * </ul>
 *
 * <p>Of a store that is open there is always a mirror, and none of one that was closed. A mirror is
 * deleted some time after its log. Thread-safe: a compaction begins another log beside the writer.
 */
final class DurableLog implements AutoCloseable {

  /** A larger write is as cheap alone as with others. */
  static final int MAX_DEFERRED_BYTES = 64 << 10;

  /**
   * By so much a mirror may be longer than its log. An opening on a full disk has the space of the
   * log and the ballast to make a table of the mirror; this is half of the usual ballast. Where
   * that is smaller, so is the write buffer.
   */
  private static final long MAX_LEAD_BYTES = 8 << 20;

  private final Path directory;
  private final Database database;
  private final long maxLeadBytes;
  private final CurrentLog current;
  private final DeferredWrites deferred;
  private final InfoLog infoLog;
  private final AtomicLong writtenBytes = new AtomicLong();
  private volatile long mirrorAheadBytes;
  private LogMirror mirror;
  private long mirrored; // the number of the log whose mirror that is
  private long nextSequence; // of the next operation; 0 until LevelDB has told
  private int compactions; // that are under way
  private Throwable failure;

  /** Begins the first mirror of a database that was just opened in {@code directory}. */
  DurableLog(Path directory, Database database, long writeBufferBytes) throws IOException {
    this.directory = directory;
    this.database = database;
    this.maxLeadBytes = Math.min(MAX_LEAD_BYTES, writeBufferBytes / 4);
    this.infoLog = new InfoLog(directory);
    this.current = new CurrentLog(directory);
    this.deferred = new DeferredWrites(database, current);
    this.mirrored = current.number();
    try {
      this.mirror = LogMirror.begin(NumberedFiles.in(directory, NumberedFiles.LOG).get(mirrored));
      DurableFiles.force(directory);
    } catch (IOException | RuntimeException e) {
      current.close();
      throw e;
    }
  }

  /** What LevelDB does not have yet. Who asks there does not wait for a force. */
  DeferredWrites deferred() {
    return deferred;
  }

  /**
   * When this returns, {@code batch} can be read and survives the death of the process.
   *
   * @param mayDefer whether it is safe to leave a part of the writing for later
   */
  synchronized void write(LogBatch batch, boolean mayDefer) throws IOException {
    orNeverAgain(
        () -> {
          while (nextSequence == 0) { // once, unless a compaction begins a log in between
            writeThrough(new LogBatch());
            nextSequence = current.firstSequence();
          }
          if (mayDefer && canDefer(batch)) {
            defer(batch);
          } else {
            writeThrough(batch);
          }
          nextSequence += batch.operations();
        });
    writtenBytes.addAndGet(batch.sizeBytes());
  }

  private boolean canDefer(LogBatch batch) {
    return compactions == 0
        && batch.sizeBytes() <= MAX_DEFERRED_BYTES
        && mirror.endOffset() - current.endOffset() < maxLeadBytes;
  }

  private void defer(LogBatch batch) throws IOException {
    if (!deferred.join(batch)) {
      writeThrough(new LogBatch());
      deferred.add(batch);
    }
    mirror(batch);
  }

  private void writeThrough(LogBatch batch) throws IOException {
    deferred.handOver();
    database.write(batch);
    if (current.wrote(batch.sizeBytes())) {
      mirror(batch);
    } else {
      follow(batch);
    }
  }

  private void mirror(LogBatch batch) throws IOException {
    if (batch.operations() > 0) {
      mirror.append(out -> batch.writeTo(out, nextSequence));
    }
  }

  /** When this returns, all that was written survives a power cut. */
  synchronized void force() throws IOException {
    orNeverAgain(() -> mirror.force());
  }

  /**
   * Up to where the current log survives a power cut, when it has more; empty when all of it does.
   */
  synchronized OptionalLong forcedWhileMoreWaits() {
    return mirror.forcedWhileMoreWaits();
  }

  /**
   * Refuses where the mirror is not found any more. Asked after each write and before its answer:
   * its name is that of one {@link Epoch}, and leads nowhere when another has begun.
   *
   * <p>Nobody may ask for the file's attributes that often: see {@link CurrentLog}.
   */
  synchronized void requireThere() throws IOException {
    if (!Files.exists(mirror.path())) {
      throw new IOException(mirror.path() + " was moved or deleted while it was in use");
    }
  }

  /** Whether LevelDB's logs, which it has released, can do without the mirrors. */
  synchronized boolean isLogThere() {
    return Files.exists(LogMirror.logOf(mirror.path()));
  }

  /**
   * Runs a compaction, beside which writes go on, and gives back the space of what it has turned
   * into tables.
   */
  void compact(Runnable compaction) throws IOException {
    beginCompaction();
    try {
      compaction.run();
    } finally {
      endCompaction();
    }
  }

  private synchronized void beginCompaction() throws IOException {
    orNeverAgain(deferred::handOver);
    compactions++;
  }

  private synchronized void endCompaction() throws IOException {
    compactions--;
    orNeverAgain(
        () -> {
          current.follow();
          follow(new LogBatch());
          deleteFormer();
        });
  }

  @FunctionalInterface
  private interface Work {
    void run() throws IOException;
  }

  /**
   * A system reports once that it could not write something. Whoever forced the file again would be
   * told that all is well.
   */
  private void orNeverAgain(Work work) throws IOException {
    if (failure != null) {
      throw new IOException("an earlier write to the log failed: " + failure.getMessage(), failure);
    }
    try {
      work.run();
    } catch (IOException | RuntimeException | Error e) {
      failure = e;
      throw e;
    }
    mirrorAheadBytes = mirror.aheadBytes();
  }

  /**
   * Mirrors the logs up to the current one. Each mirror is whole and forced before the next begins:
   * a power cut must not leave a write and take an earlier one.
   *
   * @param batch the only write that the newer logs can have; where none has it, it is in a table
   */
  private void follow(LogBatch batch) throws IOException {
    long newest = current.number();
    if (mirrored == newest) {
      return;
    }
    SortedMap<Long, Path> logs = NumberedFiles.in(directory, NumberedFiles.LOG);
    logs.putIfAbsent(newest, directory.resolve(NumberedFiles.logName(newest)));
    for (Path log : logs.subMap(mirrored + 1, newest + 1).values()) {
      mirror.force();
      LogMirror next = LogMirror.begin(log);
      mirror.close();
      mirror = next;
      if (hasRecord(log)) {
        mirror(batch);
      }
    }
    mirrored = newest;
    DurableFiles.force(directory);
    deleteFormer();
    infoLog.keepSmall();
  }

  private static boolean hasRecord(Path log) throws IOException {
    try {
      return Files.size(log) > 0;
    } catch (NoSuchFileException e) {
      return false; // LevelDB has deleted it meanwhile: all of it lies in tables
    }
  }

  /** LevelDB deletes a log when what it holds is in tables, for good. */
  private void deleteFormer() throws IOException {
    Map<Long, Path> mirrors = NumberedFiles.in(directory, NumberedFiles.MIRROR);
    mirrors.values().remove(mirror.path());
    mirrors.keySet().removeAll(NumberedFiles.in(directory, NumberedFiles.LOG).keySet());
    for (Path former : mirrors.values()) {
      Files.deleteIfExists(former);
    }
  }

  /** How much was written since the current log began. */
  synchronized long lengthBytes() {
    return mirror.endOffset();
  }

  /** The bytes of the mirror that hold no record yet. */
  long aheadBytes() {
    return mirrorAheadBytes;
  }

  /** What was written to mirrors since the database was opened. */
  long writtenBytes() {
    return writtenBytes.get();
  }

  /** Leaves the files as they are. */
  @Override
  public synchronized void close() throws IOException {
    try (current) {
      mirror.close();
    }
  }
}
