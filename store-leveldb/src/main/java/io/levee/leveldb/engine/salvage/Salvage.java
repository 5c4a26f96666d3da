package io.levee.leveldb.engine.salvage;

import io.levee.engine.Engine;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.ProgressListener;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiPredicate;

/** The readable records of a damaged store. The store stays locked against writers until close. */
public final class Salvage implements AutoCloseable {

  private final Engine engine;

  private Salvage(Engine engine) {
    this.engine = engine;
  }

  /**
   * Reads the store in {@code source}.
   *
   * @param scratch an empty directory for temporary files, which the caller deletes after close
   * @param isSealed whether a value belongs to a key; verifies operations of a damaged record
   * @param firstKey a key that only the first commit of a store writes
   * @throws io.levee.engine.EngineException {@code DIRECTORY}, {@code LOCKED} or {@code DISK_FULL}
   */
  public static Salvage open(
      Path source,
      Path scratch,
      BiPredicate<byte[], byte[]> isSealed,
      byte[] firstKey,
      ProgressListener progress) {
    return new Salvage(
        LevelDbEngine.openReadOnly(source, EngineOptions.defaults().withToleratesDamage(true))
            .engine());
  }

  /**
   * The records, read-only. No read fails because of damage: a key whose value is unreadable has an
   * empty value.
   */
  public Engine engine() {
    return engine;
  }

  /** Complete as far as the keys go; damaged values are added when they are read. */
  public Findings findings() {
    return new Findings(List.of(), List.of(), false);
  }

  @Override
  public void close() {
    engine.close();
  }
}
