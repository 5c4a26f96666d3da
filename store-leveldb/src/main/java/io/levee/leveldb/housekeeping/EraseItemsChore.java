package io.levee.leveldb.housekeeping;

import io.levee.engine.Engine;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.damage.FirstFailure;
import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.housekeeping.Housekeeper.Stop;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.visible.VisibleCollections;
import io.levee.store.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Erases removed collections, a bounded batch at a time. */
public final class EraseItemsChore implements Housekeeper.Chore {

  private static final int BATCH_ITEMS = 1_000;

  private final StoreGateway gateway;
  private final SurvivingRecords records;
  private final VisibleCollections collections;
  private final Map<Integer, Bytes> erasedThrough = new HashMap<>(); // by collection id

  public EraseItemsChore(StoreGateway gateway, Engine engine, VisibleCollections collections) {
    this.gateway = gateway;
    this.records = new SurvivingRecords(engine);
    this.collections = collections;
  }

  @Override
  public void run(Stop stopping) {
    FirstFailure.forEach(collections.removed(), id -> erase(id, stopping));
  }

  /**
   * Each scan starts at the last erased key, to avoid the tombstones before it. That position is
   * lost at a restart. Skips unreadable records; the next run retries them.
   */
  private void erase(int id, Stop stopping) {
    Bytes from = erasedThrough.getOrDefault(id, Bytes.EMPTY);
    UnreadableRecords unreadable = new UnreadableRecords(Keys.items(id, from, Bytes.EMPTY).first());
    boolean done = false;
    while (!done && !stopping.isRequested()) {
      List<Bytes> keys = find(id, from, unreadable);
      done = keys.size() < BATCH_ITEMS;
      boolean whole = unreadable.first().isEmpty();
      if (whole || !keys.isEmpty()) {
        gateway.tidy(new Intent.EraseItems(id, keys, done && whole));
      }
      from = keys.isEmpty() ? from : keys.getLast();
      if (whole) {
        erasedThrough.put(id, from);
      }
    }
    unreadable.rethrow();
    if (done) {
      erasedThrough.remove(id);
    }
  }

  private List<Bytes> find(int id, Bytes from, UnreadableRecords unreadable) {
    List<Bytes> keys = new ArrayList<>();
    records.scanAll(
        Keys.items(id, from, Bytes.EMPTY),
        (key, value) -> {
          keys.add(Keys.userKeyOf(key));
          return keys.size() < BATCH_ITEMS;
        },
        unreadable);
    return keys;
  }
}
