package io.levee.faults.cluster.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.system.Damage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftSegmentTest {

  @TempDir Path directory;

  /** Two entries of 10 bytes each, and preallocated space. */
  private RaftSegment segment() throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(100);
    bytes.put("RaftLog1".getBytes(StandardCharsets.UTF_8));
    for (byte[] entry : List.of(new byte[] {5, 1, 2, 3, 4, 5}, new byte[] {5, 6, 7, 8, 9, 10})) {
      CRC32C checksum = new CRC32C();
      checksum.update(entry);
      bytes.put(entry).putInt((int) checksum.getValue());
    }
    return RaftSegment.read(Files.write(directory.resolve("log_inprogress_0"), bytes.array()));
  }

  @Test
  void aTornTailLeavesTheEntriesIntact() throws IOException {
    RaftSegment segment = segment();

    segment.tear(new SplittableRandom(1));

    assertThat(RaftSegment.read(segment.file()).bounds()).containsExactly(8, 18, 28);
    assertThat(Files.readAllBytes(segment.file())[28]).isNotZero();
  }

  @Test
  void onlyWholeEntriesAtTheEndVanishWithoutATrace() throws IOException {
    RaftSegment segment = segment();

    assertThat(segment.losesTailWithoutTrace(zero(18, 10))).isTrue();
    assertThat(segment.losesTailWithoutTrace(zero(19, 9))).isFalse();
    assertThat(segment.losesTailWithoutTrace(zero(8, 10))).isFalse();
  }

  @Test
  void zerosLookTornOnlyInTheLastFourEntries() {
    RaftSegment segment =
        new RaftSegment(Path.of("log_inprogress_0"), List.of(8, 18, 28, 38, 48, 58));

    assertThat(segment.mayLookTorn(zero(8, 10))).isFalse();
    assertThat(segment.mayLookTorn(zero(8, 11))).isTrue();
    assertThat(segment.mayLookTorn(Damage.deletion(segment.file()))).isTrue();
  }

  private static Damage zero(int offset, int length) {
    return new Damage(Damage.Operation.ZERO, Path.of("log_inprogress_0"), offset, length, 0);
  }
}
