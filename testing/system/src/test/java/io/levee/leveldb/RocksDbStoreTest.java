package io.levee.leveldb;

import io.levee.engine.IndexType;
import io.levee.testkit.MessageStoreContract;
import io.levee.testkit.StoreFixture;
import org.junit.jupiter.api.Tag;

/** The store keeps its contract with a RocksDB index. */
@Tag("slow")
@Tag("engines")
class RocksDbStoreTest extends MessageStoreContract {

  @Override
  protected StoreFixture newFixture() {
    return new LevelDbStoreFixture(options -> options.withIndex(IndexType.ROCKSDB));
  }
}
