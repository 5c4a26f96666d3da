package io.levee.cli.message;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A message's position in its source, as operators read and type it: {@code 42} or {@code 1/42}.
 *
 * @param group the lane, or a job's due time; {@link #NO_GROUP} in a source with a single order
 * @param number the sequence number within the group
 */
public record Bookmark(long group, long number) implements Comparable<Bookmark> {

  public static final long NO_GROUP = -1;

  /** Before all messages. */
  public static final Bookmark START = new Bookmark(NO_GROUP, 0);

  private static final Pattern TEXT = Pattern.compile("(?:(\\d{1,19})/)?(\\d{1,18})");

  /** Parses the text form; empty if {@code text} is not a position. */
  public static Optional<Bookmark> parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    long group = parts.group(1) == null ? NO_GROUP : Long.parseUnsignedLong(parts.group(1));
    return Optional.of(new Bookmark(group, Long.parseLong(parts.group(2))))
        .filter(parsed -> parts.group(1) == null || group >= 0);
  }

  public boolean isGrouped() {
    return group != NO_GROUP;
  }

  @Override
  public int compareTo(Bookmark other) {
    return group != other.group
        ? Long.compare(group, other.group)
        : Long.compare(number, other.number);
  }

  @Override
  public String toString() {
    return isGrouped() ? group + "/" + number : String.valueOf(number);
  }
}
