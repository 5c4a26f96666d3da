package io.levee.leveldb.read;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import io.levee.leveldb.damage.DamageErrors;
import io.levee.leveldb.damage.DamagedMessages;
import io.levee.leveldb.damage.DamagedRangeSearch;
import io.levee.leveldb.key.ItemRecord;
import io.levee.leveldb.key.Keys;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.Page;
import io.levee.store.StoreException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Collects one page of a collection. A full page does not look ahead for another item, because any
 * number of deleted keys may follow. Like a page of messages, it ends before a damaged item and
 * fails only if it would begin with one, unless {@link DamagedMessages} says to skip it.
 */
final class ItemPage {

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
