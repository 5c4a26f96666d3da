package io.levee.leveldb.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScatteredReadsTest {

  private static final int STRIDE = 5_000;
  private static final byte[] KEY = {1};

  private final ScatteredReads reads = new ScatteredReads();

  @Test
  void aSegmentIsLoadedOnceAndAgainMuchLater() {
    assertThat(loads(1, ScatteredReads.THRESHOLD - 1, Duration.ZERO)).isZero();
    assertThat(loads(2, 1, Duration.ZERO)).isZero();
    assertThat(loads(1, 1, Duration.ZERO)).isOne();
    assertThat(loads(1, 10_000, Duration.ofMinutes(29))).isZero();
    assertThat(loads(1, 10_000, Duration.ofMinutes(30))).isOne();
  }

  @Test
  void aScanThatLoadsItsSegmentStillReadsEveryValue(@TempDir Path directory) throws Exception {
    int count = ScatteredReads.THRESHOLD + 10;
    ByteBuffer segment = ByteBuffer.allocate(count * STRIDE);
    RecordFormat format = new RecordFormat(1);
    for (int i = 0; i < count; i++) {
      int checksum = format.valueChecksum(1, (long) i * STRIDE, KEY, ByteBuffer.wrap(value(i)));
      segment.position(i * STRIDE).put(value(i)).putInt(checksum);
    }
    Files.write(SegmentFiles.path(directory, 1), segment.array());

    try (SegmentFiles files = new SegmentFiles(directory, 1)) {
      ValueReader reader = new ValueReader(files, format, reads);
      for (int i = 0; i < count; i++) {
        assertThat(reader.read(KEY, new ValuePointer(1, (long) i * STRIDE, 100)))
            .isEqualTo(value(i));
      }
    }

    assertThat(loads(1, 10_000, Duration.ofNanos(System.nanoTime()))).as("already loaded").isZero();
  }

  private long loads(long segment, int count, Duration time) {
    return IntStream.range(0, count).filter(i -> reads.add(segment, time.toNanos())).count();
  }

  private static byte[] value(int number) {
    byte[] value = new byte[100];
    Arrays.fill(value, (byte) number);
    return value;
  }
}
