package io.levee.leveldb.tools.check;

import static io.levee.leveldb.tools.check.findings.CheckFindings.collectionName;

import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.key.CollectionRecord;
import io.levee.leveldb.key.ItemRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.tools.check.findings.CheckFindings;
import java.util.Map;
import java.util.TreeMap;

/**
 * Compares each collection's counters with its items, and checks the fences between collections.
 */
final class CollectionCheck {

  /** A collection, and what its stored items add up to. */
  private static final class Checked {
    private final CollectionRecord record;
    private long count;
    private long bytes;

    Checked(CollectionRecord record) {
      this.record = record;
    }
  }

  private final SurvivingRecords records;
  private final CheckFindings findings;
  private final Map<Integer, Checked> collections = new TreeMap<>();

  CollectionCheck(SurvivingRecords records, CheckFindings findings) {
    this.records = records;
    this.findings = findings;
  }

  void run() {
    if (findings.isDamaged(KeyFamily.COLLECTION)) {
      return; // otherwise intact items would be reported as orphans
    }
    records.forEach(
        Keys.family(KeyFamily.COLLECTION),
        (key, value) ->
            collections.put(Keys.idOf(key), new Checked(CollectionRecord.fromBytes(key, value))));
    records.scan(Keys.family(KeyFamily.ITEM), this::count);
    collections.forEach(this::compare);
  }

  private boolean count(byte[] key, byte[] value) {
    if (Keys.userKeyOf(key).isEmpty()) {
      return checkFence(key);
    }
    Checked owner = collections.get(Keys.idOf(key));
    if (owner == null) {
      findings.add("%s belongs to no collection", key);
    } else {
      owner.count++;
      owner.bytes += ItemRecord.countedBytes(key, value);
    }
    return !findings.isFull();
  }

  /** The first fence precedes all items, and belongs to no collection. */
  private boolean checkFence(byte[] key) {
    int collection = Keys.idOf(key) - 1;
    if (collection != 0 && !collections.containsKey(collection)) {
      findings.add("%s belongs to no collection", key);
    }
    return !findings.isFull();
  }

  private void compare(int id, Checked each) {
    CollectionRecord record = each.record;
    if (records.isMissing(Keys.itemFence(id)) || records.isMissing(Keys.itemFence(0))) {
      findings.add("%s has no fence", collectionName(id));
    }
    boolean differs = record.count() != each.count || record.bytes() != each.bytes;
    if (!record.removed() && differs && !findings.isDamaged(KeyFamily.ITEM)) {
      findings.add(
          "%s records %d items (%d bytes) but contains %d (%d bytes)",
          collectionName(id), record.count(), record.bytes(), each.count, each.bytes);
    }
  }
}
