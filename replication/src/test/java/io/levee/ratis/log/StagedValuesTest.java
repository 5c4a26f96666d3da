package io.levee.ratis.log;

import static io.levee.testkit.contract.ErrorCodes.assertCode;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Raft log's batches with references, which replication format 4 has. */
final class StagedValuesTest {

  /** Deletes "d", and puts under "k" an "<", the nine digits under "p", and a ">". Never change. */
  private static final String RECORDED =
      "02"
          + "0000000164ffffffff"
          + "000000016b0000000b"
          + "4c000000013c"
          + "52000000017000000009e3069283"
          + "4c000000013e";

  @AutoClose private Engine store;
  private int pieces;

  @BeforeEach
  void open(@TempDir Path directory) {
    store = LevelDbEngine.open(directory, EngineOptions.defaults()).engine();
  }

  @Test
  void aRecordedBatchIsDecoded() {
    put(bytes("p"), bytes("123456789seal"));
    Batch expected = new Batch();
    expected.delete(bytes("d"));
    expected.put(bytes("k"), bytes("<123456789>"));

    assertThat(decodeRecorded().toBytes()).isEqualTo(expected.toBytes());
  }

  @ParameterizedTest
  @ValueSource(strings = {"missing", "1234", "123456780seal"})
  void aMissingOrDifferentPieceIsDamage(String stored) {
    if (!stored.equals("missing")) {
      put(bytes("p"), bytes(stored));
    }

    assertCode(EngineException.Code.CORRUPT, this::decodeRecorded);
  }

  /** A value can change in any way between its staging and its batch. */
  @Test
  void eachBatchIsDecodedAsItWas() {
    Random random = new Random(110);
    for (int round = 0; round < 100; round++) {
      StagedValues staged = new StagedValues(() -> ReplicationFormat.CURRENT);
      byte[] value = new byte[random.nextInt(100_000) + 1];
      random.nextBytes(value);
      staged.stage(
          List.of(value),
          1_000 + random.nextInt(50_000),
          some -> some.stream().map(piece -> put(bytes("p" + pieces++), piece)).toList());
      byte[] changed = value.clone();
      changed[random.nextInt(changed.length)]++;
      Batch batch = new Batch();
      batch.putShared(bytes("same"), value);
      batch.delete(bytes("deleted"));
      batch.put(bytes("changed"), changed);
      batch.put(
          bytes("cut"), Arrays.copyOfRange(value, random.nextInt(value.length), value.length));
      batch.put(bytes("empty"), new byte[0]);

      ByteBuffer encoded = staged.encode(batch);
      int half = 1 + random.nextInt(encoded.remaining() - 1);
      List<ByteBuffer> parts =
          List.of(encoded.slice(0, half), encoded.slice(half, encoded.remaining() - half));

      assertThat(StagedValues.decode(parts, store, 0).toBytes()).isEqualTo(batch.toBytes());
      assertThat(encoded.remaining() < batch.sizeBytes())
          .isEqualTo(value.length >= StagedValues.MIN_VALUE_BYTES);
      staged.clear();
      assertThat(staged.encode(batch)).isEqualTo(batch.view());
    }
  }

  private Batch decodeRecorded() {
    return StagedValues.decode(
        List.of(ByteBuffer.wrap(HexFormat.of().parseHex(RECORDED))), store, 0);
  }

  private byte[] put(byte[] key, byte[] value) {
    Batch batch = new Batch();
    batch.put(key, value);
    store.write(batch, Durability.BUFFERED);
    return key;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
