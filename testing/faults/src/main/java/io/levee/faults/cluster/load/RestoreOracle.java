package io.levee.faults.cluster.load;

import io.levee.activemq.offline.OfflineStore;
import io.levee.activemq.schema.codec.JmsMessages;
import io.levee.activemq.schema.codec.JmsSubscriptions;
import io.levee.faults.archive.Ledger.Moment;
import io.levee.faults.check.Delivery.Violation;
import io.levee.faults.check.Stores;
import io.levee.faults.history.Body;
import io.levee.faults.history.Finding;
import io.levee.faults.history.Item;
import io.levee.faults.history.Operation;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.StoredMessage;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Checks a restored store against a {@link History}. Clients learn no commit numbers, so the times
 * decide. An operation that was under way at the moment must have taken effect wholly or not at
 * all.
 */
record RestoreOracle(List<Operation> operations) {

  /** Returns the messages of {@link Queues} in their stored order, and checks their bodies. */
  static List<Item> read(MessageStore store) throws IOException, JMSException {
    Map<String, List<StoredMessage>> stored = new LinkedHashMap<>();
    for (String queue : List.of(Queues.ORDERS, Queues.BACKLOG, Queues.DEAD_LETTERS)) {
      stored.put(queue, Stores.messages(store, Destination.queue(queue)));
    }
    for (String name : Queues.SUBSCRIPTIONS) {
      store
          .subscriptions()
          .find(Destination.topic(Queues.TOPIC), JmsSubscriptions.name(name, name))
          .ifPresent(subscription -> stored.put(name, Stores.messages(store, subscription)));
    }
    JmsMessages codec = new OfflineStore(store).newMessageCodec();
    List<Item> items = new ArrayList<>();
    for (Map.Entry<String, List<StoredMessage>> queue : stored.entrySet()) {
      for (StoredMessage each : queue.getValue()) {
        BytesMessage message = (BytesMessage) codec.toJms(each).orElseThrow();
        message.reset();
        items.add(Body.read(queue.getKey(), message.getBody(byte[].class)));
      }
    }
    return items;
  }

  List<Violation> violations(List<Item> content, Moment moment) {
    Predicate<Operation> possible =
        each -> !each.isRolledBack() && each.began().toEpochMilli() <= moment.committedMillis();
    Predicate<Operation> certain =
        each -> each.isCommitted() && each.ended().toEpochMilli() < moment.untilMillis();
    Set<Item> stored = new HashSet<>(content);
    Set<Item> sent = items(certain, Operation::sends);
    Set<Item> maybeSent = items(possible, Operation::sends);
    Set<Item> consumed = items(certain, Operation::receives);
    Set<Item> maybeConsumed = items(possible, Operation::receives);
    Predicate<Item> missing = item -> !stored.contains(item) && !maybeConsumed.contains(item);
    List<Violation> found = new ArrayList<>();
    add(found, Finding.PHANTOM, content, item -> !maybeSent.contains(item));
    add(found, Finding.DOUBLED, content, consumed::contains);
    for (Operation each : operations) {
      if (certain.test(each)) {
        add(found, Finding.LOST, each.sends(), missing);
      } else if (each.sends().stream().anyMatch(stored::contains)) {
        add(found, Finding.TORN, each.sends(), missing);
      }
      if (each.isCommitted() && each.receives().stream().anyMatch(stored::contains)) {
        add(
            found,
            Finding.TORN,
            each.receives(),
            item -> sent.contains(item) && !stored.contains(item));
      }
    }
    Map<String, Item> newest = new HashMap<>();
    for (Item item : content) {
      Item before = newest.put(item.queue() + "/" + item.producer(), item);
      if (before != null && before.sequence() >= item.sequence()) {
        found.add(
            new Violation(
                before.equals(item) ? Finding.DOUBLED : Finding.OUT_OF_ORDER,
                item,
                "after " + before));
      }
    }
    return found;
  }

  private Set<Item> items(Predicate<Operation> test, Function<Operation, List<Item>> part) {
    return operations.stream()
        .filter(test)
        .map(part)
        .flatMap(List::stream)
        .collect(Collectors.toSet());
  }

  private static void add(
      List<Violation> found, Finding finding, List<Item> all, Predicate<Item> test) {
    all.stream()
        .filter(test)
        .forEach(item -> found.add(new Violation(finding, item, "in the restored store")));
  }
}
