package io.levee.activemq.failover;

import static io.levee.activemq.schema.BrokerCollections.FENCES;

import io.levee.activemq.destination.StoreHandle;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.Receipt;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.apache.activemq.command.ConnectionId;

/**
 * Stores the {@link ReplayFence} of each connection, so that it survives a restart and fails over.
 * Clients that crash leave their fences behind, so a full table evicts the oldest. Thread-safe.
 */
final class FenceTable {

  static final int CAPACITY = 100_000;

  private static final int PAGE_ITEMS = 1_000;

  private final StoreHandle handle;
  private final int capacity;
  private final Predicate<ConnectionId> isConnected;

  FenceTable(StoreHandle handle, int capacity, Predicate<ConnectionId> isConnected) {
    this.handle = handle;
    this.capacity = capacity;
    this.isConnected = isConnected;
  }

  OptionalLong read(ConnectionId connection) throws IOException {
    return handle.call(store -> {
      Optional<Bytes> stored =
          store
              .collections()
              .find(FENCES)
              .flatMap(found -> store.collections().get(FENCES, key(connection)));
      return stored.isPresent()
          ? OptionalLong.of(number(stored.get()))
          : store.lastProducerSequence(Bytes.utf8("xa-fence:" + connection)); // older form
    });
  }

  /** Does not wait, and does not sync. */
  CompletableFuture<Receipt> writeAsync(ConnectionId connection, long number) throws IOException {
    return handle.call(
        store -> putting(store, connection, number).commitAsync(CommitDurability.BUFFERED));
  }

  void write(ConnectionId connection, long number) throws IOException {
    handle.gate().run(store -> putting(store, connection, number).commit(CommitDurability.SYNC));
  }

  private static StoreTransaction putting(
      MessageStore store, ConnectionId connection, long number) {
    if (store.collections().find(FENCES).isEmpty()) {
      store.collections().declare(FENCES);
    }
    StoreTransaction transaction = store.begin();
    transaction.useWholeReserve(); // consumers must be able to drain a full disk
    transaction.put(FENCES, key(connection), Bytes.utf8(number + " " + System.currentTimeMillis()));
    return transaction;
  }

  CompletableFuture<Receipt> deleteAsync(ConnectionId connection) throws IOException {
    return handle.call(store -> {
      StoreTransaction transaction = store.begin();
      if (store.collections().find(FENCES).isPresent()) { // not with only the older form
        transaction.delete(FENCES, key(connection));
      }
      return transaction.commitAsync(CommitDurability.BUFFERED);
    });
  }

  /** If the table is full, deletes its oldest tenth, except the fences of connected clients. */
  synchronized void makeRoom() throws IOException {
    handle
        .gate()
        .run(store -> {
          if (store.collections().find(FENCES).filter(c -> c.count() >= capacity).isPresent()) {
            evictOldest(store);
          }
        });
  }

  private void evictOldest(MessageStore store) {
    LongStream.Builder times = LongStream.builder();
    scanDisconnected(store, page -> page.forEach(item -> times.add(writtenAt(item.value()))));
    long newest = times.build().sorted().limit(capacity / 10).max().orElse(Long.MIN_VALUE);
    scanDisconnected(
        store,
        page -> {
          StoreTransaction transaction = store.begin();
          page.stream()
              .filter(item -> writtenAt(item.value()) <= newest)
              .forEach(item -> transaction.delete(FENCES, item.key()));
          transaction.commit(CommitDurability.BUFFERED);
        });
  }

  private void scanDisconnected(MessageStore store, Consumer<List<Item>> visitor) {
    ItemRequest request = ItemRequest.first(PAGE_ITEMS);
    while (true) {
      Page<Item> page = store.collections().browse(FENCES, request);
      visitor.accept(
          page.items().stream()
              .filter(item -> !isConnected.test(new ConnectionId(item.key().toUtf8())))
              .toList());
      if (!page.more()) {
        return;
      }
      request = request.after(page.items().get(page.items().size() - 1).key());
    }
  }

  private static Bytes key(ConnectionId connection) {
    return Bytes.utf8(connection.getValue());
  }

  private static long number(Bytes value) {
    String text = value.toUtf8();
    return Long.parseLong(text.substring(0, text.indexOf(' ')));
  }

  private static long writtenAt(Bytes value) {
    String text = value.toUtf8();
    return Long.parseLong(text.substring(text.indexOf(' ') + 1));
  }
}
