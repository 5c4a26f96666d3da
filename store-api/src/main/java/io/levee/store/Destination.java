package io.levee.store;

import java.util.Objects;

/**
 * Identifies a queue, a JMS topic or a dead-letter channel by kind and name. Log topics are not
 * destinations; see {@link MessageStore#topics}.
 *
 * <p>A name is any non-empty text up to the store's length limit, and no character has a special
 * meaning. A queue and a topic may have the same name.
 *
 * @param kind the kind of destination
 * @param name its name
 */
public record Destination(Kind kind, String name) implements Comparable<Destination> {

  /** The kinds of destination. */
  public enum Kind {
    /** A queue: one acknowledgement removes a message. */
    QUEUE,
    /** A JMS topic: a message is kept until every subscription has settled it. */
    TOPIC,
    /** A queue of dead letters, each stored with its origin and the reason. */
    DEAD_LETTER_CHANNEL
  }

  public Destination {
    Objects.requireNonNull(kind, "kind");
    if (name.isEmpty()) {
      throw new IllegalArgumentException("A destination name must not be empty");
    }
    if (!Unicode.isValid(name)) {
      throw new IllegalArgumentException(
          "A destination name must be valid Unicode, but this one has an unpaired surrogate: "
              + name);
    }
  }

  /** Returns the queue with this name. */
  public static Destination queue(String name) {
    return new Destination(Kind.QUEUE, name);
  }

  /** Returns the JMS topic with this name. */
  public static Destination topic(String name) {
    return new Destination(Kind.TOPIC, name);
  }

  /** Returns the dead-letter channel with this name. */
  public static Destination deadLetterChannel(String name) {
    return new Destination(Kind.DEAD_LETTER_CHANNEL, name);
  }

  // Written out for speed, as in Position.
  @Override
  public boolean equals(Object other) {
    return other instanceof Destination that && kind == that.kind && name.equals(that.name);
  }

  @Override
  public int hashCode() {
    return kind.hashCode() * 31 + name.hashCode();
  }

  @Override
  public int compareTo(Destination other) {
    int byKind = kind.compareTo(other.kind);
    return byKind != 0 ? byKind : name.compareTo(other.name);
  }

  @Override
  public String toString() {
    return switch (kind) {
      case QUEUE -> "queue://" + name;
      case TOPIC -> "topic://" + name;
      case DEAD_LETTER_CHANNEL -> "dlc://" + name;
    };
  }
}
