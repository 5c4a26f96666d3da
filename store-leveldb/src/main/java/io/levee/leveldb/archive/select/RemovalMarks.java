package io.levee.leveldb.archive.select;

import static java.util.stream.Collectors.joining;

import io.levee.engine.Engine;
import io.levee.leveldb.key.Keys;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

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

  /** Notes the ids of the subscriptions from which the wanted edit took a topic's message. */
  static void putSubscriptions(BiConsumer<byte[], byte[]> target, byte[] key, List<Integer> ids) {
    if (!ids.isEmpty()) {
      target.accept(
          subscriptions(key),
          ids.stream()
              .map(String::valueOf)
              .collect(joining(","))
              .getBytes(StandardCharsets.US_ASCII));
    }
  }

  static Stream<Integer> getSubscriptions(Engine engine, byte[] key) {
    return engine.get(subscriptions(key)).stream()
        .flatMap(value -> Stream.of(new String(value, StandardCharsets.US_ASCII).split(",")))
        .map(Integer::valueOf);
  }

  private static byte[] subscriptions(byte[] key) {
    return Keys.store("pending " + HexFormat.of().formatHex(key));
  }

  private static byte[] edited(byte[] key) {
    return Keys.store("deleted " + HexFormat.of().formatHex(key));
  }

  private static byte[] of(byte[] key) {
    return Keys.store("removed " + HexFormat.of().formatHex(key));
  }
}
