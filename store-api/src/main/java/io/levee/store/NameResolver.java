package io.levee.store;

import io.levee.store.topic.TopicMessage;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Tells a repair which name belongs to data whose own record is lost. The store does not interpret
 * messages, but the application that wrote them often can. Data that stays without a name gets one
 * that starts with {@code lost+found}.
 *
 * <p>Every method returns empty for data that it does not recognize, which is the default. A repair
 * ignores a name that is taken or that contradicts the surviving records.
 *
 * <p>It also supplies the ids with which reports name damaged messages. A running store and a check
 * use the first resolver that is registered with {@link java.util.ServiceLoader}.
 */
public interface NameResolver {

  /** Recognizes nothing. */
  NameResolver NONE = new NameResolver() {};

  /**
   * A destination as the application declares it.
   *
   * @param destination its kind and name
   * @param options its options
   */
  record Declaration(Destination destination, DestinationOptions options) {
    public Declaration {
      Objects.requireNonNull(destination, "destination");
      Objects.requireNonNull(options, "options");
    }
  }

  /**
   * A subscription as the application stores it.
   *
   * @param name its name
   * @param data its data
   */
  record Subscriber(Bytes name, Bytes data) {
    public Subscriber {
      Objects.requireNonNull(name, "name");
      Objects.requireNonNull(data, "data");
    }
  }

  /**
   * Returns the destination of a message. A repair asks about several messages and takes the most
   * frequent answer.
   *
   * @param bodyStart the body, or the first chunk of a large one; empty if that is lost
   */
  default Optional<Declaration> destinationOf(Bytes header, Bytes bodyStart) {
    return Optional.empty();
  }

  /** Returns the JMS topic of a subscription. */
  default Optional<Declaration> topicOf(Subscriber subscriber) {
    return Optional.empty();
  }

  /** Returns the name of the log topic of a message. */
  default Optional<String> logTopicOf(TopicMessage message) {
    return Optional.empty();
  }

  /**
   * Returns the name of the collection that begins with these items, of which there is at least
   * one.
   */
  default Optional<String> collectionOf(List<Item> firstItems) {
    return Optional.empty();
  }

  /**
   * Returns the stored form of a subscription that replaces a lost one, so that the application can
   * read it. Without an answer it has the given name in UTF-8 and no data.
   */
  default Optional<Subscriber> subscriber(Declaration topic, String name) {
    return Optional.empty();
  }

  /** Returns the id in a message's header. Without one, reports show the message's identity. */
  default Optional<String> messageIdOf(Bytes header) {
    return Optional.empty();
  }

  /** Returns the position of an item that holds a message. Without one, reports show its key. */
  default Optional<String> positionOf(String collection, Bytes key) {
    return Optional.empty();
  }
}
