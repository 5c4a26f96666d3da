package io.levee.leveldb.key;

import static io.levee.testkit.fuzz.Outcomes.allowCorrupt;
import static io.levee.testkit.fuzz.Outcomes.check;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;

/** Fuzzes the record decoders. The first byte selects one; the rest is sealed and is its value. */
public final class RecordFuzzer {

  private RecordFuzzer() {}

  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length == 0) {
      return;
    }
    RecordSamples.Sample sample =
        RecordSamples.ALL.get((input[0] & 0xFF) % RecordSamples.ALL.size());
    byte[] value = Arrays.copyOfRange(input, 1, input.length);
    decode(sample.decoder(), value);
    if (sample.type() == DelayedRecord.class && value.length >= 1 + Integer.BYTES) {
      // It contains a pack with a seal of its own, under a key made from the pack's count.
      decode(sample.decoder(), Seal.close(Keys.pack(0, MessagePack.countOf(value)), value));
    }
  }

  /** One valid value for each decoder. */
  public static List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    for (RecordSamples.Sample sample : RecordSamples.ALL) {
      byte[] stored = sample.stored().toArray();
      int seals = sample.type() == DelayedRecord.class ? 2 : 1;
      int length = stored.length - seals * Seal.SEAL_BYTES;
      ByteBuffer seed = ByteBuffer.allocate(1 + length);
      seeds.add(seed.put((byte) seeds.size()).put(stored, 0, length).array());
    }
    return seeds;
  }

  private static void decode(BiFunction<byte[], byte[], ?> decoder, byte[] value) {
    allowCorrupt(() -> {
      Object record = decoder.apply(RecordSamples.KEY, Seal.close(RecordSamples.KEY, value));
      check(record != null, "no record");
      if (record instanceof MessagePack pack) { // decodes its messages on demand
        pack.read(Long.MIN_VALUE, message -> true);
        pack.read(pack.last(), message -> true);
      }
    });
  }
}
