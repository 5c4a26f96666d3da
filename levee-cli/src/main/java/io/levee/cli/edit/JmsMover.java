package io.levee.cli.edit;

import io.levee.activemq.admin.OfflineStore;
import io.levee.activemq.schema.BrokerDestinations;
import io.levee.activemq.schema.DetachedContent;
import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.activemq.schema.MessageCopies;
import io.levee.activemq.schema.MessageCorrection;
import io.levee.activemq.schema.Origin;
import io.levee.cli.edit.Action.Change;
import io.levee.cli.edit.Action.Leave;
import io.levee.cli.edit.Action.Step;
import io.levee.cli.message.DestinationSource;
import io.levee.cli.message.FoundMessage;
import io.levee.cli.message.JmsMessage;
import io.levee.cli.message.RawBody;
import io.levee.leveldb.edit.Operation;
import io.levee.leveldb.edit.Subject;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.Message.Body;
import io.levee.store.Message.Inline;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.Message;

/**
 * Moves a JMS message as the broker's JMX operations do: a copy with new routing headers is stored
 * in the target, and the original is consumed.
 */
final class JmsMover {

  /** A larger body is streamed into the store ahead of its transaction. */
  private static final int COPY_BYTES = 256 << 10;

  /** A target as it was before the edit. */
  private record Target(
      ActiveMQDestination name, Optional<DestinationInfo> info, TopicSubscribers subscribers) {}

  private final MessageStore store;
  private final LanePolicy lanes;
  private final JmsMessages codec;
  private final Map<Destination, Target> targets = new HashMap<>();
  private final OfflineStore offline;
  private final Origin source;
  private StoreTransaction batch;
  private MessageCopies copies; // of that batch

  JmsMover(MessageStore store, DestinationSource source, LanePolicy lanes) {
    this.offline = new OfflineStore(store);
    this.source = new Origin(name(source.info().destination()), source.subscription());
    this.store = store;
    this.lanes = lanes;
    this.codec = offline.newMessageCodec();
  }

  Step plan(FoundMessage found, Destination destination) throws IOException {
    Target target = target(destination);
    Message headers = found.jms().orElseThrow().headers();
    // A crash can leave a retry pending for the subscriptions that it is not meant for.
    Optional<Bytes> recipient = MessageCopies.recipient(headers);
    if (source.subscription().isPresent()
        && recipient.isPresent()
        && !recipient.equals(source.subscription())) {
      return new Leave("a retry for another subscription, which this one does not receive");
    }
    Optional<String> obstacle = obstacle(destination, target);
    if (obstacle.isEmpty()) {
      obstacle = offline.newMessageCopies().whyNotMove(headers, target.name());
    }
    if (obstacle.isPresent()) {
      return new Leave(obstacle.get());
    }
    return target.name().isTopic()
        ? toTopic(found, destination, target)
        : toQueue(found, destination, target);
  }

  /** Why a retry must leave {@code message}, if it must. */
  Optional<String> whyNotRetry(Message message) throws IOException {
    return offline.newMessageCopies().whyNotRetry(message);
  }

  private Target target(Destination destination) throws IOException {
    Target target = targets.get(destination);
    if (target == null) {
      Optional<DestinationInfo> info = store.find(destination);
      target = new Target(name(destination), info, TopicSubscribers.of(store, destination));
      targets.put(destination, target);
    }
    return target;
  }

  private static ActiveMQDestination name(Destination destination) {
    return destination.kind() == Destination.Kind.TOPIC
        ? new ActiveMQTopic(destination.name())
        : new ActiveMQQueue(destination.name());
  }

  private Optional<String> obstacle(Destination destination, Target target) {
    ActiveMQDestination name = target.name();
    String problem = null;
    if (destination.kind() == Destination.Kind.DEAD_LETTER_CHANNEL) {
      problem = "is a dead-letter channel, which the broker does not read; use a queue";
    } else if (name.isComposite()
        || name.isPattern()
        || !name.getPhysicalName().equals(destination.name())) {
      problem = "is not the name of a single destination";
    } else if (name.isQueue()
        && target
            .info()
            .filter(it -> !it.options().equals(BrokerDestinations.QUEUE_OPTIONS))
            .isPresent()) {
      problem = "was not created by the broker";
    }
    return Optional.ofNullable(problem).map(text -> destination + " " + text);
  }

  private Step toQueue(FoundMessage found, Destination queue, Target target) {
    StoredMessage stored = found.stored().orElseThrow();
    int priority = found.jms().orElseThrow().headers().getPriority();
    int lane = lanes.lane(target.info(), priority, stored.position().lane());
    return new Change(
        Operation.move(found.subject().orElseThrow(), queue),
        bytes(stored),
        Optional.of(tx -> {
          if (store.find(queue).isEmpty()) {
            store.declare(queue, BrokerDestinations.QUEUE_OPTIONS);
          }
          take((Subject.Stored) found.subject().orElseThrow(), tx);
          tx.enqueue(queue, copy(found, target, lane, tx));
        }));
  }

  private static void take(Subject.Stored original, StoreTransaction tx) {
    original
        .subscription()
        .ifPresentOrElse(
            name -> tx.settle(original.source(), name, original.position().sequence()),
            () -> tx.consume(original.position()));
  }

  /** The broker would drop a message that it cannot store here. That loses it, so it is left. */
  private Step toTopic(FoundMessage found, Destination topic, Target target) throws IOException {
    StoredMessage stored = found.stored().orElseThrow();
    Message preview = found.jms().orElseThrow().headers().copy();
    offline.newMessageCopies().move(preview, source, target.name());
    if (MessageCopies.recipient(preview).isEmpty()
        && store.topics().find(target.name().getQualifiedName()).isPresent()) {
      return new Leave(topic + " is a log topic; use the running broker's JMX operations");
    }
    TopicSubscribers subscribers = target.subscribers();
    List<Bytes> unmatched = subscribers.rejecting(preview);
    if (unmatched.size() == subscribers.count()) {
      return new Leave(topic + " has no matching durable subscription");
    }
    return new Change(
        Operation.move(found.subject().orElseThrow(), topic),
        bytes(stored),
        Optional.of(tx -> {
          tx.consume(stored.position());
          subscribers.publish(copy(found, target, 0, tx), unmatched, tx);
        }),
        MessageCopies.recipient(preview).map(JmsSubscriptions::readable));
  }

  private static long bytes(StoredMessage message) {
    return message.header().size() + Math.min(message.bodySize(), COPY_BYTES);
  }

  private io.levee.store.Message copy(
      FoundMessage found, Target target, int lane, StoreTransaction tx) throws IOException {
    JmsMessage jms = found.jms().orElseThrow();
    if (!tx.equals(batch)) {
      batch = tx;
      copies = offline.newMessageCopies();
    }
    boolean whole = MessageCorrection.hasProtocolNotes(jms.headers()); // the content can change
    copies.move(whole ? jms.join() : jms.headers(), source, target.name());
    jms = whole ? JmsMessage.split(jms.headers()) : jms;
    jms.headers().setBrokerInTime(System.currentTimeMillis());
    Optional<RawBody> content = jms.content();
    return new io.levee.store.Message(
        header(jms),
        content.isPresent() ? body(content.get()) : new Inline(Bytes.EMPTY),
        Optional.of(JmsMessages.identity(jms.headers().getMessageId())),
        Math.max(0, jms.headers().getExpiration()),
        lane);
  }

  private Bytes header(JmsMessage jms) throws IOException {
    return jms.content().isEmpty()
        ? codec.header(jms.headers())
        : new DetachedContent(codec)
            .header(jms.headers(), Math.toIntExact(jms.content().get().size()));
  }

  private Body body(RawBody content) throws IOException {
    return content.size() <= COPY_BYTES
        ? new Inline(Bytes.wrap(content.readAll()))
        : content.copyInto(store);
  }
}
