package io.levee.leveldb.archive.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.key.Seal;
import io.levee.leveldb.key.TimelineRecord;
import io.levee.testkit.fuzz.Mutations;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A short run of the timeline record's fuzz target, and regression tests for bad records. */
class TimelineFuzzTest {

  @Test
  void resumesOrIgnoresMutatedRecords() {
    Mutations.run(TimelineFuzzer.seeds(), 500, TimelineFuzzer::fuzzerTestOneInput);
  }

  @Test
  void aShortOrImpossibleRecordCountsAsMissing() {
    assertThat(decode(TimelineFuzzer.input(9, 9))).isPresent();
    assertThat(decode(new byte[3])).isEmpty();
    assertThat(decode(TimelineFuzzer.input(9, 10))).isEmpty();
    assertThat(decode(TimelineFuzzer.input(9, -2))).isEmpty();
  }

  private static Optional<TimelineRecord> decode(byte[] value) {
    return TimelineKey.decode(Seal.close(TimelineKey.BYTES, value));
  }
}
