package io.levee.activemq.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.activemq.access.StoreAccess;
import io.levee.activemq.schema.codec.JmsMessages;
import io.levee.activemq.schema.codec.MessageKey;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageIdentity;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;

/**
 * Addresses a message to the target of a transfer: sets its id, its destination and its origin.
 *
 * <p>Queues, the store and {@code failover:} clients all take messages with one id for one message,
 * and a client remembers ids for longer than the broker can know. So a copy from a fan-out gets an
 * id of its own when it leaves its queue or subscription, whether or not it meets another copy. Any
 * other message keeps its id unless the target holds that id.
 *
 * <p>The new id is the old one with a tag after the connection id. The tag is a hash of the origin,
 * so a repeated transfer gives the same id, and a producer's copies still count upwards. A later
 * tag replaces it, and the return to the origin removes it.
 *
 * <p>An instance remembers the ids that it has given out. Use one for each commit, on one thread.
 * Each method changes the message that it is given, which must still have its source's headers.
 */
public final class MessageCopies {

  /** The id that the producer gave to a message that has another one. */
  public static final String COPY_OF = "levee_copy_of";

  /** The stored name of the durable subscription that a message was taken from, or returns to. */
  public static final String SUBSCRIPTION = "levee_subscription";

  /** The {@link Kind} of the last transfer, where the headers do not show it. */
  public static final String TRANSFER = "levee_transfer";

  private static final String TAG_START = "~copy-";
  private static final int TAG_DIGITS = 12;
  private static final Pattern TAG = Pattern.compile(TAG_START + "[0-9a-f]{" + TAG_DIGITS + "}$");

  /** How a message came to be where it is. */
  private enum Kind {
    /** Straight from its producer. */
    SENT,
    /** Other destinations may hold the same id. */
    FANNED_OUT,
    /** Moved, copied or retried, under an id that no other copy has. */
    MOVED,
    /** Failed in its origin, and may have been moved on since. */
    DEAD
  }

  private final StoreAccess store;
  private final Map<MessageKey, Origin> uncommitted = new HashMap<>();
  private String copySeed;

  public MessageCopies(StoreAccess store) {
    this.store = store;
  }

  /**
   * Makes {@code message} a dead letter of {@code source}.
   *
   * @return false if {@code target} already has this very copy, so that it must not be stored again
   */
  public boolean deadLetter(Message message, Origin source, ActiveMQDestination target)
      throws IOException {
    leave(message, source, kind(message, source.destination()));
    boolean repeated = claim(message, source, target, true);
    address(message, source, target, Kind.DEAD);
    return !repeated;
  }

  /**
   * Moves {@code message}, and never merges it with another. A dead letter keeps its origin. A move
   * to the {@link #origin} is a retry, which in a topic is for the origin's subscription alone.
   */
  public void move(Message message, Origin source, ActiveMQDestination target) throws IOException {
    Kind kind = kind(message, source.destination());
    Optional<Origin> origin = kind == Kind.FANNED_OUT ? Optional.empty() : origin(message);
    if (origin.isPresent() && origin.get().destination().equals(target)) {
      retry(message, source, origin.get());
    } else if (kind == Kind.DEAD && target.isQueue()) {
      claim(message, source, target, false);
      address(message, origin.orElseThrow(), target, Kind.DEAD);
    } else {
      leave(message, source, kind);
      claim(message, source, target, false);
      address(message, source, target, Kind.MOVED);
    }
  }

  /** Makes {@code message} a further copy, while the original stays in {@code source}. */
  public void copy(Message message, Origin source, ActiveMQDestination target) throws IOException {
    if (copySeed == null) {
      copySeed = UUID.randomUUID().toString();
    }
    boolean dead = kind(message, source.destination()) == Kind.DEAD && target.isQueue();
    Origin origin = dead ? origin(message).orElseThrow() : source;
    rename(message, tag(copySeed, message.getMessageId()));
    claim(message, source, target, false);
    address(message, origin, target, dead ? Kind.DEAD : Kind.MOVED);
  }

  /**
   * Adds {@code message} to {@code target} from outside the store, and keeps its origin. It gets
   * another id only if the target has its own. The caller decides whether it is a true duplicate.
   */
  public void add(Message message, ActiveMQDestination target) throws IOException {
    Kind kind = kind(message, message.getDestination());
    claim(message, Origin.of(message.getDestination()), target, false);
    message.setDestination(target);
    mark(message, kind);
  }

  /** Where a retry sends {@code message}; empty if that is not recorded. */
  public static Optional<Origin> origin(Message message) throws IOException {
    ActiveMQDestination destination = message.getOriginalDestination();
    return destination == null
        ? Optional.empty()
        : Optional.of(
            new Origin(
                destination, destination.isTopic() ? subscription(message) : Optional.empty()));
  }

  /** The only subscription that may receive {@code message}, if it is a retry in a topic. */
  public static Optional<Bytes> recipient(Message message) throws IOException {
    return message.getOriginalDestination() != null && message.getDestination().isTopic()
        ? subscription(message)
        : Optional.empty();
  }

  /** The id that the producer gave to {@code message}, if it has another one. */
  public static Optional<MessageId> originalId(Message message) throws IOException {
    MessageId id = message.getMessageId();
    if (!isTagged(id) || !(message.getProperty(COPY_OF) instanceof String text)) {
      return Optional.empty();
    }
    MessageId original = withTag(id, "");
    if (!text.equals(original.copy().toString())) {
      original.setTextView(text); // chosen by an AMQP application
    }
    return Optional.of(original);
  }

  private void retry(Message message, Origin source, Origin origin) throws IOException {
    ActiveMQDestination target = origin.destination();
    Kind kind = Kind.MOVED;
    if (target.isQueue()) {
      Optional<MessageId> original = originalId(message);
      if (original.isPresent()
          && withTag(original.get(), tag(origin, original.get())).equals(message.getMessageId())
          && holder(original.get(), target).isEmpty()) {
        message.setMessageId(original.get());
        message.removeProperty(COPY_OF);
        kind = Kind.FANNED_OUT;
      }
    }
    claim(message, source, target, false);
    address(message, Origin.of(source.destination()), target, kind);
    setSubscription(message, origin.subscription());
  }

  private static void leave(Message message, Origin source, Kind kind) throws IOException {
    if (kind == Kind.FANNED_OUT || source.destination().isTopic()) {
      // A retry in a topic already has its subscription's id.
      if (kind != Kind.MOVED || recipient(message).isEmpty()) {
        rename(message, tag(source, message.getMessageId()));
      }
    }
  }

  /**
   * Changes the id until {@code target} does not have it.
   *
   * @return true if it stopped at a message from the same source, as {@code merge} allows
   */
  private boolean claim(Message message, Origin source, ActiveMQDestination target, boolean merge)
      throws IOException {
    for (Optional<Origin> holder = holder(message.getMessageId(), target);
        holder.isPresent();
        holder = holder(message.getMessageId(), target)) {
      if (merge && holder.get().equals(source)) {
        return true;
      }
      rename(message, tag(source, message.getMessageId()));
    }
    uncommitted.put(new MessageKey(target, message.getMessageId()), source);
    return false;
  }

  /** The origin of the message that has {@code id} in {@code target}, or else the target. */
  private Optional<Origin> holder(MessageId id, ActiveMQDestination target) throws IOException {
    Origin pending = uncommitted.get(new MessageKey(target, id));
    if (pending != null) {
      return Optional.of(pending);
    }
    String name = target.getPhysicalName();
    Destination destination = target.isTopic() ? Destination.topic(name) : Destination.queue(name);
    MessageIdentity identity = JmsMessages.identity(id);
    Optional<StoredMessage> stored =
        store.call(
            open ->
                open.find(destination)
                    .filter(info -> info.messageCount() > 0)
                    .flatMap(info -> open.locate(destination, identity))
                    .flatMap(open::read));
    Optional<Message> held =
        stored.isPresent() ? new JmsMessages(store).toJms(stored.get()) : Optional.empty();
    return held.isPresent()
        ? origin(held.get()).or(() -> Optional.of(Origin.of(target)))
        : Optional.empty();
  }

  private static void address(Message message, Origin origin, ActiveMQDestination target, Kind kind)
      throws IOException {
    message.setOriginalDestination(origin.destination());
    message.setDestination(target);
    message.setOriginalTransactionId(message.getTransactionId());
    message.setTransactionId(null);
    message.setMemoryUsage(null);
    message.setRedeliveryCounter(0);
    message.setMessageId(withoutLocation(message.getMessageId()));
    setSubscription(message, target.isTopic() ? Optional.empty() : origin.subscription());
    mark(message, kind);
  }

  // Properties. Applications forward them with new messages, so none is trusted on its own.

  private static Kind kind(Message message, ActiveMQDestination place) throws IOException {
    if (!place.equals(message.getDestination())) {
      return Kind.FANNED_OUT; // a virtual topic need not change the headers
    }
    if (message.getOriginalDestination() == null) {
      return Kind.SENT;
    }
    if (message.getProperty(TRANSFER) instanceof String marked) {
      for (Kind kind : Kind.values()) {
        if (marked.equals(marker(message, kind))) {
          return kind;
        }
      }
    }
    return apparentKind(message);
  }

  /** What the headers suggest. That is all there is in a dead letter that KahaDB has stored. */
  private static Kind apparentKind(Message message) throws IOException {
    if (message.getOriginalDestination() == null) {
      return Kind.SENT;
    }
    return message.getDestination().getPhysicalName().contains("DLQ")
            && message.getProperty(ActiveMQMessage.DLQ_DELIVERY_FAILURE_CAUSE_PROPERTY) != null
        ? Kind.DEAD
        : Kind.FANNED_OUT;
  }

  private static void mark(Message message, Kind kind) throws IOException {
    set(message, TRANSFER, kind == apparentKind(message) ? null : marker(message, kind));
  }

  /** Holds only for this id in this destination. */
  private static String marker(Message message, Kind kind) {
    return kind
        + "-"
        + hash(message.getDestination() + " " + message.getMessageId().toProducerKey());
  }

  /** A message that was taken from a subscription always has a tagged id. */
  private static Optional<Bytes> subscription(Message message) throws IOException {
    return isTagged(message.getMessageId())
            && message.getProperty(SUBSCRIPTION) instanceof String name
        ? Optional.of(Bytes.utf8(name))
        : Optional.empty();
  }

  private static void setSubscription(Message message, Optional<Bytes> name) throws IOException {
    set(message, SUBSCRIPTION, name.map(Bytes::toUtf8).orElse(null));
  }

  private static void set(Message message, String property, String value) throws IOException {
    if (value != null) {
      message.setProperty(property, value);
    } else if (message.getProperty(property) != null) {
      message.removeProperty(property);
    }
  }

  // Ids.

  private static void rename(Message message, String tag) throws IOException {
    MessageId id = message.getMessageId();
    if (!isTagged(id)) {
      message.setProperty(COPY_OF, id.getTextView() != null ? id.getTextView() : id.toString());
    }
    message.setMessageId(withTag(id, tag));
  }

  private static boolean isTagged(MessageId id) {
    String connection = id.getProducerId().getConnectionId();
    return connection.contains(TAG_START) && TAG.matcher(connection).find();
  }

  private static String tag(Origin origin, MessageId id) {
    return tag(
        origin.destination() + " " + origin.subscription().map(Bytes::toUtf8).orElse(""), id);
  }

  /** Includes the present tag, so that copies which differ keep differing. */
  private static String tag(String seed, MessageId id) {
    return TAG_START + hash(seed + " " + id.getProducerId().getConnectionId());
  }

  private static String hash(String text) {
    long bits = UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).getLeastSignificantBits();
    return HexFormat.of().toHexDigits(bits, TAG_DIGITS);
  }

  private static MessageId withTag(MessageId id, String tag) {
    ProducerId producer = new ProducerId(id.getProducerId());
    producer.setConnectionId(TAG.matcher(producer.getConnectionId()).replaceFirst("") + tag);
    MessageId tagged = new MessageId(producer, id.getProducerSequenceId());
    tagged.setBrokerSequenceId(id.getBrokerSequenceId());
    return tagged;
  }

  /** An id carries the message's position in its source. */
  private static MessageId withoutLocation(MessageId id) {
    MessageId bare = new MessageId(id.getProducerId(), id.getProducerSequenceId());
    bare.setBrokerSequenceId(id.getBrokerSequenceId());
    bare.setTextView(id.getTextView());
    return bare;
  }
}
