package io.levee.perf.peer;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import java.nio.file.Path;

/** LevelDB as Levee configures it: the limit for any store that is built on it. */
final class LevelDbKeys implements KeyValueStore {

  private final Engine engine;
  private final Batch batch = new Batch();

  LevelDbKeys(Path directory) {
    engine = LevelDbEngine.open(directory, EngineOptions.defaults()).engine();
  }

  @Override
  public void put(byte[] key, byte[] value) {
    batch.put(key, value);
  }

  @Override
  public void commit() {
    engine.write(batch, Durability.SYNC);
    batch.clear();
  }

  @Override
  public void close() {
    engine.close();
  }
}
