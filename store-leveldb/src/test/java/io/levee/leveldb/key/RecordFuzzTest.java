package io.levee.leveldb.key;

import static io.levee.testkit.contract.ErrorCodes.assertCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.StoreException;
import io.levee.testkit.fuzz.Mutations;
import org.junit.jupiter.api.Test;

/** A short run of the record decoders' fuzz target, and regression tests for its findings. */
class RecordFuzzTest {

  @Test
  void readsOrRejectsMutatedRecords() {
    Mutations.run(RecordFuzzer.seeds(), 2000, RecordFuzzer::fuzzerTestOneInput);
  }

  @Test
  void everySampleIsValid() {
    for (RecordSamples.Sample sample : RecordSamples.ALL) {
      Object decoded = sample.decoder().apply(RecordSamples.KEY, sample.stored().toArray());
      assertThat(decoded).isInstanceOf(sample.type());
    }
  }

  @Test
  void aDelayedRecordWithoutAMessageIsCorrupt() {
    FieldWriter pack = new FieldWriter(64).u8(MessagePack.VERSION).u32(0).u64(0).u64(0).u64(0);
    byte[] stored = Seal.close(RecordSamples.KEY, pack.sealed(Keys.pack(0, 0)));

    assertCode(
        StoreException.Code.CORRUPT, () -> DelayedRecord.fromBytes(RecordSamples.KEY, stored));
  }
}
