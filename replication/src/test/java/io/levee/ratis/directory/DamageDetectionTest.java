package io.levee.ratis.directory;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.levee.ratis.directory.RaftLogScan.Tail;
import io.levee.ratis.log.EntryId;
import io.levee.store.cluster.Peer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every single flipped bit, and every truncation, of the files that decide whether a node votes.
 */
class DamageDetectionTest {
  private static final int FIRST = 126;
  private static final int ENTRIES = 5;

  @TempDir Path directory;
  private final List<Integer> ends = new ArrayList<>();
  private byte[] segment;

  @BeforeEach
  void writeSegment() throws IOException {
    Random random = new Random(46);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write("RaftLog1".getBytes(US_ASCII));
    for (int i = 0; i < ENTRIES; i++) {
      byte[] data = new byte[10 + 50 * i];
      random.nextBytes(data);
      ByteArrayOutputStream frame = new ByteArrayOutputStream();
      LogEntryProto.newBuilder()
          .setTerm(3)
          .setIndex(FIRST + i)
          .setStateMachineLogEntry(
              StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
          .build()
          .writeDelimitedTo(frame);
      CRC32C crc = new CRC32C();
      crc.update(frame.toByteArray());
      frame.writeTo(out);
      out.write(ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array());
      ends.add(out.size());
    }
    segment = out.toByteArray();
  }

  @Test
  void aFlipInTheOpenSegmentIsATailOnlyInTheLastEntry() throws IOException {
    for (int bit = 0; bit < 8 * segment.length; bit++) {
      RaftLogScan scan = scan(Arrays.copyOf(flipped(segment, bit), 4096), OptionalLong.empty());
      if (bit / 8 < ends.get(ENTRIES - 2)) {
        assertThat(scan.damageAfterLast()).as("bit %d", bit).isNotEmpty();
      } else {
        assertThat(scan.tail()).as("bit %d", bit).isEqualTo(Tail.DAMAGED);
        assertThat(scan.lastIndex()).isEqualTo(FIRST + ENTRIES - 2);
      }
    }
  }

  @Test
  void anInterruptedWriteIsNeverMoreThanATail() throws IOException {
    for (int length = 1; length < segment.length; length++) {
      int cut = length;
      long whole = ends.stream().filter(end -> end <= cut).count();
      for (int size : new int[] {cut, 4096}) {
        RaftLogScan scan =
            scan(Arrays.copyOf(Arrays.copyOf(segment, cut), size), OptionalLong.empty());
        assertThat(scan.damageAfterLast()).isEmpty();
        assertThat(scan.lastIndex()).isEqualTo(FIRST + whole - 1);
        if (cut == 8 || ends.contains(cut)) {
          assertThat(scan.tail()).isEqualTo(Tail.WHOLE);
          assertThat(scan.isPadded()).isEqualTo(size > cut);
        } else if (!ends.contains(cut + 1)) {
          assertThat(scan.tail()).as("%d of %d bytes", cut, size).isEqualTo(Tail.TORN);
        }
      }
    }
  }

  @Test
  void aHoleIsATailOnlyIfOneFsyncCanCoverWhatFollows() throws IOException {
    byte[] late = Arrays.copyOf(segment, 4096);
    Arrays.fill(late, ends.get(0), ends.get(1), (byte) 0);
    assertThat(scan(late, OptionalLong.empty()).tail()).isEqualTo(Tail.DAMAGED);

    byte[] early = Arrays.copyOf(segment, 4096);
    Arrays.fill(early, 8, ends.get(0), (byte) 0);
    assertThat(scan(early, OptionalLong.empty()).damageAfterLast()).isNotEmpty();
  }

  @Test
  void noPartOfADamagedClosedSegmentCounts() throws IOException {
    OptionalLong last = OptionalLong.of(FIRST + ENTRIES - 1);
    assertThat(scan(segment, last).entry(FIRST)).contains(new EntryId(3, FIRST));
    for (int at = 0; at < segment.length; at++) {
      assertThat(scan(flipped(segment, 8 * at), last).firstIndex()).isEqualTo(FIRST + ENTRIES);
      assertThat(scan(Arrays.copyOf(segment, at), last).firstIndex()).isEqualTo(FIRST + ENTRIES);
    }
  }

  @Test
  void aDamagedVoteIsRefusedOrStillRight() throws IOException {
    byte[] bytes = Vote.of(17, "node-b").toBytes();
    List<byte[]> variants = new ArrayList<>();
    for (int bit = 0; bit < 8 * bytes.length; bit++) {
      variants.add(flipped(bytes, bit));
      variants.add(Arrays.copyOf(bytes, bit / 8));
    }
    int refused = 0;
    for (byte[] variant : variants) {
      try {
        assertThat(Vote.parse(variant))
            .extracting(Vote::term, Vote::votedFor)
            .containsExactly(17L, "node-b");
      } catch (IllegalArgumentException e) {
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(variants.size() * 9 / 10);
  }

  @Test
  void aDamagedStateIsRefused() throws IOException {
    NodeState state =
        NodeState.of(
            Identity.fresh(Peer.parse("a=localhost:1")), MemberList.NONE, new EntryId(2, 5));
    byte[] bytes = state.toBytes();
    assertThat(NodeState.parse(bytes)).isEqualTo(state);
    for (int bit = 0; bit < 8 * bytes.length; bit++) {
      byte[] damaged = flipped(bytes, bit);
      assertThatIllegalArgumentException().isThrownBy(() -> NodeState.parse(damaged));
    }
  }

  private RaftLogScan scan(byte[] bytes, OptionalLong last) throws IOException {
    Path file = directory.resolve("segment");
    Files.deleteIfExists(file); // ext4 flushes a file that is truncated and rewritten
    Files.write(file, bytes);
    return RaftLogScan.of(List.of(new RaftFiles.Segment(file, FIRST, last, bytes.length)));
  }

  private static byte[] flipped(byte[] bytes, int bit) {
    byte[] copy = bytes.clone();
    copy[bit / 8] ^= (byte) (1 << bit % 8);
    return copy;
  }
}
