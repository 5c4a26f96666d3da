package io.levee.leveldb.visible;

import io.levee.leveldb.key.CollectionRecord;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** The collections that readers see, as of their last committed change. */
public final class VisibleCollections {

  /** A collection and its number. */
  public record View(int id, CollectionRecord record) {}

  private final NavigableMap<String, View> byName = new ConcurrentSkipListMap<>();
  private final Set<Integer> removed = ConcurrentHashMap.newKeySet();

  /**
   * Publishes the changes of a batch. An empty record means that the collection is fully erased.
   */
  void publish(Map<Integer, Optional<CollectionRecord>> changed) {
    changed.forEach((id, now) -> {
      if (now.isEmpty()) {
        removed.remove(id);
      } else if (now.get().removed()) {
        byName.computeIfPresent(now.get().name(), (name, view) -> view.id() == id ? null : view);
        removed.add(id);
      } else {
        byName.put(now.get().name(), new View(id, now.get()));
      }
    });
  }

  public Optional<View> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  public View require(String name) {
    return find(name)
        .orElseThrow(() ->
            new StoreException(
                Code.UNKNOWN_COLLECTION,
                "Collection " + name + " does not exist. Create it first."));
  }

  /** Returns the name of a collection that a branch uses, and that therefore exists. */
  public String nameOf(int id) {
    return byName.values().stream()
        .filter(view -> view.id() == id)
        .findFirst()
        .map(view -> view.record().name())
        .orElse("");
  }

  public Collection<View> all() {
    return byName.values();
  }

  /** Returns the ids of the removed collections that are not yet erased. */
  public List<Integer> removed() {
    return List.copyOf(removed);
  }
}
