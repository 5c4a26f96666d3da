package io.levee.activemq.redelivery;

import static io.levee.activemq.schema.BrokerCollections.DELIVERED;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.access.StoreGate;
import io.levee.activemq.destination.DeliveryRecords;
import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.schema.BrokerDestinations;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import io.levee.store.SubscriptionInfo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.slf4j.Logger;

/** Reads and writes the {@link DeliveryLedger} of each queue and durable subscription. */
public final class DeliveryLedgers implements DeliveryRecords {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);
  private static final int PAGE = 1_000;
  private static final int LOOKUPS = 32;

  /** A queue, or a topic with the name of a subscription. */
  record Owner(Destination destination, int id, int lanes, Optional<Bytes> subscription) {

    static Owner of(DestinationInfo info, Optional<Bytes> subscription) {
      return new Owner(info.destination(), info.id(), info.options().lanes(), subscription);
    }

    Bytes key() {
      return DeliveryLedgers.key(id, subscription);
    }

    /**
     * No pending message of the lane has a sequence from {@code from} up to the returned one. A
     * page skips the messages of prepared branches, so with any of those a few are looked up.
     */
    long firstPending(MessageStore store, int lane, long from) {
      Optional<DestinationInfo> before = store.find(destination);
      if (before.isEmpty() || from < 1 || from > before.get().lastSequence()) {
        return from;
      } else if (hasHeld(store)) {
        long limit = Math.min(from + LOOKUPS, before.get().lastSequence() + 1);
        return LongStream.range(from, limit)
            .filter(sequence -> store.read(new Position(id, lane, sequence)).isPresent())
            .findFirst()
            .orElse(limit);
      }
      PageRequest one = PageRequest.after(from - 1, 1).inLane(lane);
      Page<StoredMessage> page =
          subscription.isPresent()
              ? store.subscriptions().browse(destination, subscription.get(), one)
              : store.browse(destination, one);
      long end = before.get().lastSequence() + 1;
      long first = page.items().isEmpty() ? end : page.items().get(0).position().sequence();
      return hasHeld(store) ? from : Math.min(first, end);
    }

    private boolean hasHeld(MessageStore store) {
      Optional<Long> held =
          subscription.isPresent()
              ? store
                  .subscriptions()
                  .find(destination, subscription.get())
                  .map(SubscriptionInfo::heldCount)
              : store.find(destination).map(DestinationInfo::heldCount);
      return held.orElse(0L) > 0;
    }
  }

  private final StoreGate gate;
  private final Map<Bytes, DeliveryLedger> ledgers = new ConcurrentHashMap<>();
  private final AtomicBoolean warned = new AtomicBoolean();

  private DeliveryLedgers(StoreGate gate) {
    this.gate = gate;
  }

  /** Call before any message is stored, because a crash has left blocks that would cover it. */
  public static DeliveryLedgers load(StoreGate gate) {
    DeliveryLedgers loaded = new DeliveryLedgers(gate);
    try {
      loaded.load(loaded.store());
    } catch (StoreException e) {
      loaded.warn(e); // the broker starts with a damaged record, and notices a failed store itself
    }
    return loaded;
  }

  private void load(MessageStore store) {
    if (store.collections().find(DELIVERED).filter(found -> found.count() > 0).isEmpty()) {
      return;
    }
    Map<Bytes, Bytes> records = new HashMap<>();
    ItemRequest request = ItemRequest.first(PAGE);
    Page<Item> page;
    do {
      page = store.collections().browse(DELIVERED, request);
      for (Item item : page.items()) {
        records.put(item.key(), item.value());
        request = request.after(item.key());
      }
    } while (page.more());
    for (DestinationInfo info : store.destinations()) {
      load(info, Optional.empty(), records);
      if (info.destination().kind() == Destination.Kind.TOPIC) {
        for (SubscriptionInfo each : store.subscriptions().list(info.destination())) {
          load(info, Optional.of(each.name()), records);
        }
      }
    }
    // Their owners were removed by a tool, or by a release without these records.
    for (Bytes key : records.keySet()) {
      var _ = submit(store, key, Bytes.EMPTY); // or else at the next start
    }
  }

  private void load(DestinationInfo info, Optional<Bytes> subscription, Map<Bytes, Bytes> records) {
    Owner owner = Owner.of(info, subscription);
    Bytes stored = records.remove(owner.key());
    if (stored != null) {
      DeliveryLedger ledger = new DeliveryLedger(this, owner, stored, info.lastSequence());
      ledgers.put(owner.key(), ledger);
      ledger.close(); // drops what was only reserved
    }
  }

  /** A subscription's name may be as long as any key, so its digest stands for it. */
  private static Bytes key(int destinationId, Optional<Bytes> subscription) {
    ByteBuffer key = ByteBuffer.allocate(subscription.isPresent() ? 20 : 4).putInt(destinationId);
    subscription
        .map(name -> UUID.nameUUIDFromBytes(name.toArray()))
        .ifPresent(
            id -> key.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits()));
    return Bytes.wrap(key.array());
  }

  static DeliveryLedgers of(DestinationStore store) {
    return (DeliveryLedgers) store.session().deliveries();
  }

  /** The ledger of a queue, or of a topic's subscription. */
  DeliveryLedger of(DestinationStore store, Optional<Bytes> subscription) {
    int lanes =
        subscription.isPresent()
            ? BrokerDestinations.TOPIC_OPTIONS.lanes()
            : BrokerDestinations.QUEUE_OPTIONS.lanes();
    Owner owner = new Owner(store.storeDestination(), store.id(), lanes, subscription);
    return ledgers.computeIfAbsent(
        owner.key(), _ -> new DeliveryLedger(this, owner, Bytes.EMPTY, 0));
  }

  @Override
  public void remove(int destinationId) {
    ledgers.keySet().stream()
        .filter(key -> key.asBuffer().getInt() == destinationId)
        .forEach(this::remove);
  }

  @Override
  public void remove(int topicId, Bytes subscription) {
    remove(key(topicId, Optional.of(subscription)));
  }

  private void remove(Bytes key) {
    DeliveryLedger ledger = ledgers.remove(key);
    if (ledger != null) {
      ledger.drop();
    }
  }

  @Override
  public void close() {
    ledgers.values().forEach(DeliveryLedger::close);
  }

  MessageStore store() {
    return gate.unguarded();
  }

  @SuppressWarnings("ReferenceEquality") // a reopened store is another object
  boolean isCurrent(MessageStore store) {
    return store == gate.unguarded();
  }

  /** Stores {@code record}, or deletes the key if that is empty. A failure is in the result. */
  CompletableFuture<?> submit(MessageStore store, Bytes key, Bytes record) {
    try {
      if (store.collections().find(DELIVERED).isEmpty()) {
        store.collections().declare(DELIVERED);
      }
      StoreTransaction transaction = store.begin();
      transaction.useWholeReserve();
      if (record.isEmpty()) {
        transaction.delete(DELIVERED, key);
      } else {
        transaction.put(DELIVERED, key, record);
      }
      return transaction.commitAsync(CommitDurability.BUFFERED);
    } catch (StoreException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Waits for a record. A refusal is only logged, because consuming is what frees a full disk.
   *
   * @throws IOException if the store has failed or the broker is deposed
   */
  void await(CompletableFuture<?> commit) throws IOException {
    try {
      commit.join();
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof StoreException refusal)) {
        throw e;
      }
      if (refusal.category() == Category.FATAL) {
        throw gate.translated(refusal);
      }
      warn(refusal);
    }
  }

  /** Runs a read without which a record only keeps consumed messages for longer. */
  void attempt(Consumer<MessageStore> read) {
    try {
      read.accept(store());
    } catch (StoreException e) {
      LOG.debug("Cannot tell which delivered messages are still pending", e);
    }
  }

  private void warn(StoreException e) {
    if (warned.compareAndSet(false, true)) {
      LOG.warn(
          "Cannot keep the record of delivered messages. Until that works, a redelivery after a restart may lack JMSRedelivered: {}",
          e.getMessage());
    }
  }
}
