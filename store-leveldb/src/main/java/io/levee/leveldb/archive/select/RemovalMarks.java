package io.levee.leveldb.archive.select;

import io.levee.engine.Engine;
import io.levee.leveldb.key.Keys;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The keys with which a temporary store notes when another key was deleted. */
final class RemovalMarks {

  /** Not a time: compaction has rewritten the pack as the one message that it keeps. */
  static final long KEPT = -1;

  private RemovalMarks() {}

  static void put(BiConsumer<byte[], byte[]> target, byte[] key, long millis) {
    target.accept(of(key), Long.toString(millis).getBytes(StandardCharsets.US_ASCII));
  }

  static Optional<Long> get(Engine engine, byte[] key) {
    return read(engine, of(key));
  }

  private static Optional<Long> read(Engine engine, byte[] mark) {
    return engine
        .get(mark)
        .map(value -> Long.valueOf(new String(value, StandardCharsets.US_ASCII)));
  }

  /** A second mark, beside that of the delete, for a key that the wanted edit removed. */
  static void putEdited(BiConsumer<byte[], byte[]> target, byte[] key, long millis) {
    target.accept(edited(key), Long.toString(millis).getBytes(StandardCharsets.US_ASCII));
  }

  static Optional<Long> getEdited(Engine engine, byte[] key) {
    return read(engine, edited(key));
  }

  private static byte[] edited(byte[] key) {
    return Keys.store("deleted " + HexFormat.of().formatHex(key));
  }

  private static byte[] of(byte[] key) {
    return Keys.store("removed " + HexFormat.of().formatHex(key));
  }
}
