package io.levee.testkit.model;

import static io.levee.store.StoreException.Code.NAME_TOO_LONG;

import io.levee.store.Bytes;
import io.levee.store.CollectionInfo;
import io.levee.store.Collections;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The collections of the model: maps by name. */
final class ModelCollections implements Collections {

  private final ModelStore model;

  ModelCollections(ModelStore model) {
    this.model = model;
  }

  @Override
  public CollectionInfo declare(String name) {
    int size = Bytes.utf8(new CollectionInfo(name, 0, 0).name()).size();
    ModelCommit.refuseUnless(size <= model.limits().maxNameBytes(), NAME_TOO_LONG, name);
    return model.change(
        next -> info(name, next.collections.computeIfAbsent(name, none -> new TreeMap<>())));
  }

  @Override
  public boolean remove(String name) {
    return model.change(next -> {
      next.requireUnneeded(true, name);
      return next.collections.remove(name) != null;
    });
  }

  @Override
  public Optional<CollectionInfo> find(String name) {
    return Optional.ofNullable(model.state().collections.get(name)).map(items -> info(name, items));
  }

  @Override
  public List<CollectionInfo> list() {
    List<CollectionInfo> all = new ArrayList<>();
    model.state().collections.forEach((name, items) -> all.add(info(name, items)));
    return all;
  }

  private static CollectionInfo info(String name, Map<Bytes, Bytes> items) {
    long bytes =
        items.entrySet().stream().mapToLong(e -> e.getKey().size() + e.getValue().size()).sum();
    return new CollectionInfo(name, items.size(), bytes);
  }

  @Override
  public Optional<Bytes> get(String collection, Bytes key) {
    return Optional.ofNullable(model.state().collection(collection).get(key));
  }

  @Override
  public Page<Item> browse(String collection, ItemRequest request) {
    NavigableMap<Bytes, Bytes> wanted =
        model.state().collection(collection).tailMap(request.from(), true);
    List<Item> page = new ArrayList<>();
    long bytes = 0;
    for (Map.Entry<Bytes, Bytes> each : wanted.entrySet()) {
      long size = each.getKey().size() + (long) each.getValue().size();
      boolean wantedKey = request.until().isEmpty() || each.getKey().compareTo(request.until()) < 0;
      if (!wantedKey) {
        break;
      }
      boolean full = !page.isEmpty() && bytes + size > request.maxBytes();
      if (full || page.size() == request.limit()) {
        return new Page<>(page, true);
      }
      page.add(new Item(each.getKey(), each.getValue()));
      bytes += size;
    }
    return new Page<>(page, false);
  }
}
