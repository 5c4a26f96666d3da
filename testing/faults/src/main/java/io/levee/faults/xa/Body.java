package io.levee.faults.xa;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.faults.history.Finding;
import io.levee.faults.history.Item;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The body of an order or an invoice: a line with its item and its size, over and over. */
final class Body {

  private static final Pattern LINE = Pattern.compile("(\\S+/\\S+#\\d{1,18}) (\\d{1,8})\n");
  private static final int MAX_LINE_BYTES = 200;

  private Body() {}

  /** Returns at least one whole line, even if that exceeds {@code bytes}. */
  static byte[] of(Item item, int bytes) {
    byte[] line = (item + " " + bytes + "\n").getBytes(UTF_8);
    byte[] body = new byte[Math.max(bytes, line.length)];
    for (int i = 0; i < body.length; i++) {
      body[i] = line[i % line.length];
    }
    return body;
  }

  /** Some orders are large, because taking one must move nothing, whatever its size. */
  static byte[] ofOrder(Item order) {
    return of(order, order.sequence() % 7 == 0 ? 5_000 : 0);
  }

  /** Checks every byte, and returns the item that was sent. */
  static Item read(byte[] body) {
    String head = new String(body, 0, Math.min(body.length, MAX_LINE_BYTES), UTF_8);
    Matcher line = LINE.matcher(head);
    if (line.lookingAt()) {
      Item item = Item.parse(line.group(1));
      if (Arrays.equals(body, of(item, Integer.parseInt(line.group(2))))) {
        return item;
      }
    }
    throw Finding.ALTERED.failure("A body of " + body.length + " bytes is corrupt: " + head);
  }

  /** As {@link #read(byte[])}. A message in the wrong queue becomes an item that was not sent. */
  static Item read(String queue, byte[] body) {
    Item sent = read(body);
    return new Item(queue, sent.producer(), sent.sequence());
  }
}
