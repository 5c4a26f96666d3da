package io.levee.leveldb.engine.salvage;

import static io.levee.leveldb.engine.index.format.Block.TRAILER_BYTES;

import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.index.IndexEntry;
import io.levee.leveldb.engine.index.format.Block;
import io.levee.leveldb.engine.index.format.Snappy;
import io.levee.leveldb.engine.index.format.TableFile;
import io.levee.leveldb.engine.index.format.TableFile.Handle;
import io.levee.leveldb.engine.resync.DamageNotes;
import io.levee.leveldb.engine.resync.TolerantFile;
import io.levee.leveldb.engine.resync.Verdict;
import io.levee.leveldb.engine.salvage.IndexInventory.Table;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Reads every readable entry of a table in order, whatever is damaged. */
final class TableSalvage implements EntryCursor {

  /** How much of a damaged block is searched for intact entries. */
  private static final int MAX_SCAVENGED_BYTES = 4 << 20;

  private final Table table;
  private final Verdict.Judge judge;
  private final DamageNotes notes;
  private final Deque<Handle> handles = new ArrayDeque<>();
  private final boolean hasIndex;
  private final TolerantFile file;
  private final BlockFinder finder;
  private final Deque<IndexEntry> ready = new ArrayDeque<>();
  private final List<KeyRange> lostRanges = new ArrayList<>();
  private final List<byte[]> keysAfterDamage = new ArrayList<>();

  /** The damaged parts since the last intact block. */
  private final List<Handle> damagedParts = new ArrayList<>();

  private long searchOffset;
  private byte[] lastIntactKey;
  private boolean ended;

  /** Opens {@code table}. {@code judge} recognizes the keys and stored values of a store. */
  TableSalvage(Table table, Verdict.Judge judge, DamageNotes notes) throws IOException {
    this.table = table;
    this.judge = judge;
    this.notes = notes;
    this.hasIndex = readIndex();
    this.file = new TolerantFile(table.path());
    this.finder = new BlockFinder(file);
  }

  @Override
  public IndexEntry next() {
    while (ready.isEmpty() && !ended) {
      ended = hasIndex ? !readListedBlock() : !searchBlock();
      if (ended) {
        endLoss(table.keys().end(), table.keys().end());
      }
    }
    return ready.poll();
  }

  /** The ranges in which entries were lost. Complete once {@link #next} has returned null. */
  List<KeyRange> lostRanges() {
    return lostRanges;
  }

  /** The first key of each intact block that follows a damaged one. */
  List<byte[]> keysAfterDamage() {
    return keysAfterDamage;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private boolean readIndex() {
    try (TableFile intact = new TableFile(table.path(), table.bytes())) {
      TableFile.verify(table.path(), table.bytes());
      for (Block.Entries index = intact.index().entries(); index.next(); ) {
        handles.add(index.handle());
      }
      return true;
    } catch (EngineException | IOException damage) {
      notes.add(table.path(), "has a damaged or missing footer or index block");
      return false;
    }
  }

  private boolean readListedBlock() {
    Handle handle = handles.poll();
    if (handle == null) {
      return false;
    }
    int length = (int) handle.length();
    byte[] stored = file.read(handle.offset(), length + TRAILER_BYTES);
    if (!Block.checksumMatches(stored, 0, length) || !accept(decode(stored))) {
      salvage(handle.offset(), handle.end());
    }
    return true;
  }

  /** Data blocks come first in a table, so an intact block of another kind ends them. */
  private boolean searchBlock() {
    Optional<Handle> block = finder.at(searchOffset);
    if (block.isEmpty()) {
      long damaged = searchOffset;
      do {
        block = finder.after(block.map(Handle::offset).orElse(damaged));
      } while (block.isPresent() && !continuesData(decode(block.get())));
      searchOffset = block.map(Handle::offset).orElse(file.size());
      if (block.isPresent() || !reachedLastKey()) {
        salvage(damaged, searchOffset);
      }
      return block.isPresent();
    }
    searchOffset = block.get().end();
    List<IndexEntry> entries = decode(block.get());
    return continuesData(entries) && accept(entries);
  }

  private boolean reachedLastKey() {
    return lastIntactKey != null && Arrays.equals(successor(lastIntactKey), table.keys().end());
  }

  private boolean continuesData(List<IndexEntry> entries) {
    return entries.stream()
            .anyMatch(e -> e.stored() == null || judge.judge(e.key(), e.stored()) != Verdict.BAD)
        && isSortedAfterLastKey(entries);
  }

  private boolean isSortedAfterLastKey(List<IndexEntry> entries) {
    byte[] previous = lastIntactKey;
    for (IndexEntry entry : entries) {
      if (previous != null && Arrays.compareUnsigned(previous, entry.key()) > 0) {
        return false;
      }
      previous = entry.key();
    }
    return true;
  }

  private boolean accept(List<IndexEntry> entries) {
    if (entries.isEmpty()) {
      return false;
    }
    byte[] first = entries.get(0).key();
    if (!damagedParts.isEmpty()) {
      keysAfterDamage.add(first);
    }
    endLoss(first, successor(first)); // a newer version of that key may be lost
    lastIntactKey = entries.getLast().key();
    ready.addAll(entries);
    return true;
  }

  private void salvage(long start, long end) {
    notes.add(
        table.path(),
        start < end
            ? "is damaged between offsets " + start + " and " + end
            : "is cut off at offset " + end);
    damagedParts.add(new Handle(start, Math.min(end - start, MAX_SCAVENGED_BYTES)));
  }

  /** Saves what it can of the damaged blocks before {@code nextKey}. */
  private void endLoss(byte[] nextKey, byte[] end) {
    byte[] first = lastIntactKey == null ? table.keys().first() : successor(lastIntactKey);
    if (!damagedParts.isEmpty() && Arrays.compareUnsigned(first, end) < 0) {
      lostRanges.add(KeyRange.closedOpen(first, end));
      BlockScavenger scavenger = new BlockScavenger(first, nextKey, judge);
      for (Handle part : damagedParts) {
        // The byte that tells whether the block is compressed may be the damaged one.
        byte[] stored = file.read(part.offset(), (int) part.length());
        scavenger.scavenge(stored);
        scavenger.scavenge(Snappy.decompressDamaged(stored, MAX_SCAVENGED_BYTES));
      }
      ready.addAll(scavenger.entries());
    }
    damagedParts.clear();
  }

  private List<IndexEntry> decode(Handle handle) {
    return decode(file.read(handle.offset(), (int) handle.length() + TRAILER_BYTES));
  }

  /** The entries of a block with its trailer; none if it is malformed. */
  private List<IndexEntry> decode(byte[] stored) {
    List<IndexEntry> entries = new ArrayList<>();
    try {
      for (Block.Entries in = Block.decode(table.path(), 0, stored).entries(); in.next(); ) {
        byte[] value = in.value();
        if (in.isTombstone() && value.length > 0) {
          return List.of(); // an index block, with the key of a tombstone
        }
        entries.add(new IndexEntry(in.key(), in.sequence(), in.isTombstone() ? null : value));
      }
      return List.copyOf(entries);
    } catch (EngineException malformed) {
      return List.of();
    }
  }

  private static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }
}
