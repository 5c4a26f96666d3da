package io.levee.leveldb;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.recovery.Recovery;
import io.levee.leveldb.tools.check.StoreScan;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import java.util.List;

/**
 * Every invariant of a store over all of its keys: seals, counters against messages, each index
 * against what it points at and back, chunks, watermarks, fences, leftovers. Reads everything;
 * changes nothing. The store must not be open meanwhile.
 *
 * <p>What cannot be read is a fault itself, and the check goes on behind it. Where the records are
 * damaged that everything else is judged by, only damage is listed.
 */
public final class StoreCheck {

  private StoreCheck() {}

  /**
   * The faults of the store in {@code engine}, at most 100, as sentences; none when it is whole.
   *
   * @throws StoreException {@code NEWER_FORMAT}: what is whole there cannot be judged
   */
  public static List<String> faults(Engine engine) {
    return faults(engine, ProgressListener.NONE);
  }

  /** As {@link #faults(Engine)}, and reports its progress. */
  public static List<String> faults(Engine engine, ProgressListener progress) {
    SurvivingRecords records = new SurvivingRecords(engine);
    byte[] formatKey = Keys.store(FormatRecord.NAME);
    records
        .find(formatKey)
        .ifPresent(stored -> Recovery.requireKnown(FormatRecord.fromBytes(formatKey, stored)));
    return new StoreScan(records, progress, estimateBytes(engine)).run();
  }

  private static long estimateBytes(Engine engine) {
    try {
      return engine.approximateSizeBytes(StoreScan.EVERYTHING);
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.CORRUPT) {
        throw e;
      }
      return 0; // the scan reports the damage
    }
  }
}
