package io.levee.leveldb.tools.repair;

import io.levee.engine.KeyRange;
import io.levee.leveldb.key.CollectionRecord;
import io.levee.leveldb.key.ItemRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.tools.repair.context.BranchSurvey;
import io.levee.leveldb.tools.repair.context.LossCount;
import io.levee.leveldb.tools.repair.context.LossLedger;
import io.levee.leveldb.tools.repair.context.LossListing;
import io.levee.leveldb.tools.repair.context.LostAndFound;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.store.Bytes;
import io.levee.store.Item;
import io.levee.store.RepairReport.Entry;
import io.levee.store.RepairReport.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;

/** Copies the items of collections, and recounts them. */
final class CollectionRebuilder {

  private final Rebuild rebuild;
  private final SourceRecords source;
  private final BranchSurvey branches;
  private final Map<Integer, CollectionRecord> records = new HashMap<>();
  private final Map<String, Integer> byName = new HashMap<>();
  private long visited;

  CollectionRebuilder(Rebuild rebuild, BranchSurvey branches) {
    this.rebuild = rebuild;
    this.source = rebuild.source();
    this.branches = branches;
  }

  void run() {
    SortedSet<Integer> ids = source.owners(KeyFamily.COLLECTION);
    ids.addAll(source.owners(KeyFamily.ITEM));
    ids.addAll(branches.collections());
    source.scan(
        Keys.family(KeyFamily.COLLECTION),
        CollectionRecord::fromBytes,
        (key, record, stored) -> {
          if (!record.removed()) {
            records.put(Keys.idOf(key), record);
            byName.merge(record.name(), Keys.idOf(key), this::later);
          } else if (!source.isUncertain(key)) { // otherwise a new one may have reused the id
            ids.remove(Keys.idOf(key));
          }
        });
    ids.forEach(this::copy);
  }

  /** Of two records with one name, one was removed and came back. */
  private int later(int lowerId, int higherId) {
    boolean lowerIsLive =
        !source.isUncertain(Keys.collection(lowerId))
            || (source.isUncertain(Keys.collection(higherId))
                && records.get(lowerId).createdAtMillis()
                    > records.get(higherId).createdAtMillis());
    return lowerIsLive ? lowerId : higherId;
  }

  private void copy(int id) {
    KeyRange items = Keys.items(id, Bytes.EMPTY, Bytes.EMPTY);
    LossCount losses = new LossCount();
    long[] bytes = {0};
    source.scan(
        items,
        ItemRecord::fromBytes,
        (key, item, stored) -> {
          rebuild.target().put(key, stored);
          losses.add(1, source.isUncertain(key));
          bytes[0] += ItemRecord.countedBytes(key, stored);
          rebuild.progress().progress("Copying collections", ++visited, 0);
        },
        key -> {
          if (!source.isUncertain(key)) {
            losses.addUnreadable();
          }
          rebuild.ledger().add(key, !source.isUncertain(key), LossLedger.DAMAGED, Optional.empty());
        });
    Optional<CollectionRecord> old =
        Optional.ofNullable(records.get(id)).filter(record -> byName.get(record.name()) == id);
    boolean kept = old.isPresent() || losses.saved() > 0 || branches.collections().contains(id);
    if (!kept
        && !source.contains(Keys.collection(id))
        && !source.contains(Keys.itemFence(id))
        && source.firstKey(items).isEmpty()) {
      return; // the id is that of the previous collection's fence
    }
    String name = old.map(CollectionRecord::name).orElseGet(() -> name(id, items, losses));
    if (kept) {
      long createdAt = old.map(CollectionRecord::createdAtMillis).orElse(rebuild.nowMillis());
      CollectionRecord record =
          new CollectionRecord(false, name, createdAt, losses.saved(), bytes[0]);
      rebuild.target().put(Keys.collection(id), record::toBytes);
      rebuild.target().mark(Keys.itemFence(0));
      rebuild.target().mark(Keys.itemFence(id));
    } else {
      losses.note("It has no items left and was not recreated.");
    }
    Optional<Long> recorded =
        old.filter(any -> !source.isUncertain(Keys.collection(id))).map(CollectionRecord::count);
    Entry outcome =
        recorded
            .map(count -> losses.against(count, Kind.COLLECTION, name))
            .orElseGet(
                () -> losses.withoutCount(!source.isUncertain(items), Kind.COLLECTION, name));
    rebuild.report().add(outcome);
    if (LossListing.isNeeded(outcome)) {
      new LossListing(rebuild, outcome, OptionalInt.empty())
          .withPositions(key ->
              rebuild
                  .names()
                  .positionOf(name, Keys.userKeyOf(key))
                  .orElse(Keys.userKeyOf(key).toHex()))
          .listSparse(items, recorded.map(losses::countAgainst));
    }
  }

  private String name(int id, KeyRange items, LossCount losses) {
    List<Item> first =
        source.first(
            items,
            LostAndFound.SAMPLES,
            (key, stored) ->
                new Item(Keys.userKeyOf(key), ItemRecord.fromBytes(key, stored).value()));
    Optional<String> resolved =
        Optional.of(first)
            .filter(some -> !some.isEmpty())
            .flatMap(rebuild.names()::collectionOf)
            .filter(name -> !byName.containsKey(name));
    losses.note(
        resolved.isPresent() ? "Its name was recovered from its items." : "Its name is lost.");
    String name = resolved.orElseGet(() -> LostAndFound.name(id, byName::containsKey));
    byName.put(name, id);
    return name;
  }
}
