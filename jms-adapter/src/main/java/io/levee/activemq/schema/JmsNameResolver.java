package io.levee.activemq.schema;

import io.levee.activemq.access.AdapterLog;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Item;
import io.levee.store.NameResolver;
import io.levee.store.topic.TopicMessage;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.CommandTypes;
import org.apache.activemq.command.SubscriptionInfo;
import org.apache.activemq.openwire.OpenWireFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads lost names from what the broker stored: a JMS message and a durable subscription both
 * contain their destination. Other applications' data is not recognized.
 */
public final class JmsNameResolver implements NameResolver {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private static final String JMS_HEADER = "jms";
  private static final String STAGED_HEADER = "topic";
  private static final String JOBS = BrokerCollections.jobsOf(BrokerCollections.BROKER_SCHEDULER);
  private static final String MIGRATION_STATE = "begun|[0-9a-f]{1,8}";

  /** The client id of a subscription that replaces a lost one. */
  private static final String CLIENT_ID = "levee";

  private final JmsSubscriptions subscriptions = new JmsSubscriptions();

  public JmsNameResolver() {}

  @Override
  public Optional<Declaration> destinationOf(Bytes header, Bytes bodyStart) {
    return destination(header, bodyStart).flatMap(JmsNameResolver::declaration);
  }

  @Override
  public Optional<Declaration> topicOf(Subscriber subscriber) {
    byte[] data = subscriber.data().toArray();
    if (data.length < 2 || !isVersion(data[0]) || data[1] != SubscriptionInfo.DATA_STRUCTURE_TYPE) {
      return Optional.empty();
    }
    try {
      return Optional.ofNullable(subscriptions.toJms(subscriber.data()).getDestination())
          .flatMap(JmsNameResolver::declaration);
    } catch (IOException | RuntimeException e) {
      return notRecognized(e);
    }
  }

  /** A staged message belongs to a transaction that may not have committed, not to its topic. */
  @Override
  public Optional<String> logTopicOf(TopicMessage message) {
    return Optional.ofNullable(message.headers().get(JMS_HEADER))
        .filter(header -> !message.headers().containsKey(STAGED_HEADER))
        .flatMap(header -> destination(header, message.value()))
        .filter(ActiveMQDestination::isTopic)
        .map(ActiveMQDestination::getQualifiedName);
  }

  @Override
  public Optional<String> collectionOf(List<Item> firstItems) {
    if (firstItems.stream().allMatch(JmsNameResolver::isOfScheduler)) {
      return Optional.of(JOBS); // the broker has no other scheduler
    }
    Set<Bytes> optional = Set.of(MigrationNotes.FOUND, MigrationNotes.READ, MigrationNotes.RETIRED);
    List<Item> others = firstItems.stream().filter(item -> !optional.contains(item.key())).toList();
    boolean note =
        others.size() == 1
            && others.get(0).key().equals(MigrationNotes.STATE)
            && others.get(0).value().toUtf8().matches(MIGRATION_STATE);
    return note ? Optional.of(BrokerCollections.MIGRATION) : Optional.empty();
  }

  @Override
  public Optional<String> messageIdOf(Bytes header) {
    return HeaderIds.messageId(header);
  }

  /** A job's position is its due time and its number, as in {@code levee browse}. */
  @Override
  public Optional<String> positionOf(String collection, Bytes key) {
    ByteBuffer job = key.asBuffer();
    return BrokerCollections.schedulerOf(collection).isPresent()
            && key.size() == 17
            && job.get() == 'D'
        ? Optional.of(job.getLong() + "/" + job.getLong())
        : Optional.empty();
  }

  /** The keys are those of {@code JobKey}. */
  private static boolean isOfScheduler(Item item) {
    byte[] key = item.key().toArray();
    return switch (key[0]) {
      case 'D' -> key.length == 17 && !item.value().isEmpty() && item.value().asBuffer().get() == 1;
      case 'I' -> key.length >= 10 && key[key.length - 9] == 0 && item.value().size() == 8;
      case 'N' -> key.length == 1 && item.value().size() == 8;
      case 'S' -> key.length == 9 && item.value().size() >= 8 && key[1] == 0;
      default -> false;
    };
  }

  @Override
  public Optional<Subscriber> subscriber(Declaration topic, String name) {
    if (!topic.options().equals(BrokerDestinations.TOPIC_OPTIONS)) {
      return Optional.empty();
    }
    SubscriptionInfo info = new SubscriptionInfo(CLIENT_ID, name);
    info.setDestination(new ActiveMQTopic(topic.destination().name()));
    info.setSubscribedDestination(info.getDestination());
    try {
      return Optional.of(new Subscriber(JmsSubscriptions.name(info), subscriptions.toStored(info)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Optional<Declaration> declaration(ActiveMQDestination destination) {
    String name = destination.getPhysicalName();
    if (destination.isComposite() || destination.isPattern() || name.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        destination.isQueue()
            ? new Declaration(Destination.queue(name), BrokerDestinations.QUEUE_OPTIONS)
            : new Declaration(Destination.topic(name), BrokerDestinations.TOPIC_OPTIONS));
  }

  /**
   * Reads a marshalled message up to its destination, which comes before content and properties.
   */
  private static Optional<ActiveMQDestination> destination(Bytes header, Bytes bodyStart) {
    byte[] prefix = header.toArray();
    if (prefix.length <= JmsMessages.PREFIX_BYTES
        || prefix[0] != JmsMessages.FORMAT
        || !isVersion(prefix[1])) {
      return Optional.empty();
    }
    byte[] marshalled =
        header.asBuffer().getInt(JmsMessages.CONTENT_AT) == JmsMessages.ALL_IN_BODY
            ? bodyStart.toArray()
            : Arrays.copyOfRange(prefix, JmsMessages.PREFIX_BYTES, prefix.length);
    try {
      DataInputStream in = new DataInputStream(new ByteArrayInputStream(marshalled));
      byte type = in.readByte();
      if (type < CommandTypes.ACTIVEMQ_MESSAGE || type > CommandTypes.ACTIVEMQ_BLOB_MESSAGE) {
        return Optional.empty();
      }
      in.skipNBytes(5); // command id and "response required"
      OpenWireFormat format = OpenWire.format(prefix[1]);
      format.looseUnmarshalNestedObject(in); // the producer id
      return format.looseUnmarshalNestedObject(in) instanceof ActiveMQDestination destination
          ? Optional.of(destination)
          : Optional.empty();
    } catch (IOException | RuntimeException e) {
      return notRecognized(e);
    }
  }

  private static boolean isVersion(byte version) {
    return version >= 1 && version <= CommandTypes.PROTOCOL_VERSION;
  }

  private static <T> Optional<T> notRecognized(Exception e) {
    LOG.debug("Stored data looks like OpenWire but cannot be read", e);
    return Optional.empty();
  }
}
