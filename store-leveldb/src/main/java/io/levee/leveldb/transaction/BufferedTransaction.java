package io.levee.leveldb.transaction;

import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.Intent.Settling;
import io.levee.leveldb.commit.Commit;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.EditMark;
import io.levee.leveldb.lease.Lease;
import io.levee.leveldb.topic.PendingAppend;
import io.levee.leveldb.topic.StoredGroup;
import io.levee.leveldb.topic.StoredTopics;
import io.levee.store.Bytes;
import io.levee.store.Collections;
import io.levee.store.CommitDurability;
import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.QueueDelivery;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Appended;
import io.levee.store.topic.DelayedAppend;
import io.levee.store.topic.DelayedMessage;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.Seek;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicPage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Buffers operations until the commit. Holds no locks or other resources of the store. */
public final class BufferedTransaction implements StoreTransaction {

  private static final int MAX_REASON_CHARACTERS = 1024;

  /** A delivery that this transaction settles. */
  private record Acknowledged(
      String topic, String group, int groupId, long position, int deliveries) {}

  private final StoreGateway gateway;
  private final long maxBytes;
  private final StoredTopics topics;
  private final Collections collections;
  private final List<Intent> intents = new ArrayList<>();
  private final List<Intent> expectations = new ArrayList<>(0); // most transactions read nothing
  private TransactionReads reads;
  private long label = EditMark.NO_LABEL;
  private final List<PendingAppend> appends = new ArrayList<>(0);
  private final Set<Acknowledged> acknowledged = new HashSet<>(0);
  private final List<Consumer<Receipt>> beforeVisible = new ArrayList<>();
  private Map<Lease, Integer> leases = Map.of(); // with the index of each acknowledgement
  private long bytes;
  private boolean usesReserve;
  private boolean usesWholeReserve;
  private boolean ended;

  public BufferedTransaction(
      StoreGateway gateway, long maxBytes, StoredTopics topics, Collections collections) {
    this.gateway = gateway;
    this.maxBytes = maxBytes;
    this.topics = topics;
    this.collections = collections;
  }

  @Override
  public void enqueue(Destination destination, Message message, OnDuplicate onDuplicate) {
    Objects.requireNonNull(onDuplicate, "onDuplicate");
    add(new Intent.Enqueue(nonNull(destination), nonNull(message), onDuplicate));
  }

  @Override
  public void enqueueFailed(
      Destination queue, Message message, int redeliveries, long retryAtMillis) {
    notNegative("redeliveries", redeliveries);
    add(new Intent.EnqueueFailed(unlessStored(queue, message), redeliveries, retryAtMillis));
  }

  @Override
  public void enqueueDeadLetter(
      Destination origin, Message message, int redeliveries, String channel, String reason) {
    notNegative("redeliveries", redeliveries);
    add(
        new Intent.EnqueueDeadLetter(
            unlessStored(origin, message), redeliveries, nonNull(channel), checkReason(reason)));
  }

  private static Intent.Enqueue unlessStored(Destination destination, Message message) {
    return new Intent.Enqueue(nonNull(destination), nonNull(message), OnDuplicate.KEEP_STORED);
  }

  @Override
  public void enqueueAt(Destination queue, Message message, long dueAtMillis) {
    delay(queue, message, notNegative("dueAtMillis", dueAtMillis), 0);
  }

  @Override
  public void enqueueAfter(Destination queue, Message message, long delayMillis) {
    delay(queue, message, 0, notNegative("delayMillis", delayMillis));
  }

  private void delay(Destination queue, Message message, long atMillis, long afterMillis) {
    add(new Intent.EnqueueDelayed(nonNull(queue), nonNull(message), atMillis, afterMillis));
  }

  private static long notNegative(String name, long value) {
    if (value < 0) {
      throw new IllegalArgumentException(name + " must be 0 or more, not " + value);
    }
    return value;
  }

  @Override
  public void cancelDelayed(Destination queue, MessageIdentity identity) {
    add(new Intent.CancelDelayedEntry(nonNull(queue), nonNull(identity)));
  }

  @Override
  public void remove(Destination queue, MessageIdentity identity) {
    add(new Intent.RemoveIdentified(nonNull(queue), nonNull(identity)));
  }

  @Override
  public void cancelJob(Destination queue, DelayedJob.Key job) {
    add(new Intent.RemoveDelayedEntry(nonNull(queue), Due.of(nonNull(job))));
  }

  @Override
  public void consumeJob(Destination queue, DelayedJob.Key job) {
    add(new Intent.RemoveDelayedEntry(nonNull(queue), Due.of(nonNull(job)), true));
  }

  @Override
  public void runJobNow(Destination queue, DelayedJob.Key job) {
    add(new Intent.RunDelayedEntry(nonNull(queue), Due.of(nonNull(job))));
  }

  @Override
  public void moveJob(Destination queue, DelayedJob.Key job, Destination target) {
    add(new Intent.MoveDelayedEntry(nonNull(queue), Due.of(nonNull(job)), nonNull(target)));
  }

  @Override
  public void cancelRetry(Position position) {
    add(new Intent.CancelRetry(nonNull(position)));
  }

  @Override
  public void retryNow(Position position) {
    add(new Intent.RetryNow(nonNull(position)));
  }

  @Override
  public void remember(MessageIdentity identity) {
    add(new Intent.Remember(nonNull(identity)));
  }

  @Override
  public void acknowledge(Position position) {
    add(new Intent.Acknowledge(nonNull(position)));
  }

  @Override
  public void consume(Position position) {
    add(new Intent.Acknowledge(nonNull(position), true));
    replaceRemoval(position);
  }

  @Override
  public void acknowledge(QueueDelivery delivery) {
    requireOpen();
    Lease lease = Lease.of(delivery);
    if (!leases.containsKey(lease)) {
      add(lease.acknowledgement(gateway));
      if (leases.isEmpty()) {
        leases = new HashMap<>();
      }
      leases.put(lease, intents.size() - 1);
    }
  }

  /** A handler's message is acknowledged first. Moving it afterwards must not find it gone. */
  private void replaceRemoval(Position position) {
    leases.forEach((lease, index) -> {
      if (lease.position().equals(position)) {
        intents.set(index, lease.check(gateway));
      }
    });
  }

  @Override
  public void move(Position position, Destination target) {
    add(new Intent.Move(nonNull(position), nonNull(target)));
    replaceRemoval(position);
  }

  @Override
  public void deadLetter(Position position, String channel, String reason) {
    add(new Intent.DeadLetter(nonNull(position), nonNull(channel), checkReason(reason)));
    replaceRemoval(position);
  }

  private static String checkReason(String reason) {
    if (reason.length() > MAX_REASON_CHARACTERS) {
      throw new IllegalArgumentException(
          "A dead-letter reason must have at most "
              + MAX_REASON_CHARACTERS
              + " characters, not "
              + reason.length());
    }
    return reason;
  }

  @Override
  public void restore(Position position, Optional<Destination> target) {
    add(new Intent.Restore(nonNull(position), nonNull(target)));
    replaceRemoval(position);
  }

  @Override
  public void recordRedelivery(Position position) {
    add(new Intent.RecordRedelivery(nonNull(position)));
  }

  @Override
  public void updateHeader(Position position, Bytes header) {
    add(new Intent.UpdateHeader(nonNull(position), nonNull(header)));
  }

  @Override
  public void retain(Destination destination, Message message) {
    add(new Intent.Retain(nonNull(destination), nonNull(message)));
  }

  @Override
  public void clearRetained(Destination destination) {
    add(new Intent.ClearRetained(nonNull(destination)));
  }

  @Override
  public void settle(Destination topic, Bytes subscription, long sequence) {
    add(new Intent.Settle(nonNull(topic), nonNull(subscription), sequence));
  }

  @Override
  public void put(String collection, Bytes key, Bytes value) {
    add(new Intent.Put(nonNull(collection), userKey(key), nonNull(value)));
  }

  @Override
  public void delete(String collection, Bytes key) {
    add(new Intent.Delete(nonNull(collection), userKey(key)));
  }

  @Override
  public Optional<Bytes> get(String collection, Bytes key) {
    return reads().get(nonNull(collection), userKey(key), intents);
  }

  @Override
  public Appended append(String topic, List<TopicMessage> messages) {
    PendingAppend appended = new PendingAppend();
    add(appended.intent(topic, messages));
    appends.add(appended);
    return appended;
  }

  @Override
  public DelayedAppend appendAt(String topic, TopicMessage message, long dueAtMillis) {
    DelayedMessage delayed = topics.delay(nonNull(topic), nonNull(message), dueAtMillis);
    add(StoredTopics.delaying(delayed));
    return delayed.append();
  }

  @Override
  public void cancel(DelayedAppend delayed) {
    add(StoredTopics.cancelling(nonNull(delayed)));
  }

  @Override
  public void appendNow(DelayedAppend delayed) {
    add(
        new Intent.AppendNow(
            nonNull(delayed).topic(), new Due(delayed.dueAtMillis(), delayed.number())));
  }

  @Override
  public void expectLast(String topic, long position) {
    add(new Intent.ExpectLast(nonNull(topic), position), expectations);
  }

  @Override
  public TopicPage read(String topic, String reader, int limit) {
    return reads().read(nonNull(topic), reader, limit);
  }

  @Override
  public void seek(String topic, String reader, Seek to) {
    reads().seek(nonNull(topic), reader, nonNull(to));
  }

  @Override
  public void acknowledge(Delivery delivery) {
    Acknowledged one =
        new Acknowledged(
            delivery.topic(),
            delivery.group(),
            delivery.groupId(),
            delivery.position(),
            delivery.deliveries());
    if (!acknowledged.contains(one)) {
      add(StoredGroup.settling(delivery, true, Settling.ACKNOWLEDGE, 0, settled -> {}));
      acknowledged.add(one);
    }
  }

  @Override
  public int acknowledge(String topic, String group, List<Long> positions) {
    List<Intent.SettleDeliveries> inFlight =
        reads().inFlight(nonNull(topic), nonNull(group), List.copyOf(positions), intents);
    for (Intent.SettleDeliveries each : inFlight) {
      add(each);
      acknowledged.add(
          new Acknowledged(
              topic, group, each.groupId(), each.positions().get(0), each.deliveries()));
    }
    return inFlight.size();
  }

  private TransactionReads reads() {
    requireOpen();
    if (reads == null) {
      reads =
          new TransactionReads(topics, collections, expectation -> add(expectation, expectations));
    }
    return reads;
  }

  private static Bytes userKey(Bytes key) {
    if (key.isEmpty()) {
      throw new IllegalArgumentException("A collection key must not be empty");
    }
    return key;
  }

  @Override
  public void useReserve() {
    requireOpen();
    usesReserve = true;
  }

  @Override
  public void useWholeReserve() {
    requireOpen();
    usesWholeReserve = true;
  }

  @Override
  public int size() {
    return intents.size();
  }

  @Override
  public void beforeVisible(Consumer<Receipt> action) {
    requireOpen();
    beforeVisible.add(action);
  }

  @Override
  public Receipt commit(CommitDurability durability) {
    gateway.requireMayWait();
    return gateway.commit(end(durability));
  }

  @Override
  public CompletableFuture<Receipt> commitAsync(CommitDurability durability) {
    return gateway.submit(end(durability));
  }

  @Override
  public CompletableFuture<Receipt> commitLazily() {
    return gateway.submit(end(CommitDurability.BUFFERED).lazily());
  }

  private Commit end(CommitDurability durability) {
    requireOpen();
    nonNull(durability);
    ended = true;
    Commit commit = new Commit(everything(), durability, this::announce, usesReserve);
    return usesWholeReserve ? commit.withoutGrowth() : commit;
  }

  private void announce(Receipt receipt) {
    appends.forEach(PendingAppend::committed);
    beforeVisible.forEach(each -> each.accept(receipt));
  }

  /**
   * Returns all intents. The read checks come first, because they must be compared with what other
   * transactions committed, and not with this transaction's writes.
   */
  private List<Intent> everything() {
    List<Intent> work = Intent.Labelled.of(label, intents);
    if (expectations.isEmpty()) {
      return work;
    }
    expectations.addAll(work);
    return expectations;
  }

  /** Makes it part of an operator's edit; see {@link EditMark}. */
  public void label(long edit) {
    label = edit;
  }

  /** Adds an {@link Intent.Purge}. It must be the only operation. */
  public void purge(Destination destination, OptionalLong lastSequence, LongConsumer counted) {
    add(new Intent.Purge(destination, lastSequence, counted));
  }

  /** Adds an {@link Intent.Remove}. It must be the only operation. */
  public void removeDestination(Destination destination, boolean onlyIfEmpty) {
    add(new Intent.Remove(destination, onlyIfEmpty));
  }

  /** Ends the transaction and returns its intents, for {@code owner} to prepare as an XA branch. */
  public List<Intent> endForPrepare(StoreGateway owner) {
    if (owner != gateway) {
      throw new IllegalArgumentException("The transaction belongs to another store");
    }
    requireOpen();
    ended = true;
    leases.keySet().forEach(Lease::preparing);
    return everything();
  }

  @Override
  public void rollback() {
    if (!ended) {
      leases.keySet().forEach(Lease::rollBack);
    }
    ended = true;
    intents.clear();
  }

  private void add(Intent intent) {
    add(intent, intents);
  }

  private void add(Intent intent, List<Intent> to) {
    requireOpen();
    long weight = intent.weightBytes();
    if (bytes + weight > maxBytes) {
      throw new StoreException(
          Code.TRANSACTION_TOO_LARGE,
          "Transaction too large: %d operations total %d bytes; the limit is %d. Split it, or"
                  .formatted(intents.size() + 1, bytes + weight, maxBytes)
              + " stream large bodies.");
    }
    bytes += weight;
    to.add(intent);
  }

  private void requireOpen() {
    if (ended) {
      throw new StoreException(
          Code.TRANSACTION_ENDED, "The transaction has already ended. Begin a new one.");
    }
  }

  private static <T> T nonNull(T value) {
    return Objects.requireNonNull(
        value, "The arguments of a transaction operation must not be null");
  }
}
