package io.levee.leveldb.engine.index;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks the logs before LevelDB opens them, without changing them: LevelDB skips what it cannot
 * read, and keeps what lies behind.
 *
 * <p>Each record of a log is a batch and begins with its sequence number (u64) and its number of
 * operations (u32, both little-endian). Numbers are dense over all logs, so a batch that is missing
 * shows. What is found is one of three:
 *
 * <ul>
 *   <li><b>whole</b>: the batches follow each other, up to the zeros that LevelDB has reserved;
 *   <li><b>a torn tail</b>: no batch lies behind what cannot be read, or only such as were written
 *       before that was forced, as their {@link SyncMark}s say. It was being written when the
 *       process or the machine stopped; it is left out and its bytes are reported;
 *   <li><b>damaged</b>: another batch lies behind what cannot be read, or is missing between two
 *       others. This is refused, and the place is named.
 * </ul>
 *
 * <p>A newest log that was cut off between two batches looks whole. After a close the {@link
 * CloseMarker} tells; after a crash, where the manifest was written after the lost batches, they
 * are counted as {@link Result#missingOperations}.
 */
final class LogScan {

  /**
   * What a scan has found.
   *
   * @param droppedTailBytes the bytes of the torn tail
   * @param missingOperations operations that were given a number and are in no log
   * @param logs the valid part of each log, by log number
   * @param hasTails whether a file goes on after its last batch, if only with zeros. LevelDB
   *     refuses some of these tails and reads past others
   */
  record Result(
      long droppedTailBytes,
      long missingOperations,
      SortedMap<Long, LogPrefix> logs,
      boolean hasTails) {}

  private long lastSequence;
  private boolean anyBatch;

  private LogScan(long lastSequence) {
    this.lastSequence = lastSequence;
  }

  /** Scans {@code logs}, which are the ones that {@code manifest} needs. */
  static Result scan(Manifest manifest, SortedMap<Long, LogPrefix> logs) throws IOException {
    LogScan scan = new LogScan(manifest.lastSequenceBeforeLog());
    SortedMap<Long, LogPrefix> valid = new TreeMap<>();
    long droppedBytes = 0;
    boolean hasTails = false;
    for (Map.Entry<Long, LogPrefix> log : logs.entrySet()) {
      Path file = log.getValue().file();
      LogReader.End end =
          LogReader.read(
              log.getValue(),
              BatchHeader.BYTES,
              (offset, head, gap) -> scan.batch(file, offset, head, gap));
      valid.put(log.getKey(), new LogPrefix(file, end.validBytes()));
      droppedBytes += end.droppedBytes();
      hasTails |= end.gap() != LogReader.NONE;
    }
    long missing = Math.max(0, manifest.lastSequence() - scan.lastSequence);
    return new Result(droppedBytes, missing, valid, hasTails);
  }

  private void batch(Path log, long offset, byte[] head, long gap) {
    BatchHeader batch =
        BatchHeader.parse(offset, head)
            .orElseThrow(() -> damaged(log, offset, "holds a record that is not a write batch"));
    if (gap == LogReader.NONE) {
      requireDense(log, offset, batch.sequence());
      lastSequence = batch.lastSequence();
      anyBatch = true;
    } else if (batch.canFollowGap(gap, lastSequence, anyBatch) && batch.syncedEnd() > gap) {
      throw damaged(log, gap, "cannot be read there, but holds a later batch at byte " + offset);
    }
  }

  /** The first batch may be older than the last edit of the manifest; the others follow it. */
  private void requireDense(Path log, long offset, long sequence) {
    boolean dense = anyBatch ? sequence == lastSequence + 1 : sequence <= lastSequence + 1;
    if (!dense) {
      throw damaged(
          log,
          offset,
          "holds operation " + sequence + " next, but the one before was " + lastSequence);
    }
  }

  private static EngineException damaged(Path log, long offset, String what) {
    return new EngineException(
        Code.CORRUPT, log + " is damaged at byte " + offset + ": it " + what);
  }
}
