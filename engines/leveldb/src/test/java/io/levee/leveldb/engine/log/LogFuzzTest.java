package io.levee.leveldb.engine.log;

import io.levee.testkit.fuzz.Mutations;
import org.junit.jupiter.api.Test;

/** A short run of the commit log's fuzz targets. */
class LogFuzzTest {

  @Test
  void decodesMutatedRecords() {
    Mutations.run(RecordReaderFuzzer.seeds(), 300, RecordReaderFuzzer::fuzzerTestOneInput);
  }

  @Test
  void findsExactlyTheRecordsOutsideTheDamage() {
    Mutations.run(DamagedSegmentFuzzer.seeds(), 30, DamagedSegmentFuzzer::fuzzerTestOneInput);
  }
}
