package io.levee.leveldb.tools.repair;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyText;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import io.levee.store.LostMessage;
import io.levee.store.NameResolver;
import io.levee.store.ProgressListener;
import io.levee.store.RepairReport;
import io.levee.testkit.MemoryEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;

/** A damaged copy of a store's records, as salvaging would deliver it. */
final class Damage {

  static final KeyRange EVERYTHING = KeyRange.closedOpen(new byte[0], new byte[] {-1});

  final NavigableMap<Bytes, Bytes> records;
  final List<KeyRange> uncertain = new ArrayList<>();
  final List<String> done = new ArrayList<>();
  private final RandomStore store;

  Damage(RandomStore store) {
    this.store = store;
    this.records = store.records();
  }

  /** The key is known and its value is not. */
  Damage corrupt(byte[] key) {
    byte[] value = records.get(Bytes.wrap(key)).toArray();
    if (value.length > 0) {
      value[value.length / 2] ^= 1;
    }
    records.put(Bytes.wrap(key), value.length % 2 == 0 ? Bytes.EMPTY : Bytes.wrap(value));
    done.add("corrupt " + KeyText.key(key));
    return this;
  }

  Damage drop(byte[] key) {
    return drop(KeyRange.closed(key, key));
  }

  Damage drop(KeyRange keys) {
    return revert(keys, () -> 0, "drop");
  }

  /** Each key gets the value that it had after some number of writes. */
  Damage revert(KeyRange keys, Supplier<Integer> writes, String what) {
    store
        .history
        .subMap(Bytes.wrap(keys.first()), Bytes.wrap(keys.end()))
        .forEach((key, versions) ->
            Optional.ofNullable(versions.floorEntry(writes.get()))
                .flatMap(Map.Entry::getValue)
                .ifPresentOrElse(value -> records.put(key, value), () -> records.remove(key)));
    uncertain.add(keys);
    done.add(what + " " + keys);
    return this;
  }

  /** Adds one random fault. Families are picked evenly, so that the small ones are hit often. */
  void addRandom(Random random, List<KeyFamily> families) {
    KeyRange family = Keys.family(anyOf(families, random));
    List<Bytes> keys =
        List.copyOf(
            store.history.subMap(Bytes.wrap(family.first()), Bytes.wrap(family.end())).keySet());
    if (keys.isEmpty()) {
      return;
    }
    Bytes key = anyOf(keys, random);
    Bytes last =
        store.history.tailMap(key).keySet().stream()
            .limit(1 + random.nextInt(1 << random.nextInt(9)))
            .reduce((earlier, later) -> later)
            .orElseThrow();
    KeyRange range =
        switch (random.nextInt(30)) {
          case 0 -> EVERYTHING;
          case 1, 2, 3, 4 -> family;
          default -> KeyRange.closed(key.toArray(), last.toArray());
        };
    int then = random.nextInt(store.writes());
    switch (random.nextInt(5)) {
      case 0 ->
          List.copyOf(records.subMap(key, true, last, true).keySet())
              .forEach(each -> corrupt(each.toArray()));
      case 1 -> drop(range);
      case 2 -> revert(range, () -> then, "revert to write " + then);
      case 3 -> revert(range, () -> random.nextInt(store.writes()), "mix the versions of");
      default -> undelete(range);
    }
  }

  /** Deleted keys come back with their last value. */
  Damage undelete(KeyRange keys) {
    store
        .history
        .subMap(Bytes.wrap(keys.first()), Bytes.wrap(keys.end()))
        .forEach((key, versions) ->
            versions.descendingMap().values().stream()
                .flatMap(Optional::stream)
                .findFirst()
                .ifPresent(value -> records.putIfAbsent(key, value)));
    uncertain.add(keys);
    done.add("undelete " + keys);
    return this;
  }

  private static <T> T anyOf(List<T> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** The new store and the report. */
  record Repaired(RandomStore store, RepairReport report, List<LostMessage> lost) {}

  Repaired repair() {
    RandomStore target = new RandomStore(store.clock.instant());
    try (Engine from = MemoryEngine.open();
        Engine to = MemoryEngine.open(target.disk)) {
      Batch batch = new Batch();
      records.forEach((key, value) -> batch.put(key.toArray(), value.toArray()));
      from.write(batch, Durability.SYNC);
      List<LostMessage> lost = new ArrayList<>();
      RepairReport report =
          new StoreRebuilder(NameResolver.NONE, ProgressListener.NONE, store.clock.millis())
              .rebuild(from, uncertain, List::of, to, lost::add, List.of());
      return new Repaired(target, report, lost);
    }
  }
}
