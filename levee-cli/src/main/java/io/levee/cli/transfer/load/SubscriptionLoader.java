package io.levee.cli.transfer.load;

import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.activemq.schema.NoLocalNote;
import io.levee.cli.admin.StoreFigures;
import io.levee.cli.console.Plural;
import io.levee.cli.transfer.format.Address;
import io.levee.cli.transfer.format.Fields;
import io.levee.cli.transfer.format.JmsCodec;
import io.levee.cli.transfer.format.Totals;
import io.levee.cli.transfer.format.Value;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.DestinationOptions;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.SubscriptionInfo;
import io.levee.store.Subscriptions;
import jakarta.jms.InvalidSelectorException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.selector.SelectorParser;

/**
 * Restores durable subscriptions with their positions. A new subscription is created just before
 * its first pending message is stored, and each later message that it had acknowledged is settled.
 */
final class SubscriptionLoader {

  private static final int SETTLE_BYTES = 128;

  private static final class Subscriber {
    final Bytes name;
    final Bytes data;
    final long number;
    final long firstPending;
    boolean exists;

    /** If it is new, the last sequence of the topic when it was declared; otherwise 0. */
    long missedThrough;

    Subscriber(Bytes name, Bytes data, long number, long firstPending) {
      this.name = name;
      this.data = data;
      this.number = number;
      this.firstPending = firstPending;
    }
  }

  private final LoadContext context;
  private final Subscriptions store;
  private final DestinationLoader destinations;
  private final NoLocalLoader noLocal;
  private final JmsSubscriptions codec = new JmsSubscriptions();
  private final Map<Destination, Map<Bytes, Subscriber>> declared = new LinkedHashMap<>();
  private final Set<Destination> subscribed = new HashSet<>();
  private final Set<String> missing = new LinkedHashSet<>();
  private boolean anyReturned;
  private long unneeded;

  SubscriptionLoader(LoadContext context, DestinationLoader destinations, NoLocalLoader noLocal) {
    this.noLocal = noLocal;
    this.context = context;
    this.store = context.store().subscriptions();
    this.destinations = destinations;
  }

  void declare(Fields in) throws IOException {
    Destination topic = in.address(Address.Kind.TOPIC).toDestination();
    boolean jms = !in.has("data");
    Bytes name;
    Bytes data;
    if (jms) {
      destinations.openJms(topic);
      org.apache.activemq.command.SubscriptionInfo info = readJms(in, topic);
      noLocal.reconcile(info, in.flag("noLocalUnknown"));
      name = JmsSubscriptions.name(info);
      data = codec.toStored(info);
    } else {
      destinations.open(topic, DestinationOptions.DEFAULT);
      name = in.required("name").bytes();
      data = in.bytes("data");
    }
    Subscriber subscriber =
        new Subscriber(name, data, in.count("number"), in.count("firstPending"));
    Optional<SubscriptionInfo> existing = store.find(topic, name);
    subscriber.exists = existing.isPresent();
    if (subscriber.exists
        && !(jms
            ? codec
                .toStored(NoLocalNote.apply(context.store(), codec.toJms(existing.get().data())))
                .equals(data)
            : existing.get().data().equals(data))) {
      throw new IllegalArgumentException(
          "%s has this subscription with another selector or other settings. Remove it, or rename one of them."
              .formatted(topic));
    }
    context.batch().commit();
    DestinationInfo held = context.store().find(topic).orElseThrow();
    subscriber.missedThrough = subscriber.exists ? 0 : held.lastSequence();
    if (!isSubscribed(topic) && held.messageCount() > 0) {
      throw new IllegalArgumentException(
          "%s holds messages for its first subscription. Put subscriptions before the messages of their topic."
              .formatted(topic));
    }
    if (declared.computeIfAbsent(topic, fresh -> new LinkedHashMap<>()).put(name, subscriber)
        != null) {
      throw new IllegalArgumentException("An earlier line declares the same subscription.");
    }
    context.totals().add(Totals.Unit.SUBSCRIPTIONS);
  }

  private static org.apache.activemq.command.SubscriptionInfo readJms(
      Fields in, Destination topic) {
    var info =
        new org.apache.activemq.command.SubscriptionInfo(
            in.required("clientId").text(), in.required("name").text());
    info.setDestination(JmsCodec.toJms(topic));
    info.setSelector(in.text("selector"));
    info.setNoLocal(in.flag("noLocal"));
    in.optional("subscribedDestination")
        .ifPresent(value ->
            info.setSubscribedDestination(
                ActiveMQDestination.createDestination(
                    value.text(), ActiveMQDestination.TOPIC_TYPE)));
    try {
      if (info.getSelector() != null && !info.getSelector().isBlank()) {
        SelectorParser.parse(info.getSelector());
      }
    } catch (InvalidSelectorException e) {
      throw new IllegalArgumentException("Invalid selector: " + info.getSelector(), e);
    }
    return info;
  }

  /**
   * How to store a message.
   *
   * @param then what to do once it is stored
   * @param asCopy whether it needs another identity, because its topic holds it for others
   */
  record Delivery(Consumer<Position> then, boolean asCopy) {}

  /**
   * Prepares for the message of a record. Returns empty if no subscription waits for it.
   *
   * @param needsSubscription whether a topic without any subscription is an error
   */
  Optional<Delivery> before(
      Destination destination,
      Fields in,
      Optional<MessageIdentity> identity,
      boolean needsSubscription)
      throws IOException {
    long sequence = in.optional("sequence").map(Value::count).orElse(Long.MAX_VALUE);
    if (destination.kind() != Destination.Kind.TOPIC) {
      return Optional.of(new Delivery(position -> {}, false));
    }
    Optional<Value> pendingFor = in.optional("pendingFor");
    if (pendingFor.isPresent()) {
      return onlyFor(
          destination, pendingFor.get().list().stream().map(Value::bytes).toList(), identity);
    }
    Set<Long> acknowledgedBy = new HashSet<>();
    in.optional("acknowledgedBy")
        .ifPresent(numbers -> numbers.list().forEach(number -> acknowledgedBy.add(number.count())));
    List<Bytes> settling = new ArrayList<>();
    Map<Bytes, Subscriber> subscribers = declared.getOrDefault(destination, Map.of());
    for (Subscriber subscriber : subscribers.values()) {
      boolean pending =
          sequence >= subscriber.firstPending && !acknowledgedBy.contains(subscriber.number);
      if (pending) {
        create(destination, subscriber);
        identity.ifPresent(id -> requireReceivable(destination, subscriber, id));
      } else if (subscriber.exists) {
        settling.add(subscriber.name);
      }
    }
    if (!isSubscribed(destination) && !subscribers.isEmpty()) {
      unneeded++;
      return Optional.empty();
    }
    if (!isSubscribed(destination) && needsSubscription) {
      throw new IllegalArgumentException(
          "%s has no durable subscription, so nobody would receive this message. Put a \"subscription\" record before it."
              .formatted(destination));
    }
    return Optional.of(new Delivery(position -> settle(destination, settling, position), false));
  }

  /** Gives a message back to the named subscriptions, and to no other. */
  private Optional<Delivery> onlyFor(
      Destination topic, List<Bytes> names, Optional<MessageIdentity> identity) throws IOException {
    if (declared.containsKey(topic)) {
      throw new IllegalArgumentException(
          "\"pendingFor\" names subscriptions of the store, so the input cannot declare those of %s. Import them first."
              .formatted(topic));
    }
    Optional<Position> held = identity.flatMap(id -> context.store().locate(topic, id));
    Set<Bytes> wanted = new LinkedHashSet<>(names);
    List<Bytes> others = new ArrayList<>();
    boolean needed = false;
    for (SubscriptionInfo each : store.list(topic)) {
      if (wanted.remove(each.name())
          && held.filter(at -> store.isPending(topic, each.name(), at.sequence())).isEmpty()) {
        needed = true;
      } else {
        others.add(each.name());
      }
    }
    wanted.forEach(name -> missing.add(StoreFigures.readable(name) + " on " + topic));
    if (!needed) {
      unneeded++;
      return Optional.empty();
    }
    anyReturned = true;
    return Optional.of(new Delivery(position -> settle(topic, others, position), held.isPresent()));
  }

  /** A duplicate is skipped, and a new subscription does not receive the stored message either. */
  private void requireReceivable(Destination topic, Subscriber subscriber, MessageIdentity id) {
    if (subscriber.missedThrough > 0
        && context
            .store()
            .locate(topic, id)
            .filter(stored -> stored.sequence() <= subscriber.missedThrough)
            .isPresent()) {
      throw new IllegalArgumentException(
          ("%s already holds this message, so a subscription that the import creates would not receive it."
                  + " Import into another store or topic, or remove that subscription from the input.")
              .formatted(topic));
    }
  }

  private void settle(Destination topic, List<Bytes> names, Position position) {
    if (!names.isEmpty()) {
      context
          .batch()
          .add(
              (long) SETTLE_BYTES * names.size(),
              transaction ->
                  names.forEach(name -> transaction.settle(topic, name, position.sequence())));
    }
  }

  private boolean isSubscribed(Destination topic) {
    return subscribed.contains(topic) || (!store.list(topic).isEmpty() && subscribed.add(topic));
  }

  private void create(Destination topic, Subscriber subscriber) throws IOException {
    if (!subscriber.exists) {
      context.batch().commit();
      context.undo().beforeSubscribing(topic, subscriber.name);
      store.subscribe(topic, subscriber.name, subscriber.data, Subscriptions.Start.AFTER_LAST);
      subscriber.exists = true;
    }
  }

  /** Creates the subscriptions that had no pending message. Their numbers end with their export. */
  void finish() throws IOException {
    for (Map.Entry<Destination, Map<Bytes, Subscriber>> topic : declared.entrySet()) {
      for (Subscriber subscriber : topic.getValue().values()) {
        create(topic.getKey(), subscriber);
      }
    }
    declared.clear();
    for (String subscription : missing) {
      String problem =
          "The store has no subscription %s, so its messages cannot come back."
              .formatted(subscription);
      if (!anyReturned) {
        throw new IllegalArgumentException(
            problem + " Check that this is the edited store, or create the subscription first.");
      }
      context.totals().warn(problem);
    }
    missing.clear();
    if (unneeded > 0) {
      context
          .totals()
          .warn(
              "Skipped "
                  + Plural.of(unneeded, "topic message")
                  + " that no subscription in the input waits for.");
      unneeded = 0;
    }
  }
}
