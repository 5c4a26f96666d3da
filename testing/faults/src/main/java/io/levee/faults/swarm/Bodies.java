package io.levee.faults.swarm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/** The content of a message follows from its number and size. Its header carries a marker. */
final class Bodies {

  private static final Pattern MARKER = Pattern.compile("swarm#(\\d{1,9})#");

  /** A marker is near the start of the record that holds it. */
  private static final int SEARCHED_BYTES = 1024;

  private Bodies() {}

  /** Every fifth small body is compressible, so that tables have compressed blocks too. */
  static byte[] body(int id, int size) {
    byte[] body = new byte[size];
    new SplittableRandom(id).nextBytes(body);
    for (int i = 24; id % 5 == 0 && size < 100_000 && i < size; i++) {
      body[i] = body[i - 24];
    }
    return body;
  }

  /** Uses CRC-32, because damage that passes the store's CRC-32C must not pass here. */
  static long digest(byte[] body) {
    CRC32 crc = new CRC32();
    crc.update(body);
    return (long) body.length << 32 | crc.getValue();
  }

  static String marker(int id) {
    return "swarm#" + id + "#";
  }

  /** Returns the number in a marker, or -1 if {@code text} is no marker. */
  static int id(String text) {
    Matcher marker = MARKER.matcher(String.valueOf(text));
    return marker.matches() ? Integer.parseInt(marker.group(1)) : -1;
  }

  /** Returns the number of the message whose marker is in a stored record. */
  static OptionalInt findId(byte[] record) {
    Matcher marker =
        MARKER.matcher(new String(record, 0, Math.min(record.length, SEARCHED_BYTES), ISO_8859_1));
    return marker.find() ? OptionalInt.of(Integer.parseInt(marker.group(1))) : OptionalInt.empty();
  }
}
