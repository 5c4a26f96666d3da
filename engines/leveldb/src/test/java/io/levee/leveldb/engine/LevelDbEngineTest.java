package io.levee.leveldb.engine;

import io.levee.engine.Engine;
import io.levee.testkit.EngineContract;
import java.nio.file.Path;

/** An engine that keeps every value but the empty ones in the commit log. */
final class LevelDbEngineTest extends EngineContract {

  @Override
  protected Engine open(Path directory) {
    return LevelDbEngine.open(directory, TestStore.options().withFiledValues(TestStore.ALL, 1))
        .engine();
  }
}
