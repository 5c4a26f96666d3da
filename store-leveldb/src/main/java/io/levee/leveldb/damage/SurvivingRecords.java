package io.levee.leveldb.damage;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.plan.draft.CorruptionErrors;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Reads the readable records of a damaged store. Where an engine scan fails, this class reports the
 * gap and continues after it.
 *
 * <p>It returns no key inside a gap, even if another table has one: the damaged block may hold a
 * newer value or a tombstone.
 */
public final class SurvivingRecords {

  /** Receives the unreadable parts of a scan. */
  public interface GapListener {
    /**
     * Reports an unreadable range between two keys.
     *
     * @param before the last key before the gap, or null
     * @param after the first key after the gap, or null
     * @param reason the engine's error message
     */
    void gap(byte[] before, byte[] after, String reason);

    /**
     * Only the value of {@code key} cannot be read. Returns true if the listener has dealt with it,
     * and false to make it part of a gap.
     */
    default boolean unreadableValue(byte[] key, String reason) {
      return false;
    }
  }

  private final Engine engine;

  public SurvivingRecords(Engine engine) {
    this.engine = engine;
  }

  /** Visits every record of {@code range} that can be read, those with a broken seal included. */
  public void scanAll(KeyRange range, ScanVisitor visitor, GapListener listener) {
    new Pass(range, visitor, listener).run();
  }

  /** Visits every readable record of {@code range} whose seal is intact. */
  public void scan(KeyRange range, ScanVisitor visitor) {
    scanAll(
        range,
        (key, value) -> !Seal.isIntact(key, value) || visitor.visit(key, value),
        (before, after, reason) -> {});
  }

  /** As {@link #scan}, to the end of {@code range}. */
  public void forEach(KeyRange range, BiConsumer<byte[], byte[]> action) {
    scan(
        range,
        (key, value) -> {
          action.accept(key, value);
          return true;
        });
  }

  /** Visits the keys of {@code range}, whatever their values. Returns false if some are lost. */
  boolean scanKeys(KeyRange range, Consumer<byte[]> visitor) {
    boolean[] complete = {true};
    scanAll(
        range,
        (key, value) -> {
          visitor.accept(key);
          return true;
        },
        new GapListener() {
          @Override
          public void gap(byte[] before, byte[] after, String reason) {
            complete[0] = false;
          }

          @Override
          public boolean unreadableValue(byte[] key, String reason) {
            visitor.accept(key);
            return true;
          }
        });
    return complete[0];
  }

  /** Whether {@code key} is known to be absent. False if the lookup meets damage. */
  public boolean isMissing(byte[] key) {
    try {
      return engine.get(key).isEmpty();
    } catch (EngineException e) {
      return refuseUnlessUnreadable(e);
    }
  }

  /** Returns the value of {@code key}, or empty if it is absent or damaged. */
  public Optional<byte[]> find(byte[] key) {
    return read(key).filter(value -> Seal.isIntact(key, value));
  }

  /** As {@link #find(byte[])}, decoded. */
  public <T> Optional<T> find(byte[] key, BiFunction<byte[], byte[], T> decoder) {
    return find(key)
        .flatMap(value -> CorruptionErrors.readUnlessCorrupt(() -> decoder.apply(key, value)));
  }

  private Optional<byte[]> read(byte[] key) {
    try {
      return engine.get(key);
    } catch (EngineException e) {
      refuseUnlessUnreadable(e);
      return Optional.empty();
    }
  }

  private static boolean refuseUnlessUnreadable(EngineException e) {
    if (e.code() != Code.CORRUPT) {
      throw e;
    }
    return false;
  }

  /** One pass over a range. It starts a new engine scan after each gap. */
  private final class Pass {
    private final KeyRange range;
    private final ScanVisitor visitor;
    private final GapListener listener;
    private byte[] from;
    private byte[] visited;
    private byte[] gapBefore;
    private String gapReason;
    private EngineException failure;

    Pass(KeyRange range, ScanVisitor visitor, GapListener listener) {
      this.range = range;
      this.visitor = visitor;
      this.listener = listener;
      this.from = range.first();
    }

    void run() {
      while (!isReadToTheEnd()) {
        stepOverDamage();
      }
      endGap(null);
    }

    private boolean isReadToTheEnd() {
      if (Arrays.compareUnsigned(from, range.end()) >= 0) {
        return true; // even an empty scan fails if the damage goes on past the range
      }
      try {
        engine.scan(KeyRange.closedOpen(from, range.end()), this::visit);
        return true;
      } catch (EngineException e) {
        failure = e;
        return refuseUnlessUnreadable(e);
      }
    }

    private boolean visit(byte[] key, byte[] value) {
      endGap(key);
      visited = key;
      if (Arrays.compareUnsigned(key, from) >= 0) { // a damaged index may return keys out of order
        from = Arrays.copyOf(key, key.length + 1);
      }
      return visitor.visit(key, value);
    }

    private void stepOverDamage() {
      Optional<byte[]> key = failure.key().filter(at -> Arrays.compareUnsigned(at, from) >= 0);
      if (gapReason == null
          && key.isPresent()
          && listener.unreadableValue(key.get(), failure.detail())) {
        visited = key.get();
        from = Arrays.copyOf(visited, visited.length + 1);
        return;
      }
      byte[] resumed = DamagedRangeSearch.firstFrom(engine, KeyRange.closedOpen(from, range.end()));
      if (gapReason == null) {
        gapBefore = visited;
        gapReason = reason(KeyRange.closedOpen(from, resumed));
      }
      from = resumed;
    }

    /** Scans only the gap, so that the error names as few tables as possible. */
    private String reason(KeyRange gap) {
      try {
        engine.scan(gap, (key, value) -> true);
        return "a read failed, but succeeded when retried";
      } catch (EngineException e) {
        return e.detail();
      }
    }

    private void endGap(byte[] after) {
      if (gapReason != null) {
        listener.gap(gapBefore, after, gapReason);
        gapReason = null;
      }
    }
  }
}
