package io.levee.faults.cluster.load;

import io.levee.activemq.admin.OfflineStore;
import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.faults.archive.Ledger.Moment;
import io.levee.faults.check.Delivery;
import io.levee.faults.check.Delivery.Violation;
import io.levee.faults.check.Stores;
import io.levee.faults.history.Body;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.Item;
import io.levee.faults.history.Operation;
import io.levee.faults.history.Rule;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.StoredMessage;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks a restored store against a {@link History}. Clients learn no commit numbers, so the times
 * decide. An operation that was under way at the moment must have taken effect wholly or not at
 * all.
 */
record RestoreOracle(List<Operation> operations, Function<Rule, Set<String>> rules) {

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

  /** Cuts the history off at the moment, and lets a last transaction consume {@code content}. */
  List<Violation> violations(List<Item> content, Moment moment) {
    List<Operation> cut = new ArrayList<>();
    Set<Item> sent = new HashSet<>();
    for (Operation each : operations) {
      if (each.isRolledBack() || each.began().toEpochMilli() > moment.committedMillis()) {
        continue;
      }
      if (each.isCommitted() && each.ended().toEpochMilli() < moment.untilMillis()) {
        cut.add(each);
        sent.addAll(each.sends());
      } else {
        // What was dispatched before it was stored can be missing without an acknowledgement.
        List<Item> stored = each.receives().stream().filter(sent::contains).toList();
        cut.add(operation(each.id(), each.sends(), stored, Event.UNKNOWN));
        each.receives().stream()
            .filter(item -> !sent.contains(item))
            .forEach(item ->
                cut.add(operation("" + cut.size(), List.of(), List.of(item), Event.UNKNOWN)));
      }
    }
    Operation restored = operation("restored", List.of(), content, Event.COMMITTED);
    cut.add(restored);
    // The split receipts are not in the order of their consumption, so only the content has one.
    Predicate<Violation> ofOrder = each -> each.finding() == Finding.OUT_OF_ORDER;
    return Stream.concat(
            new Delivery(cut, rules).violations().stream().filter(ofOrder.negate()),
            new Delivery(List.of(restored), rules).violations().stream().filter(ofOrder))
        .toList();
  }

  private static Operation operation(String id, List<Item> sends, List<Item> receives, Event end) {
    return new Operation(id, id, sends, receives, end, Instant.EPOCH, Instant.EPOCH);
  }
}
