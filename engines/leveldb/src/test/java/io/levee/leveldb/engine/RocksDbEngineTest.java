package io.levee.leveldb.engine;

import io.levee.engine.Engine;
import io.levee.engine.IndexType;
import io.levee.testkit.EngineContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** An engine that stores every value in a RocksDB index. */
@Tag("slow")
final class RocksDbEngineTest extends EngineContract {

  @Override
  protected Engine open(Path directory) {
    EngineOptions options =
        TestStore.options()
            .withIndex(IndexType.ROCKSDB)
            .withFiledValues(TestStore.ALL, EngineOptions.MAX_FILED_BYTES);
    return LevelDbEngine.open(directory, options).engine();
  }
}
