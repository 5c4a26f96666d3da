package io.levee.engine.spi;

import io.levee.engine.Batch;
import io.levee.engine.KeyRange;
import java.io.IOException;

/**
 * A thin binding to an open native database. Thread-safe, but using it or an iterator during or
 * after its close may crash the JVM.
 *
 * <p>The message of an {@link IOException} is a status in LevelDB's notation. It begins with {@code
 * Corruption} for damage, {@code IO error: lock} for a locked database, and {@code IO error} for
 * other system errors.
 */
public interface Database extends AutoCloseable {

  /** An iterator over a snapshot. Used by one thread, and closed before its database. */
  interface Iterator extends AutoCloseable {

    /** Moves to the first key at or after {@code target} and returns it; null if there is none. */
    byte[] seek(byte[] target) throws IOException;

    /** Moves to the next key and returns it; null if there is none. Requires a current key. */
    byte[] next() throws IOException;

    /** Requires a current key. */
    byte[] value() throws IOException;

    @Override
    void close();
  }

  /** The value of {@code key}, or null. Verifies checksums, as all reads do. */
  byte[] get(byte[] key) throws IOException;

  /** Takes a snapshot of the keys before {@code end}. */
  Iterator iterator(byte[] end);

  long approximateSizeBytes(KeyRange range);

  /** Applies {@code batch} atomically and syncs the database's log. */
  void write(Batch batch) throws IOException;

  /** Compacts {@code range}. A failure is reported here or by the next write. */
  void compact(KeyRange range) throws IOException;

  /** A text that changes when the number of tables in a level does. */
  String tableCounts();

  @Override
  void close();
}
