package io.levee.faults.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The body of an item: a line with its name and size, then random bytes that follow from both. */
public final class Body {
  private static final Pattern LINE = Pattern.compile("(\\S+/\\S+#\\d{1,18}) (\\d{1,9})\n");
  private static final int MAX_LINE_BYTES = 200;

  private Body() {}

  /** Returns the whole line, even if that exceeds {@code bytes}. */
  public static byte[] of(Item item, int bytes) {
    byte[] line = (item + " " + bytes + "\n").getBytes(UTF_8);
    byte[] body = new byte[Math.max(bytes, line.length)];
    new SplittableRandom(Arrays.hashCode(line)).nextBytes(body);
    System.arraycopy(line, 0, body, 0, line.length);
    return body;
  }

  /** Checks every byte, and returns the item that was sent. */
  public static Item read(byte[] body) {
    Matcher line = LINE.matcher(new String(body, 0, Math.min(body.length, MAX_LINE_BYTES), UTF_8));
    boolean named = line.lookingAt();
    if (named
        && Arrays.equals(body, of(Item.parse(line.group(1)), Integer.parseInt(line.group(2))))) {
      return Item.parse(line.group(1));
    }
    throw Finding.ALTERED.failure(
        "A body of "
            + body.length
            + " bytes is corrupt: "
            + (named ? line.group().strip() : "no item"));
  }

  /** As {@link #read(byte[])}. A message in the wrong queue becomes an item that was not sent. */
  public static Item read(String queue, byte[] body) {
    Item sent = read(body);
    return new Item(queue, sent.producer(), sent.sequence());
  }
}
