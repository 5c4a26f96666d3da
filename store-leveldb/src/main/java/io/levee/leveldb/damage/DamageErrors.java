package io.levee.leveldb.damage;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.store.Bytes;
import io.levee.store.PlainText;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Rewrites the {@code CORRUPT} errors of a running store so that they name what cannot be read.
 * Other errors, and those that were rewritten already, are returned as they are. Thread-safe.
 */
public final class DamageErrors {

  private static final String CANNOT_READ = "Cannot read ";

  private record Described(Bytes key, String text) {}

  private final Engine engine;
  private final RecordNames names;

  /** A consumer retries the same message, which must not repeat the search for its id. */
  private volatile Described last;

  public DamageErrors(Engine engine) {
    this.engine = engine;
    this.names = RecordNames.online(engine);
  }

  /** Reads and decodes the record under {@code key}, and names it if that fails. */
  public <T> Optional<T> read(byte[] key, BiFunction<byte[], byte[], T> decoder) {
    try {
      return engine.get(key).map(stored -> decoder.apply(key, stored));
    } catch (StoreException | EngineException e) {
      throw of(e, key);
    }
  }

  /** For a failure while reading the record under {@code key}, or a part of it. */
  public RuntimeException of(RuntimeException failure, byte[] key) {
    if (!isUnnamed(failure)) {
      return failure;
    }
    boolean ofPart = keyOf(failure).filter(part -> !Arrays.equals(part, key)).isPresent();
    return named(
        describe(key),
        ofPart ? EngineException.unreadableValue(key, reason(failure), failure) : failure);
  }

  /** For a failure that may carry a key. If it does not, {@code owner} says what was being read. */
  public RuntimeException of(RuntimeException failure, String owner) {
    return isUnnamed(failure)
        ? named(keyOf(failure).map(this::describe).orElseGet(() -> PlainText.of(owner)), failure)
        : failure;
  }

  /** For a failure of a scan that has read everything before {@code from}. */
  public RuntimeException ofScan(RuntimeException failure, byte[] from) {
    return isUnnamed(failure) ? named(location(failure, from), failure) : failure;
  }

  String location(RuntimeException failure, byte[] from) {
    return keyOf(failure)
        .map(this::describe)
        .orElseGet(() -> "the records at or after " + describe(from));
  }

  private String describe(byte[] key) {
    Described known = last;
    if (known == null || !known.key().equals(Bytes.wrap(key))) {
      try {
        known = new Described(Bytes.wrap(key), names.describe(key));
      } catch (EngineException e) { // the fault that failed the read may also stop the engine
        return "a record whose name cannot be looked up (" + e.detail() + ")";
      }
      last = known;
    }
    return known.text();
  }

  private static boolean isUnnamed(RuntimeException failure) {
    return DamagedMessages.isDamage(failure)
        && !failure.getMessage().startsWith(Code.CORRUPT + ": " + CANNOT_READ);
  }

  private static StoreException named(String what, RuntimeException failure) {
    return new StoreException(Code.CORRUPT, CANNOT_READ + what + ": " + reason(failure), failure);
  }

  static String reason(RuntimeException failure) {
    return engineError(failure).map(EngineException::detail).orElse(failure.getMessage());
  }

  static Optional<byte[]> keyOf(RuntimeException failure) {
    return engineError(failure).flatMap(EngineException::key);
  }

  private static Optional<EngineException> engineError(RuntimeException failure) {
    Throwable error = failure;
    while (error instanceof StoreException) {
      error = error.getCause();
    }
    return error instanceof EngineException e ? Optional.of(e) : Optional.empty();
  }
}
