package io.levee.shell;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.shell.Catalogue.Kind;
import io.levee.store.MessageStore;
import java.util.List;
import java.util.stream.Stream;

/**
 * Namespaces and their databases. Both are name prefixes: the topic {@code events} of the database
 * {@code orders} in {@code shop} is {@code shop/orders/events} in the store.
 */
final class Databases {

  private final MessageStore store;
  private final Catalogue catalogue;

  Databases(MessageStore store, Catalogue catalogue) {
    this.store = store;
    this.catalogue = catalogue;
  }

  ObjectNode defineNamespace(String name, boolean ifAbsent) {
    return define(Kind.NAMESPACE, name, ifAbsent, Refusal.NAMESPACE_EXISTS);
  }

  ObjectNode defineDatabase(String name, boolean ifAbsent) {
    return define(Kind.DATABASE, name, ifAbsent, Refusal.DATABASE_EXISTS);
  }

  private ObjectNode define(Kind kind, String name, boolean ifAbsent, Refusal exists) {
    boolean there = catalogue.contains(kind, name);
    if (there && !ifAbsent) {
      throw exists.because("%s already exists. Add IF NOT EXISTS to ignore this.".formatted(name));
    }
    if (!there) {
      catalogue.add(kind, name);
    }
    return Definitions.defined(!there);
  }

  ObjectNode dropNamespace(String name, boolean ifPresent) {
    requireEmpty(name, catalogue.names(Kind.DATABASE, name + "/"));
    return drop(Kind.NAMESPACE, name, ifPresent, Refusal.NO_SUCH_NAMESPACE);
  }

  ObjectNode dropDatabase(String name, boolean ifPresent) {
    requireEmpty(name, tables(name + "/"));
    return drop(Kind.DATABASE, name, ifPresent, Refusal.NO_SUCH_DATABASE);
  }

  private static void requireEmpty(String name, List<String> held) {
    if (!held.isEmpty()) {
      throw Refusal.NOT_EMPTY.because(
          "Cannot drop %s: it contains %s. Drop that first.".formatted(name, held.get(0)));
    }
  }

  private ObjectNode drop(Kind kind, String name, boolean ifPresent, Refusal absent) {
    boolean there = catalogue.contains(kind, name);
    if (!there && !ifPresent) {
      throw absent.because("%s does not exist. Add IF EXISTS to ignore this.".formatted(name));
    }
    catalogue.remove(kind, name);
    return Definitions.dropped(there);
  }

  /** Returns the topics, and then the collections, whose names start with {@code beginning}. */
  List<String> tables(String beginning) {
    return Stream.concat(topics(beginning).stream(), collections(beginning).stream()).toList();
  }

  List<String> topics(String beginning) {
    return store.topics().list().stream()
        .map(topic -> topic.name())
        .filter(name -> name.startsWith(beginning))
        .toList();
  }

  List<String> collections(String beginning) {
    return store.collections().list().stream()
        .map(collection -> collection.name())
        .filter(name -> name.startsWith(beginning) && !name.equals(Catalogue.COLLECTION))
        .toList();
  }
}
