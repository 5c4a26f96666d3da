package io.levee.cli.transfer.load;

import io.levee.activemq.schema.BrokerCollections;
import io.levee.activemq.schema.NoLocalNote;
import io.levee.cli.transfer.format.Address;
import io.levee.cli.transfer.format.Fields;
import io.levee.cli.transfer.format.ToolCollections;
import io.levee.cli.transfer.format.Totals;
import io.levee.leveldb.damage.DamagedMessages;
import io.levee.store.Bytes;
import io.levee.store.Item;
import io.levee.store.JobMarks;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Stores the items of collections. It never replaces a value. */
final class CollectionLoader {

  private final LoadContext context;
  private final MessageStore store;

  /** Whether each collection was in the store before the import. */
  private final Map<Address, Boolean> existed = new HashMap<>();

  /** The highest key of each collection so far; a higher one cannot be waiting in the batch. */
  private final Map<Address, Bytes> highest = new HashMap<>();

  CollectionLoader(LoadContext context) {
    this.context = context;
    this.store = context.store();
  }

  void declare(Fields in) throws IOException {
    Address collection = address(in);
    if (!isLeftOut(collection)) {
      open(collection);
    }
  }

  void item(Fields in) throws IOException {
    Address collection = address(in);
    Item item = new Item(in.required("key").bytes(), LoadContext.value(in.body()));
    if (isLeftOut(collection)) {
      return;
    }
    Optional<Bytes> existing = putIfAbsent(collection, item);
    if (existing.isPresent() && !existing.get().equals(item.value())) {
      throw new IllegalArgumentException(
          collection + " has another value for this key, and an import replaces nothing.");
    }
    context.totals().add(existing.isEmpty() ? Totals.Unit.ITEMS : Totals.Unit.DUPLICATES);
  }

  void recordImport(Bytes digest) throws IOException {
    putIfAbsent(
        new Address(Address.Kind.COLLECTION, ToolCollections.IMPORTS),
        new Item(digest, Bytes.utf8(Instant.now().toString())));
  }

  /** Stores a {@link NoLocalNote}. */
  void note(Item note) throws IOException {
    putIfAbsent(new Address(Address.Kind.COLLECTION, BrokerCollections.MIGRATION), note);
  }

  /** An export can have these, but they hold only in the store that wrote them. */
  private static boolean isLeftOut(Address collection) {
    String name = collection.name();
    return name.equals(BrokerCollections.DELIVERED)
        || name.equals(DamagedMessages.SET_ASIDE)
        || JobMarks.contains(name);
  }

  private static Address address(Fields in) {
    Address collection = in.address(Address.Kind.COLLECTION);
    if (ToolCollections.contains(collection.name()) && !isLeftOut(collection)) {
      throw new IllegalArgumentException(collection + " is reserved for Levee. Use another name.");
    }
    return collection;
  }

  private boolean open(Address collection) throws IOException {
    if (!existed.containsKey(collection)) {
      existed.put(collection, store.collections().find(collection.name()).isPresent());
      if (!existed.get(collection)) {
        context.undo().beforeCreating(collection);
        store.collections().declare(collection.name());
      }
    }
    return existed.get(collection);
  }

  private Optional<Bytes> putIfAbsent(Address collection, Item item) throws IOException {
    boolean old = open(collection);
    boolean ascending = item.key().compareTo(highest.getOrDefault(collection, Bytes.EMPTY)) > 0;
    if (ascending) {
      highest.put(collection, item.key());
    } else {
      context.batch().commit();
    }
    Optional<Bytes> existing =
        old || !ascending
            ? store.collections().get(collection.name(), item.key())
            : Optional.empty();
    if (existing.isEmpty()) {
      if (old) {
        context
            .batch()
            .add(item.key().size(), context.undo().beforePutting(collection, item.key()));
      }
      context
          .batch()
          .add(
              (long) item.key().size() + item.value().size(),
              transaction -> transaction.put(collection.name(), item.key(), item.value()));
    }
    return existing;
  }
}
