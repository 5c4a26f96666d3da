package io.levee.faults.jobs;

import io.levee.faults.history.Event;
import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.QueueDelivery;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import io.levee.store.topic.Settlement;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * One attempt at a job, as a transaction of the history. Each attempt has a result of its own, so
 * the results tell which attempts took effect.
 */
final class Attempt {
  static final String CLIENT = "workers";
  static final Destination RESULTS = Destination.queue("results");

  /** Holds the number of jobs sent, and for each job how often its effect has happened. */
  static final String COUNTS = "counts";

  static final String SENT = "sent";

  private final History history;
  private final QueueDelivery delivery;
  private final StoreTransaction transaction;
  private final String id;
  private final Item result;

  Attempt(History history, QueueDelivery delivery, StoreTransaction transaction) {
    this.history = history;
    this.delivery = delivery;
    this.transaction = transaction;
    Item job = item(delivery.message());
    id = history.begin(CLIENT, Event.RECEIVE, List.of(job));
    result = new Item(RESULTS.name(), id, job.sequence());
    history.write(CLIENT, id, Event.SEND, List.of(result));
    transaction.beforeVisible(receipt -> history.end(CLIENT, id, Event.COMMITTED));
  }

  /** Neither write is idempotent, so a repetition would show. An intact job has an empty result. */
  Settlement applyEffect() {
    boolean intact = delivery.readBody().equals(body(result.sequence()));
    transaction.enqueue(RESULTS, message(result, intact ? Bytes.EMPTY : Bytes.utf8("altered")));
    increment(transaction, result.sequence());
    return Settlement.ACKNOWLEDGE;
  }

  /** Returns the exception for the handler to throw. */
  IOException fail() {
    history.end(CLIENT, id, Event.ROLLED_BACK);
    return new IOException("planned failure");
  }

  static Message message(Item item, Bytes body) {
    return Message.of(Bytes.utf8(item.toString()), body);
  }

  static Item item(StoredMessage message) {
    return Item.parse(message.header().toUtf8());
  }

  /** Every tenth body is above the inline limit. */
  static Bytes body(long job) {
    return Bytes.utf8((job + " ").repeat(job % 10 == 0 ? 2_000 : 5));
  }

  /** Returns the value before the increment. */
  static long increment(StoreTransaction transaction, Object counter) {
    Bytes key = Bytes.utf8(counter.toString());
    long before = number(transaction.get(COUNTS, key));
    transaction.put(COUNTS, key, Bytes.utf8(Long.toString(before + 1)));
    return before;
  }

  static long count(MessageStore store, Object counter) {
    return number(store.collections().get(COUNTS, Bytes.utf8(counter.toString())));
  }

  private static long number(Optional<Bytes> value) {
    return value.map(text -> Long.parseLong(text.toUtf8())).orElse(0L);
  }
}
