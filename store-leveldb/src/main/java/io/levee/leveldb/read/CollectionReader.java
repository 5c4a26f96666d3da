package io.levee.leveldb.read;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.damage.DamageErrors;
import io.levee.leveldb.damage.DamagedMessages;
import io.levee.leveldb.damage.DamagedRangeSearch;
import io.levee.leveldb.key.ItemRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.visible.VisibleCollections;
import io.levee.leveldb.visible.VisibleCollections.View;
import io.levee.store.Bytes;
import io.levee.store.CollectionInfo;
import io.levee.store.Collections;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.Page;
import io.levee.store.StoreException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Creates, removes and reads collections. */
public final class CollectionReader implements Collections {

  private final StoreGateway gateway;
  private final Engine engine;
  private final VisibleCollections visible;
  private final DamagedMessages damaged;
  private final DamageErrors errors;

  public CollectionReader(
      StoreGateway gateway, Engine engine, VisibleCollections visible, DamagedMessages damaged) {
    this.gateway = gateway;
    this.engine = engine;
    this.visible = visible;
    this.damaged = damaged;
    this.errors = new DamageErrors(engine);
  }

  @Override
  public CollectionInfo declare(String name) {
    Optional<CollectionInfo> declared = find(name);
    if (declared.isPresent()) {
      return declared.get();
    }
    CollectionInfo wanted = new CollectionInfo(name, 0, 0);
    gateway.execute(new Intent.DeclareCollection(wanted.name()));
    return find(name)
        .orElseThrow(() ->
            new StoreException(
                StoreException.Code.UNKNOWN_COLLECTION,
                "Collection " + name + " was removed while it was being declared."));
  }

  @Override
  public boolean remove(String name) {
    return gateway.execute(new Intent.RemoveCollection(nonNull(name))).appliedCount() == 1;
  }

  @Override
  public Optional<CollectionInfo> find(String name) {
    return gateway.reading(() -> visible.find(nonNull(name)).map(CollectionReader::info));
  }

  @Override
  public List<CollectionInfo> list() {
    gateway.requireOpen();
    List<CollectionInfo> all = new ArrayList<>();
    for (View view : visible.all()) { // no stream: a broker asks before each send
      all.add(info(view));
    }
    return List.copyOf(all);
  }

  private static CollectionInfo info(View view) {
    return new CollectionInfo(view.record().name(), view.record().count(), view.record().bytes());
  }

  @Override
  public Optional<Bytes> get(String collection, Bytes key) {
    nonNull(key);
    return reading(
        collection,
        view ->
            key.isEmpty()
                ? Optional.empty()
                : errors
                    .read(Keys.item(view.id(), key), ItemRecord::fromBytes)
                    .map(ItemRecord::value));
  }

  @Override
  public Page<Item> browse(String collection, ItemRequest request) {
    nonNull(request);
    return reading(collection, view -> page(view, request));
  }

  /**
   * Repeats the read if the collection was replaced meanwhile, and throws if it was removed. In
   * both cases its items may have been partly erased.
   */
  private <T> T reading(String collection, Function<View, T> read) {
    return gateway.reading(() -> {
      View view;
      T answer;
      do {
        view = visible.require(nonNull(collection));
        answer = read.apply(view);
      } while (visible.require(collection).id() != view.id());
      return answer;
    });
  }

  private Page<Item> page(View view, ItemRequest request) {
    boolean empty = !request.until().isEmpty() && request.from().compareTo(request.until()) >= 0;
    if (empty) {
      return new Page<>(List.of(), false);
    }
    ItemPage page = new ItemPage(request, damaged, errors);
    return page.read(engine, Keys.items(view.id(), request.from(), request.until()));
  }

  private static <T> T nonNull(T value) {
    return Objects.requireNonNull(
        value, "The arguments of a collection operation must not be null");
  }

  /**
   * Collects one page of a collection. A full page does not look ahead for another item, because
   * any number of deleted keys may follow. Like a page of messages, it ends before a damaged item
   * and fails only if it would begin with one, unless {@link DamagedMessages} says to skip it.
   */
  private static final class ItemPage {

    private final ItemRequest request;
    private final DamagedMessages damaged;
    private final DamageErrors errors;
    private final List<Item> items = new ArrayList<>();
    private byte[] from;
    private long bytes;

    ItemPage(ItemRequest request, DamagedMessages damaged, DamageErrors errors) {
      this.request = request;
      this.damaged = damaged;
      this.errors = errors;
    }

    Page<Item> read(Engine engine, KeyRange range) {
      from = range.first();
      while (Arrays.compareUnsigned(from, range.end()) < 0) {
        KeyRange rest = KeyRange.closedOpen(from, range.end());
        try {
          boolean exhausted = engine.scan(rest, this::take);
          return new Page<>(items, !exhausted);
        } catch (StoreException | EngineException e) {
          Optional<byte[]> aside = damaged.setAside(e);
          if (aside.isPresent()) {
            from = Arrays.copyOf(aside.get(), aside.get().length + 1);
          } else if (damaged.skips(e)) {
            damaged.logSkipped(from, e, errors);
            from = DamagedRangeSearch.firstFrom(engine, KeyRange.closedOpen(from, range.end()));
          } else if (items.isEmpty() || !DamagedMessages.isDamage(e)) {
            throw errors.ofScan(e, from);
          } else {
            return new Page<>(items, true);
          }
        }
      }
      return new Page<>(items, false);
    }

    /** Adds an item if it fits, and returns whether the page has room for more. */
    private boolean take(byte[] key, byte[] value) {
      long size = ItemRecord.countedBytes(key, value);
      if (!items.isEmpty() && bytes + size > request.maxBytes()) {
        return false;
      }
      from = Arrays.copyOf(key, key.length + 1);
      try {
        items.add(new Item(Keys.userKeyOf(key), ItemRecord.fromBytes(key, value).value()));
      } catch (StoreException e) {
        if (!damaged.skips(e)) {
          throw e;
        }
        damaged.logSkipped(key, e, errors);
        return true;
      }
      bytes += size;
      return items.size() < request.limit() && bytes < request.maxBytes();
    }
  }
}
