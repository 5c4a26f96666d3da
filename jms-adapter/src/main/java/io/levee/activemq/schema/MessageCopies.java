package io.levee.activemq.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.activemq.access.StoreAccess;
import io.levee.store.Bytes;
import io.levee.store.MessageIdentity;
import io.levee.store.StoredMessage;
import io.levee.store.SubscriptionInfo;
import java.io.IOException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.activemq.broker.region.policy.RetainedMessageSubscriptionRecoveryPolicy;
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
 * Each method changes the message that it is given, which must still have its source's headers. A
 * move or a copy can also {@linkplain MessageCorrection#align rewrite its content}.
 */
public final class MessageCopies {

  /** The id that the producer gave to a message that has another one. */
  public static final String COPY_OF = "levee_copy_of";

  /** The stored name of the durable subscription that a message was taken from, or returns to. */
  public static final String SUBSCRIPTION = "levee_subscription";

  /** The {@link Kind} of the last transfer, where the headers do not show it. */
  public static final String TRANSFER = "levee_transfer";

  /** The origin that a dead letter had in the queue where it failed, for its return there. */
  public static final String EARLIER_ORIGIN = "levee_earlier_origin";

  private static final String CAUSE = ActiveMQMessage.DLQ_DELIVERY_FAILURE_CAUSE_PROPERTY;
  private static final String TAG_START = "~copy-";
  private static final int HASH_DIGITS = 11;
  private static final Pattern TAG =
      Pattern.compile(TAG_START + "[0-9a-f]{" + (HASH_DIGITS + 1) + "}$");

  /** How a message came to be where it is. */
  private enum Kind {
    /** Straight from its producer. */
    SENT,
    /** Other destinations may hold the same id. */
    FANNED_OUT,
    /** Moved, copied or retried, under an id that no other copy has. */
    MOVED,
    /** Failed in its origin, and may have been moved on since. */
    DEAD,
    /** An unmarked dead letter, or a fan-out of a message that once was one. */
    UNKNOWN;

    boolean mayShareId() {
      return this == FANNED_OUT || this == UNKNOWN;
    }
  }

  private final StoreAccess store;
  private final Map<MessageKey, Origin> uncommitted = new HashMap<>();
  private final Map<ActiveMQDestination, Boolean> occupied = new HashMap<>();
  private String copySeed;

  public MessageCopies(StoreAccess store) {
    this.store = store;
  }

  /** Saves the lookups in {@code target}, for a caller whose commit refuses a duplicate. */
  public void assumeNoneIn(ActiveMQDestination target) {
    occupied.put(target, false);
  }

  /**
   * Makes {@code message} a dead letter of {@code source}.
   *
   * @return false if {@code target} already has this very copy, so that it must not be stored again
   */
  public boolean deadLetter(Message message, Origin source, ActiveMQDestination target)
      throws IOException {
    Kind kind = kind(message, source.destination());
    boolean wasMoved = source.destination().isQueue() && (kind == Kind.MOVED || kind == Kind.DEAD);
    setEarlierOrigin(
        message,
        origin(message).filter(earlier -> wasMoved && !earlier.destination().equals(target)));
    leave(message, source, kind);
    boolean repeated = claim(message, source, target, true);
    address(message, source, target, Kind.DEAD);
    return !repeated;
  }

  /**
   * Moves {@code message}, and never merges it with another. A dead letter keeps its origin. A move
   * to the {@link #origin} is a retry, which in a topic is for the origin's subscription alone.
   */
  public void move(Message message, Origin source, ActiveMQDestination target) throws IOException {
    AmqpEncoding.copyHeaders(message);
    Kind kind = kind(message, source.destination());
    Optional<Origin> origin = origin(message);
    Optional<Origin> reached = origin.filter(it -> it.destination().equals(target));
    Optional<Bytes> recipient =
        reached.flatMap(Origin::subscription).filter(name -> !name.equals(Origin.NON_DURABLE));
    boolean retry = recipient.isPresent() || (reached.isPresent() && kind != Kind.FANNED_OUT);
    if (source.destination().equals(target)) {
      renew(message, origin.orElse(source));
    } else if (!retry) {
      leave(message, source, kind);
    } else if ((kind == Kind.DEAD && isRememberedByClient(message))
        || (recipient.isPresent() && !isTagged(message.getMessageId()))) {
      rename(message, tag("retry", message.getMessageId()));
    }
    boolean restored = !source.destination().equals(target) && restoreId(message, target);
    boolean parked = kind == Kind.DEAD && !retry && !restored && target.isQueue();
    claim(message, parked ? origin.orElseThrow() : source, target, false);
    if (parked) {
      address(message, origin.orElseThrow(), target, Kind.DEAD);
    } else {
      // A message that has expired while it was parked must still find its way back.
      Origin from = retry && kind == Kind.DEAD ? earlierOrigin(message).orElse(source) : source;
      setEarlierOrigin(message, Optional.empty());
      address(message, from, target, restored ? Kind.FANNED_OUT : Kind.MOVED);
    }
    if (recipient.isPresent()) {
      restrictTo(message, recipient);
    }
    MessageCorrection.align(message);
  }

  /** Why {@link #move} cannot take {@code message} to {@code target}, with the way out. */
  public Optional<String> whyNotMove(Message message, ActiveMQDestination target)
      throws IOException {
    Bytes name =
        origin(message)
            .filter(origin -> origin.destination().equals(target))
            .flatMap(Origin::subscription)
            .orElse(Origin.NON_DURABLE);
    return name.equals(Origin.NON_DURABLE) || subscriptions(target).contains(name)
        ? Optional.empty()
        : Optional.of(
            "the subscription %s no longer exists; use 'levee move' to a queue"
                .formatted(JmsSubscriptions.readable(name)));
  }

  /**
   * Why a move of {@code message} to its {@link #origin} would not reach what failed, or would
   * reach others too.
   */
  public Optional<String> whyNotRetry(Message message) throws IOException {
    Origin origin = origin(message).orElse(null);
    if (origin == null) {
      return Optional.of("no original destination is recorded; use 'levee move'");
    }
    ActiveMQDestination target = origin.destination();
    if (target.isTemporary()) {
      return Optional.of("the original destination was temporary");
    }
    String publish = "; to publish it to all, use 'levee move --to " + target + "'";
    if (origin.subscription().equals(Optional.of(Origin.NON_DURABLE))) {
      return Optional.of("it failed in a subscriber that is not durable" + publish);
    }
    // With a tag and no subscription, the topic itself gave it up, and no subscriber has had it.
    if (target.isTopic()
        && origin.subscription().isEmpty()
        && !isTagged(message.getMessageId())
        && subscriptions(target).size() > 1) {
      return Optional.of("it does not record which subscription failed" + publish);
    }
    return whyNotMove(message, target);
  }

  /** Makes {@code message} a further copy, while the original stays in {@code source}. */
  public void copy(Message message, Origin source, ActiveMQDestination target) throws IOException {
    if (copySeed == null) {
      copySeed = UUID.randomUUID().toString();
    }
    AmqpEncoding.copyHeaders(message);
    boolean dead = kind(message, source.destination()) == Kind.DEAD && target.isQueue();
    Origin origin = dead ? origin(message).orElseThrow() : source;
    rename(message, tag(copySeed, message.getMessageId()));
    assumeNoneIn(target); // no stored message has a tag from this seed
    claim(message, source, target, false);
    address(message, origin, target, dead ? Kind.DEAD : Kind.MOVED);
    MessageCorrection.align(message);
  }

  /**
   * Makes {@code message} a retry for the durable subscription {@code source}, which a job sends
   * later. It keeps its redelivery count.
   */
  public static void retryLater(Message message, Origin source) throws IOException {
    // The topic may still hold the last attempt, so each one needs an id of its own.
    if (recipient(message).isPresent()) {
      renew(message, source);
    } else {
      leave(message, source, Kind.SENT);
    }
    message.setDestination(source.destination());
    restrictTo(message, source.subscription());
    mark(message, Kind.MOVED);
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

  /** Whether {@code message} has failed in its {@link #origin}, and has not been retried since. */
  public static boolean isDeadLetter(Message message) throws IOException {
    return kind(message, message.getDestination()) == Kind.DEAD;
  }

  /** Also true for a dead letter of another store, which may record no cause. */
  static boolean mayBeDeadLetter(Message message) throws IOException {
    return isDeadLetter(message)
        || RawProperties.has(message, CAUSE)
        || message.getDestination().getPhysicalName().contains("DLQ");
  }

  /** Whether a fan-out may have put the id of {@code message} into other destinations too. */
  public static boolean isFannedOut(Message message) throws IOException {
    return kind(message, message.getDestination()).mayShareId();
  }

  /** The only subscription that may receive {@code message}, if it is a retry in a topic. */
  public static Optional<Bytes> recipient(Message message) throws IOException {
    return message.getOriginalDestination() != null
            && message.getDestination().isTopic()
            && isTagged(message.getMessageId())
            && kind(message, message.getDestination()) == Kind.MOVED
        ? subscription(message)
        : Optional.empty();
  }

  /** Gives the id of {@code message} the text of the id that its producer gave it. */
  public static void showOriginalId(Message message) throws IOException {
    MessageId id = message.getMessageId();
    String text = isTagged(id) ? RawProperties.get(message, COPY_OF) : null;
    if (text != null) {
      message.setMessageId(withText(id, text));
    }
  }

  static MessageId withText(MessageId id, String text) {
    MessageId shown = withoutLocation(id); // an id caches its text
    shown.setTextView(text);
    return shown;
  }

  /** Removes the tag that {@code message} got when it left {@code target}. */
  private boolean restoreId(Message message, ActiveMQDestination target) throws IOException {
    MessageId id = message.getMessageId();
    String text = target.isQueue() && isTagged(id) ? RawProperties.get(message, COPY_OF) : null;
    if (text == null) {
      return false;
    }
    MessageId original = withTag(id, "");
    if (!id.getProducerId().getConnectionId().contains(tag(Origin.of(target), original))
        || holder(original, target).isPresent()) {
      return false;
    }
    if (!text.equals(original.copy().toString())) {
      original.setTextView(text); // chosen by an AMQP application
    }
    message.setMessageId(original);
    RawProperties.set(message, COPY_OF, null);
    return true;
  }

  /**
   * A {@code failover:} client forgets the id of a message that it rolls back. It keeps that of one
   * that it gives up unseen, because it has expired or was dispatched too often, and would suppress
   * the retry as a duplicate.
   */
  private static boolean isRememberedByClient(Message message) throws IOException {
    String cause = String.valueOf(RawProperties.get(message, CAUSE));
    return cause.contains("ispatch[")
        || (cause.contains("Message Expired") && message.getBrokerOutTime() > 0);
  }

  private List<Bytes> subscriptions(ActiveMQDestination topic) throws IOException {
    return store
        .call(open -> open.subscriptions().list(BrokerDestinations.toStored(topic)))
        .stream()
        .map(SubscriptionInfo::name)
        .toList();
  }

  private static void leave(Message message, Origin source, Kind kind) throws IOException {
    // A retry in a topic already has an id for its subscription.
    if (source.destination().isTopic() ? recipient(message).isEmpty() : kind.mayShareId()) {
      rename(message, tag(source, message.getMessageId()));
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
    if (!isOccupied(target)) {
      return Optional.empty();
    }
    MessageIdentity identity = JmsMessages.identity(id);
    Optional<StoredMessage> stored =
        store.call(open ->
            open.find(BrokerDestinations.toStored(target))
                .flatMap(info -> open.locate(info.destination(), identity))
                .flatMap(open::read));
    Optional<Message> held =
        stored.isPresent() ? new JmsMessages(store).toJms(stored.get()) : Optional.empty();
    return held.isPresent()
        ? origin(held.get()).or(() -> Optional.of(Origin.of(target)))
        : Optional.empty();
  }

  private boolean isOccupied(ActiveMQDestination target) throws IOException {
    Boolean known = occupied.get(target);
    if (known == null) {
      known =
          store
              .call(open -> open.find(BrokerDestinations.toStored(target)))
              .filter(info -> info.messageCount() > 0)
              .isPresent();
      occupied.put(target, known);
    }
    return known;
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
    String marked = RawProperties.get(message, TRANSFER);
    if (marked != null) {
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
    if (RawProperties.get(message, CAUSE) == null) {
      return Kind.FANNED_OUT;
    }
    return message.getDestination().getPhysicalName().contains("DLQ") ? Kind.DEAD : Kind.UNKNOWN;
  }

  private static void mark(Message message, Kind kind) throws IOException {
    RawProperties.set(
        message, TRANSFER, kind == apparentKind(message) ? null : marker(message, kind));
  }

  /** Holds only for this id in this destination. */
  private static String marker(Message message, Kind kind) {
    MessageId id = message.getMessageId();
    ProducerId producer = id.getProducerId();
    int hash =
        Objects.hash(
            message.getDestination().getPhysicalName(),
            producer.getConnectionId(),
            producer.getSessionId(),
            producer.getValue(),
            id.getProducerSequenceId());
    return kind.name().concat("-").concat(Integer.toHexString(hash));
  }

  private static Optional<Bytes> subscription(Message message) throws IOException {
    return Optional.ofNullable(RawProperties.get(message, SUBSCRIPTION)).map(Bytes::utf8);
  }

  /** The value is a destination's qualified name, after a subscription's name and a comma. */
  private static Optional<Origin> earlierOrigin(Message message) throws IOException {
    String text = RawProperties.get(message, EARLIER_ORIGIN);
    int comma = text == null ? -1 : text.lastIndexOf(',');
    if (comma < 0 || comma == text.length() - 1) {
      return Optional.empty();
    }
    ActiveMQDestination destination =
        ActiveMQDestination.createDestination(
            text.substring(comma + 1), ActiveMQDestination.QUEUE_TYPE);
    Bytes subscription = Bytes.utf8(text.substring(0, comma));
    return Optional.of(
        new Origin(destination, Optional.of(subscription).filter(any -> destination.isTopic())));
  }

  private static void setEarlierOrigin(Message message, Optional<Origin> origin)
      throws IOException {
    RawProperties.set(
        message,
        EARLIER_ORIGIN,
        origin
            .map(it ->
                it.subscription().map(Bytes::toUtf8).orElse("")
                    + ","
                    + it.destination().getQualifiedName())
            .orElse(null));
  }

  private static void restrictTo(Message message, Optional<Bytes> subscription) throws IOException {
    setSubscription(message, subscription);
    message.setOriginalDestination(message.getDestination()); // a selector's JMSDestination
    // New subscribers would get it as the topic's retained message.
    RawProperties.set(message, RetainedMessageSubscriptionRecoveryPolicy.RETAIN_PROPERTY, null);
  }

  private static void setSubscription(Message message, Optional<Bytes> name) throws IOException {
    RawProperties.set(message, SUBSCRIPTION, name.map(Bytes::toUtf8).orElse(null));
  }

  // Ids.

  private static void rename(Message message, String tag) throws IOException {
    MessageId id = message.getMessageId();
    if (!isTagged(id)) {
      RawProperties.set(
          message, COPY_OF, id.getTextView() != null ? id.getTextView() : id.toString());
    }
    message.setMessageId(withTag(id, tag + "0"));
  }

  /**
   * Gives {@code message} another id in the place where it is. That can repeat without end, and the
   * store remembers each tag as a producer, so only the tag's last digit changes, in a cycle.
   */
  private static void renew(Message message, Origin origin) throws IOException {
    MessageId id = message.getMessageId();
    if (!isTagged(id)) {
      rename(message, tag(origin, id));
      return;
    }
    String connection = id.getProducerId().getConnectionId();
    int last = connection.length() - 1;
    char next = Character.forDigit((Character.digit(connection.charAt(last), 16) + 1) % 16, 16);
    message.setMessageId(
        withTag(id, connection.substring(connection.lastIndexOf(TAG_START), last) + next));
  }

  /** Whether {@code id} is one that this class has made. */
  public static boolean isTagged(MessageId id) {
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
    return HexFormat.of().toHexDigits(bits, HASH_DIGITS);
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
