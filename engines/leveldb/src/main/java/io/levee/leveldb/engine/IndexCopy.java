package io.levee.leveldb.engine;

import static io.levee.leveldb.engine.EngineOptions.ALL_KEYS;

import io.levee.engine.Batch;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.index.IndexReader;
import io.levee.store.ProgressListener;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** What was read from an index in one pass. Two indexes with equal results have equal entries. */
record IndexCopy(long entries, long checksum) {

  static final int BATCH_BYTES = 2 << 20;

  /** Passes all entries of {@code source} to {@code target} in key order, in reused batches. */
  static IndexCopy run(
      IndexReader source, Consumer<Batch> target, String phase, ProgressListener progress)
      throws InterruptedIOException {
    long total = source.approximateSizeBytes(ALL_KEYS);
    long entries = 0;
    CRC32C checksum = new CRC32C();
    ByteBuffer lengths = ByteBuffer.allocate(2 * Integer.BYTES);
    Batch batch = new Batch();
    try (IndexReader.Cursor cursor = source.cursor(ALL_KEYS)) {
      for (cursor.seek(ALL_KEYS.first()); cursor.key() != null; entries++) {
        byte[] key = cursor.key();
        byte[] value = cursor.value();
        checksum.update(lengths.clear().putInt(key.length).putInt(value.length).flip());
        checksum.update(key);
        checksum.update(value);
        batch.put(key, value);
        cursor.next();
        if (batch.sizeBytes() >= BATCH_BYTES || cursor.key() == null) {
          if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("the conversion was interrupted");
          }
          target.accept(batch);
          batch.clear();
          long done = source.approximateSizeBytes(KeyRange.closed(ALL_KEYS.first(), key));
          progress.progress(phase, cursor.key() == null ? total : done, total);
        }
      }
    }
    return new IndexCopy(entries, checksum.getValue());
  }
}
