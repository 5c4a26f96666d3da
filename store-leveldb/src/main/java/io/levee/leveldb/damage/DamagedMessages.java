package io.levee.leveldb.damage;

import io.levee.leveldb.measure.StoreLog;
import io.levee.leveldb.plan.draft.CorruptionErrors;
import io.levee.store.Bytes;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The policy for unreadable messages and collection items. By default a page ends before them; with
 * {@code skipDamagedMessages}, it skips them. They stay in the store and in its counters.
 *
 * <p>Each skipped location is logged once while the store is open, up to {@link #MAX_REMEMBERED}.
 */
public final class DamagedMessages {

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);
  private static final int MAX_REMEMBERED = 10_000;

  private final boolean skipped;
  private final Set<Bytes> logged = ConcurrentHashMap.newKeySet();

  public DamagedMessages(boolean skipped) {
    this.skipped = skipped;
  }

  /** Whether {@code failure} reports damage, and damage is to be skipped. */
  public boolean skips(RuntimeException failure) {
    return skipped && isDamage(failure);
  }

  public static boolean isDamage(RuntimeException failure) {
    return CorruptionErrors.isCorruption(failure);
  }

  /** Logs what a scan skips, after it has read everything before {@code from}. */
  public void logSkipped(byte[] from, RuntimeException failure, DamageErrors errors) {
    Bytes location = Bytes.wrap(DamageErrors.keyOf(failure).orElse(from));
    if (logged.size() < MAX_REMEMBERED && logged.add(location)) {
      log.error(
          "Skipping unreadable data at {}. It remains in the store. Cause: {}",
          errors.location(failure, from),
          DamageErrors.reason(failure));
    }
  }
}
