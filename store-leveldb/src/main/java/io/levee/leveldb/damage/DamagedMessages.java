package io.levee.leveldb.damage;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.measure.StoreLog;
import io.levee.leveldb.plan.draft.CorruptionErrors;
import io.levee.leveldb.visible.VisibleCollections;
import io.levee.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The policy for unreadable messages and collection items. By default a page ends before them; with
 * {@code skipDamagedMessages}, it skips them. They stay in the store and in its counters.
 *
 * <p>Pages also skip the records that an operator has set aside, for as long as those are
 * unreadable. Only a read that has failed looks them up.
 *
 * <p>Each skipped location is logged once while the store is open, up to {@link #MAX_REMEMBERED}.
 */
public final class DamagedMessages {

  /** The collection that has, under each set-aside record's key, its message's id or nothing. */
  public static final String SET_ASIDE = CorruptionErrors.SET_ASIDE;

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);
  private static final int MAX_REMEMBERED = 10_000;

  private final boolean skipped;
  private final Engine engine;
  private final VisibleCollections collections;
  private final AtomicBoolean setAsideLogged = new AtomicBoolean();
  private final Set<Bytes> logged = ConcurrentHashMap.newKeySet();

  public DamagedMessages(boolean skipped, Engine engine, VisibleCollections collections) {
    this.skipped = skipped;
    this.engine = engine;
    this.collections = collections;
  }

  /** The key of the one record that made a scan fail, if the failure names it. */
  public static Optional<byte[]> keyOf(RuntimeException failure) {
    return DamageErrors.keyOf(failure);
  }

  /** Returns the key at which a scan has failed, if its record is set aside. */
  public Optional<byte[]> setAside(RuntimeException failure) {
    Optional<byte[]> key = keyOf(failure).filter(this::isSetAside);
    if (key.isPresent() && setAsideLogged.compareAndSet(false, true)) {
      log.warn(
          "Leaving out the damaged messages that 'levee skip' has set aside. 'levee repair' lists and removes them.");
    }
    return key;
  }

  boolean isSetAside(byte[] key) {
    return collections
        .find(SET_ASIDE)
        .flatMap(view -> engine.get(Keys.item(view.id(), Bytes.wrap(key))))
        .isPresent();
  }

  List<byte[]> setAsideIn(KeyRange range) {
    List<byte[]> keys = new ArrayList<>();
    collections
        .find(SET_ASIDE)
        .ifPresent(view ->
            engine.scan(
                Keys.items(view.id(), Bytes.wrap(range.first()), Bytes.wrap(range.end())),
                (key, value) -> keys.add(Keys.userKeyOf(key).toArray())));
    return keys;
  }

  boolean isUnreadable(byte[] key) {
    return !CorruptionErrors.readUnlessCorrupt(
            () -> engine.get(key).map(value -> Seal.isIntact(key, value)).orElse(true))
        .orElse(false);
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
