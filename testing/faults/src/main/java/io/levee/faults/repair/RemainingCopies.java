package io.levee.faults.repair;

import io.levee.faults.system.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;

/** Searches the raw files of a store for messages, without the code that a repair uses. */
final class RemainingCopies {

  private static final int FILTER_MASK = (1 << 24) - 1;

  /** The length and the family tag of a message's key. */
  private static final byte[] KEY_START = {14, 0x20};

  /** From there to the header, for a short or long record with an inline or a chunked body. */
  private static final int[] KEY_DISTANCES = {52, 53, 64, 65};

  private RemainingCopies() {}

  /**
   * How many of {@code messages} have both their header and the end of their body in files other
   * than {@code damaged}.
   */
  static long count(RepairSample sample, BitSet messages, Path store, Path damaged)
      throws IOException {
    Set<Long> wanted = new HashSet<>();
    messages.stream()
        .forEach(number -> {
          wanted.add(sample.headerMark(number));
          wanted.add(sample.bodyMark(number));
        });
    BitSet filter = new BitSet();
    wanted.forEach(mark -> filter.set(mark.intValue() & FILTER_MASK));
    Set<Long> found = new HashSet<>();
    Set<Long> withKey = new HashSet<>();
    for (Path name : Directories.list(store)) {
      if (name.equals(damaged) || !Files.isRegularFile(store.resolve(name))) {
        continue;
      }
      byte[] bytes = Files.readAllBytes(store.resolve(name));
      boolean reusable = name.toString().matches("segment-.*|levee\\.spare.*");
      long mark = 0;
      for (int at = 0; at < bytes.length; at++) {
        mark = mark << Byte.SIZE | (bytes[at] & 0xFF);
        if (filter.get((int) mark & FILTER_MASK) && wanted.contains(mark)) {
          found.add(mark);
          if (!reusable || followsItsKey(bytes, at + 1 - Long.BYTES)) {
            withKey.add(mark);
          }
        }
      }
    }
    return messages.stream()
        .filter(n -> withKey.contains(sample.headerMark(n)) && found.contains(sample.bodyMark(n)))
        .count();
  }

  /** In a reused file, newer records may have overwritten the key before a header. */
  private static boolean followsItsKey(byte[] bytes, int header) {
    return Arrays.stream(KEY_DISTANCES)
        .map(distance -> header - distance)
        .anyMatch(key -> key >= 0 && Arrays.equals(bytes, key, key + 2, KEY_START, 0, 2));
  }
}
