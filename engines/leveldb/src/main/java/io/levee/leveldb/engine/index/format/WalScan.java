package io.levee.leveldb.engine.index.format;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Validates the logs without changing them. This runs before LevelDB opens them, because LevelDB
 * skips unreadable records and applies the later ones.
 *
 * <p>Each record is a write batch with a {@link BatchHeader}. Sequence numbers are consecutive
 * across all logs, so a missing batch is detected. There are three outcomes:
 *
 * <ul>
 *   <li><b>Intact</b>: the batches are consecutive, up to the zeros that LevelDB has preallocated.
 *   <li><b>Torn tail</b>: no batch follows the unreadable bytes, or only batches whose sync mark
 *       shows that those bytes were not yet synced. A crash interrupted the write, so the tail is
 *       dropped and its length is reported.
 *   <li><b>Damaged</b>: any other batch follows unreadable bytes, or one is missing between two
 *       others. The scan throws {@code CORRUPT} with the file and offset.
 * </ul>
 *
 * <p>If the newest log was truncated between two batches, it looks intact. After a clean close, the
 * {@code CloseMarker} detects that. After a crash, the lost operations are counted in {@link
 * Result#missingOperations} if the manifest was written after them.
 */
public final class WalScan {

  /**
   * The result of a scan.
   *
   * @param droppedTailBytes the bytes of the torn tail
   * @param missingOperations operations that the manifest has counted but no log holds
   * @param logs the valid part of each log, by log number
   * @param hasTails whether a log has bytes after its last batch, even zeros. LevelDB refuses some
   *     of these tails and reads past others
   */
  public record Result(
      long droppedTailBytes,
      long missingOperations,
      SortedMap<Long, WalPrefix> logs,
      boolean hasTails) {}

  private long lastSequence;
  private boolean anyBatch;

  private WalScan(long lastSequence) {
    this.lastSequence = lastSequence;
  }

  /** Scans {@code logs}, which are the ones that {@code manifest} needs. */
  public static Result scan(Manifest manifest, SortedMap<Long, WalPrefix> logs) throws IOException {
    WalScan scan = new WalScan(manifest.lastSequenceBeforeLog());
    SortedMap<Long, WalPrefix> valid = new TreeMap<>();
    long droppedBytes = 0;
    boolean hasTails = false;
    for (Map.Entry<Long, WalPrefix> log : logs.entrySet()) {
      Path file = log.getValue().file();
      WalReader.End end =
          WalReader.read(
              log.getValue(),
              BatchHeader.BYTES,
              (offset, head, gap) -> scan.batch(file, offset, head, gap));
      valid.put(log.getKey(), new WalPrefix(file, end.validBytes()));
      droppedBytes += end.droppedBytes();
      hasTails |= end.gap() != WalReader.NONE;
    }
    long missing = Math.max(0, manifest.lastSequence() - scan.lastSequence);
    return new Result(droppedBytes, missing, valid, hasTails);
  }

  private void batch(Path log, long offset, byte[] head, long gap) {
    BatchHeader batch =
        BatchHeader.parse(offset, head)
            .orElseThrow(() -> damaged(log, offset, "holds a record that is not a write batch"));
    if (gap == WalReader.NONE) {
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
