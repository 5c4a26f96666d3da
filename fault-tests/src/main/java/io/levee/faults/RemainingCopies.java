package io.levee.faults;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;

/** Searches the raw files of a store for messages, without the code that a repair uses. */
final class RemainingCopies {

  private static final int FILTER_MASK = (1 << 24) - 1;

  private RemainingCopies() {}

  /** How many of {@code messages} have both their header and the end of their body in a file. */
  static long count(RepairSample sample, BitSet messages, Path store) throws IOException {
    Set<Long> wanted = new HashSet<>();
    messages.stream()
        .forEach(
            number -> {
              wanted.add(sample.headerMark(number));
              wanted.add(sample.bodyMark(number));
            });
    BitSet filter = new BitSet();
    wanted.forEach(mark -> filter.set(mark.intValue() & FILTER_MASK));
    Set<Long> found = new HashSet<>();
    for (Path name : Directories.list(store)) {
      byte[] bytes = Files.readAllBytes(store.resolve(name));
      long mark = 0;
      for (int at = 0, end = usedBytes(store, name, bytes.length); at < end; at++) {
        mark = mark << Byte.SIZE | (bytes[at] & 0xFF);
        if (filter.get((int) mark & FILTER_MASK) && wanted.contains(mark)) {
          found.add(mark);
        }
      }
    }
    return messages.stream()
        .filter(n -> found.contains(sample.headerMark(n)) && found.contains(sample.bodyMark(n)))
        .count();
  }

  /** A segment in a reused file is followed by the remains of a freed one, which do not count. */
  private static int usedBytes(Path store, Path name, int length) throws IOException {
    if (!name.toString().startsWith("segment-")) {
      return length;
    }
    long number = Long.parseLong(name.toString().substring("segment-".length()));
    Path next = store.resolve("segment-%010d".formatted(number + 1));
    if (Files.exists(next) && field(next, 2) == number + 1) {
      return (int) Math.min(length, field(next, 4));
    }
    Path tail = store.resolve("levee.tail");
    return Files.exists(tail) && field(tail, 1) == number
        ? (int) Math.min(length, field(tail, 2))
        : length;
  }

  private static long field(Path file, int index) throws IOException {
    try (var in = Files.newInputStream(file)) {
      return ByteBuffer.wrap(in.readNBytes((index + 1) * Long.BYTES)).getLong(index * Long.BYTES);
    }
  }
}
