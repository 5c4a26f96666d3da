package io.levee.leveldb.engine.salvage;

import static io.levee.leveldb.engine.index.format.Block.KEY_TRAILER_BYTES;
import static io.levee.leveldb.engine.index.format.Block.TRAILER_BYTES;

import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.index.IndexEntry;
import io.levee.leveldb.engine.index.format.Block;
import io.levee.leveldb.engine.index.format.MaskedCrc;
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
import java.util.zip.CRC32C;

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

  /**
   * Finds the blocks of a table without its index block, by the checksum that ends each of them.
   */
  private static final class BlockFinder {

    /** After damage every likely start is tried, so the search from each must be short. */
    private static final int MAX_RESYNC_BYTES = 2 << 20;

    private final TolerantFile file;

    BlockFinder(TolerantFile file) {
      this.file = file;
    }

    /** The intact block that begins at {@code start}. */
    Optional<Handle> at(long start) {
      return at(start, Block.MAX_BYTES);
    }

    /** The first intact block after {@code damaged} that begins like a data block. */
    Optional<Handle> after(long damaged) {
      for (long start = damaged + 1; start < file.size(); start++) {
        if (beginsUncompressed(start) || beginsCompressed(start)) {
          Optional<Handle> block = at(start, MAX_RESYNC_BYTES);
          if (block.isPresent()) {
            return block;
          }
        }
      }
      return Optional.empty();
    }

    private Optional<Handle> at(long start, int maxBytes) {
      long last = Math.min(file.size(), start + maxBytes) - TRAILER_BYTES;
      CRC32C crc = new CRC32C();
      int following = 0; // the four bytes after the current one
      for (int i = 0; i < Integer.BYTES; i++) {
        following = following >>> 8 | file.get(start + i) << 24;
      }
      for (long type = start; type <= last; type++) {
        int current = following & 0xFF;
        following = following >>> 8 | file.get(type + Integer.BYTES) << 24;
        crc.update(current);
        if (Block.isCompressionType(current) && MaskedCrc.mask((int) crc.getValue()) == following) {
          return Optional.of(new Handle(start, type - start));
        }
      }
      return Optional.empty();
    }

    /**
     * The first entry shares no prefix, and its key ends with a type and a small sequence number.
     */
    private boolean beginsUncompressed(long start) {
      if (file.get(start) != 0) {
        return false;
      }
      int keyLength = file.get(start + 1);
      if (keyLength <= KEY_TRAILER_BYTES) {
        return false;
      }
      long keyEnd = afterVarint(start + 2) + keyLength;
      return (file.get(keyEnd - KEY_TRAILER_BYTES) & 0xFF) <= 1 && file.get(keyEnd - 1) == 0;
    }

    /** After the length comes a literal, which begins like an uncompressed block. */
    private boolean beginsCompressed(long start) {
      long tagOffset = afterVarint(start);
      int tag = file.get(tagOffset) & 0xFF;
      long literal = tagOffset + 1 + Math.max(0, (tag >>> 2) - 59);
      return file.get(start) != 0
          && tag != 0
          && (tag & 3) == 0
          && file.get(literal) == 0
          && file.get(literal + 1) > KEY_TRAILER_BYTES;
    }

    private long afterVarint(long start) {
      long at = start;
      while (at < start + 4 && file.get(at) < 0) {
        at++;
      }
      return at + 1;
    }
  }
}
