package io.levee.faults.cluster.load;

import io.levee.activemq.offline.OfflineStore;
import io.levee.activemq.schema.codec.JmsMessages;
import io.levee.activemq.schema.codec.JmsSubscriptions;
import io.levee.faults.archive.Ledger.Moment;
import io.levee.faults.archive.StoredMessages;
import io.levee.faults.cluster.load.History.Operation;
import io.levee.faults.cluster.load.Oracle.Kind;
import io.levee.faults.cluster.load.Oracle.Violation;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.StoredMessage;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.activemq.command.ActiveMQDestination;

/**
 * Checks a restored store against a {@link History}. Clients learn no commit numbers, so the times
 * decide. An operation that was under way at the moment must have taken effect wholly or not at
 * all.
 */
record RestoreOracle(List<Operation> sends, List<Operation> receipts) {

  /** Returns the messages of each route in their stored order, and checks their bodies. */
  static List<Item> read(MessageStore store) throws IOException, JMSException {
    JmsMessages codec = new OfflineStore(store).newMessageCodec();
    List<Item> items = new ArrayList<>();
    for (Route route : Route.values()) {
      for (StoredMessage stored : messages(store, route)) {
        BytesMessage message = (BytesMessage) codec.toJms(stored).orElseThrow();
        message.reset();
        items.add(Payloads.read(route, message));
      }
    }
    return items;
  }

  private static List<StoredMessage> messages(MessageStore store, Route route) {
    ActiveMQDestination target = (ActiveMQDestination) route.target().destination();
    if (target.isQueue()) {
      return store
          .find(Destination.queue(target.getPhysicalName()))
          .map(queue -> StoredMessages.of(store, queue))
          .orElse(List.of());
    }
    return store
        .subscriptions()
        .find(
            Destination.topic(target.getPhysicalName()),
            JmsSubscriptions.name(route.name(), route.name()))
        .map(subscription -> StoredMessages.of(store, subscription))
        .orElse(List.of());
  }

  List<Violation> violations(List<Item> content, Moment moment) {
    Predicate<Operation> possible =
        each ->
            each.outcome() != Outcome.ROLLED_BACK
                && each.began().toEpochMilli() <= moment.committedMillis();
    Predicate<Operation> certain =
        each ->
            each.outcome() == Outcome.CONFIRMED
                && each.time().toEpochMilli() < moment.untilMillis();
    Set<Item> stored = new HashSet<>(content);
    Set<Item> sent = items(sends, certain);
    Set<Item> maybeSent = items(sends, possible);
    Set<Item> consumed = items(receipts, certain);
    Set<Item> maybeConsumed = items(receipts, possible);
    Predicate<Item> missing = item -> !stored.contains(item) && !maybeConsumed.contains(item);

    List<Violation> found = new ArrayList<>();
    add(found, Kind.PHANTOM, content, item -> !maybeSent.contains(item));
    add(found, Kind.REDELIVERED_AFTER_ACK, content, consumed::contains);
    for (Operation send : sends) {
      if (certain.test(send)) {
        add(found, Kind.LOST, send.items(), missing);
      } else if (send.items().stream().anyMatch(stored::contains)) {
        add(found, Kind.PARTIAL_SEND, send.items(), missing);
      }
    }
    for (Operation receipt : receipts) {
      if (receipt.outcome() == Outcome.CONFIRMED
          && receipt.items().stream().anyMatch(stored::contains)) {
        add(
            found,
            Kind.PARTIAL_ACK,
            receipt.items(),
            item -> sent.contains(item) && !stored.contains(item));
      }
    }
    findReordering(content, found);
    return found;
  }

  private static void findReordering(List<Item> content, List<Violation> found) {
    Map<String, Item> newest = new HashMap<>();
    for (Item item : content) {
      Item before = newest.put(item.route() + "/" + item.producer(), item);
      if (before != null && before.sequence() >= item.sequence()) {
        Kind kind = before.equals(item) ? Kind.DUPLICATED : Kind.OUT_OF_ORDER;
        found.add(new Violation(kind, List.of(item)));
      }
    }
  }

  private static Set<Item> items(List<Operation> operations, Predicate<Operation> test) {
    Set<Item> items = new HashSet<>();
    operations.stream().filter(test).forEach(operation -> items.addAll(operation.items()));
    return items;
  }

  private static void add(List<Violation> found, Kind kind, List<Item> all, Predicate<Item> test) {
    all.stream().filter(test).forEach(item -> found.add(new Violation(kind, List.of(item))));
  }
}
