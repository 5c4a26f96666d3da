package io.levee.leveldb.plan.draft;

import io.levee.engine.EngineException;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import io.levee.store.StoreException;
import java.util.Optional;
import java.util.function.Supplier;

/** Distinguishes corrupt stored data from all other failures. */
public final class CorruptionErrors {

  public static final String SET_ASIDE = "levee.skipped";

  private CorruptionErrors() {}

  /** Whether an operator has set the record under {@code key} aside. */
  public static boolean isSetAside(byte[] key, Draft draft) {
    return draft
        .image()
        .collections()
        .find(SET_ASIDE)
        .flatMap(id -> draft.get(Keys.item(id, Bytes.wrap(key))))
        .isPresent();
  }

  /** Whether {@code failure} reports corrupt stored data. */
  public static boolean isCorruption(RuntimeException failure) {
    return failure instanceof StoreException refusal
        ? refusal.code() == StoreException.Code.CORRUPT
        : failure instanceof EngineException e && e.code() == EngineException.Code.CORRUPT;
  }

  /** Returns the result of {@code reading}, or empty if the data is corrupt. */
  public static <T> Optional<T> readUnlessCorrupt(Supplier<T> reading) {
    try {
      return Optional.of(reading.get());
    } catch (StoreException | EngineException e) {
      if (!isCorruption(e)) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
