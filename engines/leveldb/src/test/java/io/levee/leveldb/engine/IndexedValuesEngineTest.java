package io.levee.leveldb.engine;

import io.levee.engine.Engine;
import io.levee.testkit.EngineContract;
import java.nio.file.Path;

/** An engine that stores every value in the index. */
final class IndexedValuesEngineTest extends EngineContract {

  @Override
  protected Engine open(Path directory) {
    EngineOptions options =
        TestStore.options().withFiledValues(TestStore.ALL, EngineOptions.MAX_FILED_BYTES);
    return LevelDbEngine.open(directory, options).engine();
  }
}
