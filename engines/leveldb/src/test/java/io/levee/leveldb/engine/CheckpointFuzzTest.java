package io.levee.leveldb.engine;

import io.levee.testkit.fuzz.Mutations;
import org.junit.jupiter.api.Test;

/** A short run of the checkpoint's fuzz target. */
class CheckpointFuzzTest {

  @Test
  void readsOrRejectsMutatedCheckpoints() {
    Mutations.run(CheckpointFuzzer.seeds(), 1000, CheckpointFuzzer::fuzzerTestOneInput);
  }
}
