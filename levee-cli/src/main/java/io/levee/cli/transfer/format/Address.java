package io.levee.cli.transfer.format;

import io.levee.store.Destination;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The value of a record's {@code destination}: a destination, a log topic or a collection. */
public record Address(Kind kind, String name) {

  /** What an address names, with its prefix. */
  public enum Kind {
    QUEUE("queue://"),
    TOPIC("topic://"),
    CHANNEL("dlc://"),
    LOG("log://"),
    COLLECTION("collection://");

    private final String prefix;

    Kind(String prefix) {
      this.prefix = prefix;
    }
  }

  public static Address of(Destination destination) {
    Kind kind =
        switch (destination.kind()) {
          case QUEUE -> Kind.QUEUE;
          case TOPIC -> Kind.TOPIC;
          case DEAD_LETTER_CHANNEL -> Kind.CHANNEL;
        };
    return new Address(kind, destination.name());
  }

  /** Parses an address that has a prefix; empty if it has none. */
  public static Optional<Address> parse(String text) {
    for (Kind kind : Kind.values()) {
      if (text.startsWith(kind.prefix)) {
        return Optional.of(new Address(kind, text.substring(kind.prefix.length())));
      }
    }
    return Optional.empty();
  }

  /** Parses an address of one of the given kinds. A name without a prefix has the first kind. */
  public static Address parse(String text, Kind... kinds) {
    Optional<Address> prefixed = parse(text);
    if (prefixed.isEmpty()
        ? text.contains("://")
        : !List.of(kinds).contains(prefixed.get().kind())) {
      throw new IllegalArgumentException(
          "The destination '%s' must start with %s."
              .formatted(
                  text,
                  Stream.of(kinds).map(kind -> kind.prefix).collect(Collectors.joining(" or "))));
    }
    Address address = prefixed.orElse(new Address(kinds[0], text));
    if (address.name().isEmpty()) {
      throw new IllegalArgumentException("The destination has an empty name.");
    }
    return address;
  }

  public Destination toDestination() {
    return switch (kind) {
      case QUEUE -> Destination.queue(name);
      case TOPIC -> Destination.topic(name);
      case CHANNEL -> Destination.deadLetterChannel(name);
      case LOG, COLLECTION -> throw new IllegalStateException(this + " is not a destination");
    };
  }

  @Override
  public String toString() {
    return kind.prefix + name;
  }
}
