package io.levee.leveldb.engine;

import static io.levee.testkit.fuzz.Outcomes.allowCorrupt;
import static io.levee.testkit.fuzz.Outcomes.check;

import io.levee.engine.Batch;
import io.levee.leveldb.engine.index.IndexReader;
import io.levee.leveldb.engine.log.LogPosition;
import io.levee.leveldb.engine.log.ValuePointer;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Fuzzes {@link Checkpoint#read}. The input lists index entries: the key after the reserved prefix,
 * then the value, each preceded by a length byte.
 */
public final class CheckpointFuzzer {

  private static final int PREFIX_BYTES = Checkpoint.PREFIX.length;

  private CheckpointFuzzer() {}

  public static void fuzzerTestOneInput(byte[] input) {
    NavigableMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
    for (ByteBuffer in = ByteBuffer.wrap(input); in.hasRemaining(); ) {
      byte[] suffix = field(in);
      ByteBuffer key = ByteBuffer.allocate(PREFIX_BYTES + suffix.length);
      entries.put(key.put(Checkpoint.PREFIX).put(suffix).array(), field(in));
    }
    allowCorrupt(() ->
        Checkpoint.read(new MapCursor(entries), Path.of("store"))
            .ifPresent(
                read -> check(read.segments().size() < entries.size(), "too many segments")));
  }

  /** A new checkpoint, and one with two segments. */
  public static List<byte[]> seeds() {
    Checkpoint used = new Checkpoint(7);
    used.advance(new LogPosition(2, 500, 9), new TreeMap<>(Map.of(1L, 4096L)));
    used.reference(new byte[] {5}, new ValuePointer(1, 100, 300));
    return List.of(input(new Checkpoint(7)), input(used));
  }

  private static byte[] input(Checkpoint checkpoint) {
    Batch batch = new Batch();
    check(checkpoint.writeTo(batch, 0).isEmpty(), "a seed has a dead segment");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (Batch.Cursor entry = batch.cursor(); entry.next(); ) {
      int suffixBytes = entry.key().length - PREFIX_BYTES;
      out.write(suffixBytes);
      out.write(entry.key(), PREFIX_BYTES, suffixBytes);
      out.write(entry.valueLength());
      out.writeBytes(entry.value());
    }
    return out.toByteArray();
  }

  private static byte[] field(ByteBuffer in) {
    int length = in.hasRemaining() ? in.get() & 0xFF : 0;
    byte[] bytes = new byte[Math.min(length, in.remaining())];
    in.get(bytes);
    return bytes;
  }

  /** Fails on a call that needs a current key and has none. */
  private static final class MapCursor implements IndexReader.Cursor {
    private final NavigableMap<byte[], byte[]> entries;
    private byte[] current;

    MapCursor(NavigableMap<byte[], byte[]> entries) {
      this.entries = entries;
    }

    @Override
    public void seek(byte[] key) {
      current = entries.ceilingKey(key);
    }

    @Override
    public byte[] key() {
      return current;
    }

    @Override
    public byte[] value() {
      return entries.get(Objects.requireNonNull(current));
    }

    @Override
    public void next() {
      current = entries.higherKey(Objects.requireNonNull(current));
    }

    @Override
    public void close() {}
  }
}
