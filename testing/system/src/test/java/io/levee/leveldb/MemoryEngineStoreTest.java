package io.levee.leveldb;

import io.levee.testkit.MessageStoreContract;
import io.levee.testkit.StoreFixture;
import org.junit.jupiter.api.Tag;

/** The store keeps its contract on an engine in memory. */
@Tag("slow") // LevelDbStoreTest runs the same contract in the default build
@Tag("engines")
class MemoryEngineStoreTest extends MessageStoreContract {

  @Override
  protected StoreFixture newFixture() {
    return new MemoryStoreFixture();
  }
}
