package io.levee.leveldb.engine;

import io.levee.engine.KeyRange;
import io.levee.store.Bytes;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Small writes that the mirror of the log has, and LevelDB not yet. They are handed over together,
 * and without the values that were replaced or deleted meanwhile: a message that is consumed soon
 * never comes into a table.
 *
 * <p>LevelDB is given as many operations as were written, with the deletion of a key that nobody
 * has for each that a later one has overtaken. So it counts as the mirror does, and {@link LogScan}
 * can hold a mirror against the manifest.
 *
 * <p>Thread-safe: who scans hands over as well. While somebody holds its monitor, nothing is
 * deferred and nothing handed over.
 */
final class DeferredWrites {

  /** To hand over so much takes about a millisecond, for which readers and the writer wait. */
  private static final int MAX_OPERATIONS = 2048;

  private static final int MAX_BYTES = 512 << 10;

  /** Nobody has it, and it lies before the store's keys, where LevelDB finds a place soonest. */
  private static final byte[] FILLER = ForcedMark.key(0);

  private final Database database;
  private final CurrentLog log;
  private final Map<Bytes, Optional<byte[]>> byKey = new LinkedHashMap<>();
  private int operations;
  private int bytes;
  private Throwable failure;

  /** None so far, for a database that writes to {@code log}. */
  DeferredWrites(Database database, CurrentLog log) {
    this.database = database;
    this.log = log;
  }

  /** The value of {@code key} after all writes, deferred or not. */
  Optional<byte[]> get(byte[] key) throws IOException {
    synchronized (this) {
      Optional<byte[]> written = byKey.isEmpty() ? null : byKey.get(Bytes.wrap(key));
      if (written != null) {
        return written.map(byte[]::clone);
      }
    }
    return database.get(key);
  }

  /** A copy of what waits in {@code range}; a deleted key has no value. */
  synchronized NavigableMap<byte[], Optional<byte[]>> within(KeyRange range) {
    NavigableMap<byte[], Optional<byte[]>> found = new TreeMap<>(Arrays::compareUnsigned);
    byKey.forEach(
        (wrapped, value) -> {
          byte[] key = wrapped.toArray();
          if (range.contains(key)) {
            found.put(key, value.map(byte[]::clone));
          }
        });
    return found;
  }

  synchronized boolean isEmpty() {
    return byKey.isEmpty();
  }

  /** Adds {@code batch} to those that wait; answers no when none does, or enough of them. */
  synchronized boolean join(LogBatch batch) {
    boolean joins =
        !isEmpty() && failure == null && operations < MAX_OPERATIONS && bytes < MAX_BYTES;
    if (joins) {
      add(batch);
    }
    return joins;
  }

  /** Defers {@code batch}. The caller has seen to it that the next write begins no other log. */
  synchronized void add(LogBatch batch) {
    operations += batch.operations();
    bytes += batch.sizeBytes();
    batch.forEach(
        (key, value) -> byKey.put(Bytes.wrap(key), Optional.of(value)),
        key -> byKey.put(Bytes.wrap(key), Optional.empty()));
  }

  /**
   * Gives LevelDB all that waits, as one write.
   *
   * @throws IOException also ever after: nobody knows how far LevelDB has counted
   */
  synchronized void handOver() throws IOException {
    if (failure != null) {
      throw new IOException("an earlier write failed: " + failure.getMessage(), failure);
    }
    if (isEmpty()) {
      return;
    }
    LogBatch all = merged();
    try {
      database.write(all);
      if (!log.wrote(all.sizeBytes())) {
        throw new IOException("log " + log.number() + " was begun while writes were deferred");
      }
      byKey.clear();
      operations = 0;
      bytes = 0;
    } catch (IOException | RuntimeException | Error e) {
      failure = e;
      throw e;
    }
  }

  private LogBatch merged() {
    LogBatch all = new LogBatch();
    byKey.forEach(
        (key, value) ->
            value.ifPresentOrElse(
                bytes -> all.put(key.toArray(), bytes), () -> all.delete(key.toArray())));
    while (all.operations() < operations) {
      all.delete(FILLER);
    }
    return all;
  }
}
