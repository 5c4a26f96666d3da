package io.levee.leveldb.plan.draft;

import io.levee.engine.EngineException;
import io.levee.store.StoreException;
import java.util.Optional;
import java.util.function.Supplier;

/** Tells stored data that cannot be read from all else that goes wrong. */
public final class CorruptionErrors {

  private CorruptionErrors() {}

  /** Whether {@code failure} says that something stored is damaged. */
  public static boolean isCorruption(RuntimeException failure) {
    return failure instanceof StoreException refusal
        ? refusal.code() == StoreException.Code.CORRUPT
        : failure instanceof EngineException e && e.code() == EngineException.Code.CORRUPT;
  }

  /** What is read; empty where that is damaged. */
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
