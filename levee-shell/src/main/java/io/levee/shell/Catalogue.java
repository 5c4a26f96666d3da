package io.levee.shell;

import io.levee.store.Bytes;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The shell's own metadata, in a collection that is created with the first entry. */
final class Catalogue {

  static final String COLLECTION = "levee.shell";

  private static final int PAGE = 1_000;

  /** The kinds of entry. */
  enum Kind {
    /** Namespaces, by their names. */
    NAMESPACE,
    /** Databases, by {@code namespace/name}. */
    DATABASE,
    /** {@link TopicRules} by the name of the topic. */
    TOPIC,
    /** {@link DeclaredConsumer}s by {@code namespace/database/name}. */
    CONSUMER;

    private Bytes key(String name) {
      return Bytes.utf8(name().toLowerCase(Locale.ROOT) + " " + name);
    }
  }

  private final MessageStore store;

  Catalogue(MessageStore store) {
    this.store = store;
  }

  private boolean isEmpty() {
    return store.collections().find(COLLECTION).isEmpty();
  }

  <T> Optional<T> find(Kind kind, String name, Class<T> type) {
    return get(kind, name).map(value -> Json.read(value, type));
  }

  boolean contains(Kind kind, String name) {
    return get(kind, name).isPresent();
  }

  private Optional<Bytes> get(Kind kind, String name) {
    return isEmpty() ? Optional.empty() : store.collections().get(COLLECTION, kind.key(name));
  }

  /** Returns the entries of a kind whose names start with {@code beginning}, in name order. */
  <T> List<T> list(Kind kind, String beginning, Class<T> type) {
    return items(kind, beginning).stream().map(item -> Json.read(item.value(), type)).toList();
  }

  List<String> names(Kind kind, String beginning) {
    int before = kind.name().length() + 1;
    return items(kind, beginning).stream()
        .map(item -> item.key().toUtf8().substring(before))
        .toList();
  }

  private List<Item> items(Kind kind, String beginning) {
    List<Item> items = new ArrayList<>();
    ItemRequest request = ItemRequest.startingWith(kind.key(beginning), PAGE);
    boolean more = !isEmpty();
    while (more) {
      Page<Item> page = store.collections().browse(COLLECTION, request);
      items.addAll(page.items());
      more = page.more() && !page.items().isEmpty();
      request = more ? request.after(page.items().get(page.items().size() - 1).key()) : request;
    }
    return items;
  }

  /** Adds an entry that has a name and no value. */
  void add(Kind kind, String name) {
    put(kind, name, Json.object());
  }

  void put(Kind kind, String name, Object value) {
    store.collections().declare(COLLECTION);
    store.transact(tx -> {
      tx.put(COLLECTION, kind.key(name), Json.bytes(value));
      return tx;
    });
  }

  void remove(Kind kind, String name) {
    if (!isEmpty()) {
      store.transact(tx -> {
        tx.delete(COLLECTION, kind.key(name));
        return tx;
      });
    }
  }
}
