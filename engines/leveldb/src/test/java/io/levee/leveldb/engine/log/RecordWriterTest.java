package io.levee.leveldb.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.KeyRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** A record has the same bytes wherever its values come from, and wherever the buffer ends. */
class RecordWriterTest {

  private static final long STORE_ID = 7;
  private static final long SEGMENT = 3;
  private static final int LOGGED_BYTES = 100;
  private static final int[] LENGTHS = {0, 4, 99, 100, 4095, 4096, 4100, 20_000, 70_000};
  private static final int[] BUFFERS = {64, 4096, 5000, 256 << 10};

  private record Logged(ByteBuffer key, ValuePointer pointer) {}

  @Test
  void sharedAndCopiedValuesGiveTheSameRecord() throws IOException {
    for (int seed = 1; seed <= 100; seed++) {
      Random random = new Random(seed);
      Batch sharing = new Batch();
      Batch copying = new Batch();
      for (int left = 1 + random.nextInt(5); left > 0; left--) {
        byte[] key = {(byte) random.nextInt(2), (byte) left};
        byte[] value = new byte[LENGTHS[random.nextInt(LENGTHS.length)]];
        random.nextBytes(value);
        int cut = Math.max(0, value.length - 4);
        ByteBuffer start = ByteBuffer.wrap(value, 0, cut).asReadOnlyBuffer();
        sharing.putShared(key, start, Arrays.copyOfRange(value, cut, value.length));
        copying.put(key, value);
      }

      assertThat(write(sharing, BUFFERS[seed % BUFFERS.length]))
          .as("seed %d", seed)
          .isEqualTo(write(copying, 1 << 20));
    }
  }

  /** Returns the record, after comparing its checksums with those that a reader computes. */
  private static ByteBuffer write(Batch batch, int bufferBytes) throws IOException {
    RecordWriter writer =
        new RecordWriter(STORE_ID, KeyRange.prefix(new byte[] {1}), LOGGED_BYTES, bufferBytes);
    int bytes = writer.recordBytes(batch);
    ByteBuffer file = ByteBuffer.allocate(bytes + RecordFormat.END_MARK_BYTES);
    List<Logged> logged = new ArrayList<>();
    writer.write(
        batch,
        bytes,
        new LogPosition(SEGMENT, 0, 1),
        0,
        (piece, offset) -> file.position(Math.toIntExact(offset)).put(piece),
        new OperationVisitor() {
          @Override
          public void put(byte[] key, byte[] value) {}

          @Override
          public void putLogged(byte[] key, ValuePointer pointer) {
            logged.add(new Logged(ByteBuffer.wrap(key), pointer));
          }

          @Override
          public void delete(byte[] key) {}
        });

    RecordFormat format = new RecordFormat(STORE_ID);
    for (Logged each : logged) {
      int at = Math.toIntExact(each.pointer().offset());
      ByteBuffer value = file.slice(at, each.pointer().length());
      assertThat(file.getInt(at + value.remaining()))
          .isEqualTo(format.valueChecksum(SEGMENT, at, each.key().array(), value));
    }
    CRC32C operations = new CRC32C();
    format.beginOperations(operations, SEGMENT, 0);
    int length = bytes - RecordFormat.OVERHEAD_BYTES;
    int checksumAt = bytes - RecordFormat.CHECKSUM_BYTES;
    operations.update(file.slice(checksumAt - length, length));
    assertThat(file.getInt(checksumAt)).isEqualTo((int) operations.getValue());
    return file.clear();
  }
}
