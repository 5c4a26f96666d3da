package io.levee.leveldb.recovery;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import io.levee.leveldb.change.BranchImage;
import io.levee.leveldb.change.BranchImage.Held;
import io.levee.leveldb.change.BranchImage.Promised;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.change.SubscriptionImage;
import io.levee.leveldb.key.BranchRecord;
import io.levee.leveldb.key.HoldRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PromiseRecord;
import io.levee.leveldb.key.Seal;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Loads the prepared XA branches, so that their locks are back in force before the first read. The
 * subscriptions must already be in the image.
 */
final class BranchLoader {

  private final Engine engine;
  private final Map<Long, BranchRecord> records = new TreeMap<>();
  private final Map<Long, SortedSet<Integer>> prepared = new HashMap<>();
  private final Map<Long, Map<Integer, Held>> holds = new HashMap<>();
  private final Map<Long, Map<Integer, Promised>> promises = new HashMap<>();

  BranchLoader(Engine engine) {
    this.engine = engine;
  }

  /** Returns the branches in prepare order. Does not modify {@code image}. */
  List<BranchImage> load(Image image) {
    engine.scan(
        Keys.branches(KeyFamily.BRANCH),
        (key, value) ->
            records.put(Keys.branchOf(key), BranchRecord.fromBytes(key, value)) == null);
    loadPrepared();
    engine.scan(
        Keys.branches(KeyFamily.HOLD),
        (key, value) -> {
          HoldRecord record = HoldRecord.fromBytes(key, value);
          holds
              .computeIfAbsent(requireBranch(key), number -> new TreeMap<>())
              .put(
                  Keys.ordinalOfOperation(key), new Held(record, subscription(key, record, image)));
          return true;
        });
    engine.scan(
        Keys.branches(KeyFamily.PROMISE),
        (key, value) -> {
          promises
              .computeIfAbsent(requireBranch(key), number -> new TreeMap<>())
              .put(Keys.ordinalOfOperation(key), Promised.of(PromiseRecord.fromBytes(key, value)));
          return true;
        });
    return records.entrySet().stream().map(each -> image(each.getKey(), each.getValue())).toList();
  }

  /** Needs only the keys, so an unreadable message keeps only its own branch from committing. */
  private void loadPrepared() {
    KeyRange all = Keys.branches(KeyFamily.PREPARED);
    for (byte[] from = all.first(); from != null; ) {
      try {
        engine.scan(KeyRange.closedOpen(from, all.end()), (key, value) -> addPrepared(key));
        from = null;
      } catch (EngineException e) {
        byte[] key = e.key().orElseThrow(() -> e);
        addPrepared(key);
        from = Arrays.copyOf(key, key.length + 1);
      }
    }
  }

  private boolean addPrepared(byte[] key) {
    return prepared
        .computeIfAbsent(requireBranch(key), number -> new TreeSet<>())
        .add(Keys.ordinalOfOperation(key));
  }

  private BranchImage image(long number, BranchRecord record) {
    return new BranchImage(
        number,
        record,
        prepared.getOrDefault(number, new TreeSet<>()),
        holds.getOrDefault(number, Map.of()),
        promises.getOrDefault(number, Map.of()));
  }

  private long requireBranch(byte[] key) {
    long number = Keys.branchOf(key);
    if (!records.containsKey(number)) {
      throw Seal.corrupt(key, "no XA branch has that number");
    }
    return number;
  }

  private static Optional<SubscriptionImage> subscription(
      byte[] key, HoldRecord record, Image image) {
    if (record.subscriptionId() == 0) {
      return Optional.empty();
    }
    return Optional.of(
        image.subscriptions(record.position().destinationId()).stream()
            .filter(subscription -> subscription.id() == record.subscriptionId())
            .findFirst()
            .orElseThrow(() -> Seal.corrupt(key, "its subscription is missing")));
  }
}
