package io.levee.leveldb.engine.resync;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class ByteCorrectionTest {

  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void correctsEveryErrorInOneByte() {
    byte[] intact = bytes(300);
    for (int error = 1; error < 256; error++) {
      byte[] damaged = intact.clone();
      int at = error == 255 ? intact.length - 1 : error - 1;
      damaged[at] ^= (byte) error;
      assertThat(ByteCorrection.apply(damaged, 0, 300, crc(damaged) ^ crc(intact))).hasValue(at);
      assertThat(damaged).isEqualTo(intact);
    }
  }

  @Test
  void leavesWiderDamageAlone() {
    byte[] intact = bytes(4096);
    for (int round = 0; round < 200; round++) {
      byte[] damaged = intact.clone();
      int at = random.nextInt(2000);
      damaged[at] ^= (byte) (1 + random.nextInt(255));
      damaged[at + 1 + random.nextInt(2000)] ^= (byte) (1 + random.nextInt(255));
      byte[] before = damaged.clone();
      assertThat(ByteCorrection.apply(damaged, 0, 4096, crc(damaged) ^ crc(intact))).isEmpty();
      assertThat(damaged).isEqualTo(before);
    }
  }

  @Test
  void doesNotGuessInLongDataOrBesideAZeroedSector() {
    byte[] zeroed = bytes(4096);
    Arrays.fill(zeroed, 512, 1024, (byte) 0);
    for (byte[] intact : new byte[][] {zeroed, bytes(ByteCorrection.MAX_BYTES + 1)}) {
      byte[] damaged = intact.clone();
      damaged[7] ^= 1;
      assertThat(ByteCorrection.apply(damaged, 0, intact.length, crc(damaged) ^ crc(intact)))
          .isEmpty();
    }
  }

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private static int crc(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
