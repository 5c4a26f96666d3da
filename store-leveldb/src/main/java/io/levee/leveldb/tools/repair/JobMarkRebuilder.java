package io.levee.leveldb.tools.repair;

import io.levee.leveldb.key.CollectionRecord;
import io.levee.leveldb.key.DelayedEntryRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.ItemRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.leveldb.tools.repair.context.TargetWriter;
import io.levee.store.Bytes;
import io.levee.store.JobMarks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps the Spring starter from taking damage for an operator's edit; see {@link JobMarks}. The
 * owner id is dropped, so that a lost message does not delete its row. A mark that may be lost is
 * written again, so that a job which has ended does not run as a new one.
 */
final class JobMarkRebuilder {

  private final Rebuild rebuild;
  private final SourceRecords source;
  private final TargetWriter target;
  private final Map<String, Integer> ids = new HashMap<>();
  private final Map<Integer, CollectionRecord> records = new HashMap<>();
  private final Set<Integer> declared = new HashSet<>();
  private final boolean collectionsLost;
  private int lastId;

  /** The collections must have been copied. */
  JobMarkRebuilder(Rebuild rebuild) {
    this.rebuild = rebuild;
    this.source = rebuild.source();
    this.target = rebuild.target();
    collectionsLost =
        source.isUncertain(Keys.family(KeyFamily.COLLECTION))
            || source.scan(
                    Keys.family(KeyFamily.COLLECTION),
                    CollectionRecord::fromBytes,
                    (key, record, stored) -> {})
                > 0;
    target.flush();
    target.forEachKey(Keys.family(KeyFamily.COLLECTION), this::load);
  }

  private void load(byte[] key) {
    CollectionRecord record = target.find(key, CollectionRecord::fromBytes).orElseThrow();
    lastId = Keys.idOf(key);
    if (JobMarks.contains(record.name())) {
      ids.put(record.name(), lastId);
      records.put(lastId, record);
    }
  }

  void run(Collection<DestinationState> destinations) {
    if (ids.isEmpty() && !collectionsLost) {
      return;
    }
    Optional.ofNullable(ids.get(JobMarks.OWNER)).ifPresent(this::clear);
    for (DestinationState state : destinations) {
      for (int lane = 0; lane < state.options.lanes(); lane++) {
        source.scan(
            MessageCopier.live(state, lane),
            EntryRecord::fromBytes,
            (key, entry, stored) -> markIfLost(state, key, entry));
      }
      source.scan(
          state.delayedKeys(),
          DelayedEntryRecord::jobOf,
          (key, job, stored) -> job.ifPresent(it -> markIfLost(state, key, it.entry())));
    }
    records.forEach((id, record) -> target.put(Keys.collection(id), record::toBytes));
    if (!ids.isEmpty()) {
      rebuild
          .report()
          .note("The Spring starter restores its lost jobs from the database when it starts.");
    }
  }

  private void clear(int id) {
    List<byte[]> keys = new ArrayList<>();
    target.forEachKey(Keys.items(id, Bytes.EMPTY, Bytes.EMPTY), keys::add);
    keys.forEach(target::delete);
    records.put(id, CollectionRecord.empty(JobMarks.OWNER, rebuild.nowMillis()));
  }

  /** A job that surely has no mark was imported, and its message may be the only copy. */
  private void markIfLost(DestinationState state, byte[] messageKey, EntryRecord entry) {
    Optional<Bytes> job = entry.identity().flatMap(JobMarks::idOf).map(Bytes::utf8);
    if (job.isEmpty() || !target.contains(messageKey)) {
      return;
    }
    String name = JobMarks.collectionOf(state.name);
    if (!ids.containsKey(name) && !collectionsLost) {
      return;
    }
    int id = ids.computeIfAbsent(name, this::declare);
    byte[] key = Keys.item(id, job.get());
    boolean mayBeLost =
        declared.contains(id)
            || source.contains(key)
            || source.isUncertain(key)
            || source.isUncertain(messageKey); // it may have come back without its mark
    if (mayBeLost && target.putIfAbsent(key, new ItemRecord(Bytes.EMPTY)::toBytes)) {
      CollectionRecord was = records.get(id);
      records.put(
          id,
          new CollectionRecord(
              false, name, was.createdAtMillis(), was.count() + 1, was.bytes() + job.get().size()));
    }
  }

  private int declare(String name) {
    int id = ++lastId;
    declared.add(id);
    records.put(id, CollectionRecord.empty(name, rebuild.nowMillis()));
    target.mark(Keys.itemFence(0));
    target.mark(Keys.itemFence(id));
    return id;
  }
}
