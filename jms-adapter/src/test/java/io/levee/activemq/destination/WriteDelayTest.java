package io.levee.activemq.destination;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.destination.DelayedWrites.WriteDelay;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WriteDelayTest {

  @ParameterizedTest
  @CsvSource({
    "300, 500, 1000",
    "300, 1500, 2000",
    "300, 4000, 0",
    "3000, 4000, 6000",
    "3000, 7000, 0",
    "30000000, 9000, 10000"
  })
  void aWriteWaitsLongerForItsConsumerOnASlowerDisk(
      long commitMicros, long acknowledgeMicros, long delayMicros) {
    WriteDelay delay = new WriteDelay();
    for (int i = 0; i < 1_000; i++) {
      delay.committed(TimeUnit.MICROSECONDS.toNanos(commitMicros));
      delay.consumed(TimeUnit.MICROSECONDS.toNanos(acknowledgeMicros));
    }

    assertThat(Math.round(delay.nanos() / 1e3)).isEqualTo(delayMicros);
  }
}
