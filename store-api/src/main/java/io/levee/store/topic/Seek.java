package io.levee.store.topic;

import java.util.Objects;

/**
 * A place in a topic, between two messages.
 *
 * @param from what {@code offset} counts from
 * @param offset a number of messages, a position, or an instant; 0 or more
 */
public record Seek(From from, long offset) {

  /** What a place is told by. */
  public enum From {
    /** So many messages behind the oldest one that is held; not beyond the end. */
    BEGINNING,
    /** So many messages before the end; not before the oldest one that is held. */
    END,
    /** Behind the message of that position. */
    POSITION,
    /** Before the first message that was appended at that instant, or later. */
    TIME
  }

  public Seek {
    Objects.requireNonNull(from, "from");
    if (offset < 0) {
      throw new IllegalArgumentException("offset must not be negative: " + offset);
    }
  }

  /** Before the oldest message that is held. */
  public static Seek beginning() {
    return new Seek(From.BEGINNING, 0);
  }

  /** Behind the last message. */
  public static Seek end() {
    return new Seek(From.END, 0);
  }

  /** Behind the oldest {@code count} messages that are held, or at the end. */
  public static Seek fromBeginning(long count) {
    return new Seek(From.BEGINNING, count);
  }

  /** Before the last {@code count} messages, or before all that are held. */
  public static Seek fromEnd(long count) {
    return new Seek(From.END, count);
  }

  /** Behind the message at {@code position}; 0 is before the first one that ever was. */
  public static Seek after(long position) {
    return new Seek(From.POSITION, position);
  }

  /** Before what was appended at {@code millis} or later. */
  public static Seek since(long millis) {
    return new Seek(From.TIME, millis);
  }
}
