package io.levee.leveldb;

import io.levee.testkit.CrashableFixture;
import io.levee.testkit.RandomOperationsContract;
import org.junit.jupiter.api.Tag;

/** The store against the model, with failing writes and power cuts. */
@Tag("slow")
@Tag("series")
class RandomOperationsTest extends RandomOperationsContract {

  @Override
  protected CrashableFixture newFixture() {
    return new MemoryStoreFixture();
  }
}
