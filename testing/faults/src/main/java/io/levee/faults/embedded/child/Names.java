package io.levee.faults.embedded.child;

import io.levee.faults.check.Prefix;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * The names and values that {@link Prefix} sees. A name begins with its writer: {@code w0.r1.17} is
 * a message, {@code w0.r1.18@DUE} a delayed one, {@code w0.r1.x19} a branch and {@code w0.i2} an
 * item. A marker with the name is stored in each header, XID and item.
 */
public final class Names {

  /** A repair gives this name and a number to a queue or collection whose own name is lost. */
  public static final String LOST_AND_FOUND = "lost+found-";

  static final String ITEMS = "items";
  static final String BRANCH = "branch:";

  /** The queues that get delayed messages. */
  static final String LATER = "later";

  private static final Pattern MARKER = Pattern.compile("swarm#(w\\d\\.[\\w.@]{1,50})#");
  private static final Pattern MESSAGE = Pattern.compile("w\\d\\.\\w+\\.\\d+");

  /** A marker is near the start of the record that holds it. */
  private static final int SEARCHED_BYTES = 1024;

  private Names() {}

  /** That of a branch differs, because a broker's message has its XID before its own marker. */
  public static String marker(String name) {
    return (name.matches(".*\\.x\\d+") ? "branch#" : "swarm#") + name + "#";
  }

  /** Returns the name of a message that is sent now. */
  static String message(String writer, String read, int number, long delayMillis) {
    String due = delayMillis == 0 ? "" : "@" + (System.currentTimeMillis() + delayMillis);
    return writer + "." + read + "." + number + due;
  }

  /** Returns the name in the XID that a stored record holds. */
  public static Optional<String> findBranch(byte[] record) {
    return find(new String(record, StandardCharsets.ISO_8859_1).replace("branch#", "swarm#"));
  }

  /** Returns the name in the first marker of a stored record. */
  public static Optional<String> find(byte[] record) {
    return find(
        new String(
            record, 0, Math.min(record.length, SEARCHED_BYTES), StandardCharsets.ISO_8859_1));
  }

  static Optional<String> find(String text) {
    Matcher marker = MARKER.matcher(String.valueOf(text));
    return marker.find() ? Optional.of(marker.group(1)) : Optional.empty();
  }

  /** Returns whether it names a message that was sent without a delay. */
  public static boolean isPlainMessage(String name) {
    return MESSAGE.matcher(name).matches();
  }

  public static boolean isDelayed(String name) {
    return name.startsWith("w") && name.contains("@");
  }

  /** Returns the time before which a message must not be in its queue. */
  public static long dueMillis(String name) {
    return isDelayed(name) ? Long.parseLong(name.substring(name.indexOf('@') + 1)) : 0;
  }

  /** Returns whether it is neither a branch nor a message of the writers. */
  public static boolean isItem(Prefix.Cell cell) {
    return !isBranch(cell) && !isPlainMessage(cell.name()) && !isDelayed(cell.name());
  }

  public static boolean isBranch(Prefix.Cell cell) {
    return cell.value().startsWith(BRANCH);
  }

  /** A delayed message has the same value before and after it is due, and no fixed place. */
  static Prefix.Cell cell(String container, String name, byte[] body) {
    return new Prefix.Cell(name, container + (isPlainMessage(name) ? "/" : ":") + digest(body));
  }

  /** The name is {@code CLIENT:SUBSCRIPTION}. */
  static Prefix.Cell subscription(String topic, String name) {
    return cell(topic, name, new byte[0]);
  }

  /** Uses CRC-32, because damage that passes the store's CRC-32C must not pass here. */
  static String digest(byte[] bytes) {
    CRC32 crc = new CRC32();
    crc.update(bytes);
    return bytes.length + "~" + Long.toHexString(crc.getValue());
  }

  /** Returns the size of a body. */
  public static long size(Prefix.Cell cell) {
    return isBranch(cell) ? 0 : Long.parseLong(cell.value().replaceAll(".*[/:]|~.*", ""));
  }

  /** Returns the queue or collection in a value. */
  public static String container(String value) {
    return value.replaceFirst("[/:].*", "");
  }

  /** Returns whether two values are equal, except for a name that a repair has lost. */
  public static boolean isSame(String written, String found) {
    return written.equals(found)
        || (found.startsWith(LOST_AND_FOUND)
            && found.equals(container(found) + written.substring(container(written).length())));
  }
}
