package io.levee.leveldb.engine.salvage;

import static io.levee.leveldb.engine.salvage.WalSalvage.NO_LOSS;

import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.CheckpointHistory;
import io.levee.leveldb.engine.StoredValues;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.IndexEntry;
import io.levee.leveldb.engine.log.KeptFiles;
import io.levee.leveldb.engine.log.ValuePointer;
import io.levee.leveldb.engine.migration.Format1Values;
import io.levee.leveldb.engine.resync.DamageNotes;
import io.levee.leveldb.engine.resync.Verdict;
import io.levee.leveldb.engine.salvage.IndexInventory.Table;
import io.levee.leveldb.engine.salvage.WalSalvage.Result;
import io.levee.leveldb.engine.salvage.WalSalvage.Tail;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The first pass over an index: what is left of it, what is lost, and how far it had come. */
final class IndexSurvey {

  private final Path directory;
  private final boolean format1;
  private final BiPredicate<byte[], byte[]> isSealed;
  private final DamageNotes notes;
  private final IndexInventory inventory;

  private final List<SortedRun> tables = new ArrayList<>();
  private final List<Path> incompleteLogs = new ArrayList<>();
  private final CompactedTables compacted = new CompactedTables();
  private final KeyRanges lostRanges = new KeyRanges();
  private final KeyRanges keysAfterDamage = new KeyRanges();
  private final CheckpointHistory checkpoints = new CheckpointHistory();
  private final NavigableMap<Long, Long> newestPointers = new TreeMap<>();
  private long newestSequence = -1;
  private long firstLostSequence = NO_LOSS;
  private long lastUnnumberedPointer = Long.MIN_VALUE;
  private long sequenceBound;
  private long newestBatch;
  private long entries;
  private boolean anySealed;

  IndexSurvey(
      Path directory, boolean format1, BiPredicate<byte[], byte[]> isSealed, DamageNotes notes)
      throws IOException {
    this.directory = directory;
    this.format1 = format1;
    this.isSealed = isSealed;
    this.notes = notes;
    this.inventory = IndexInventory.of(directory, KeyRanges.ALL, notes);
  }

  /** Reads all tables and logs. The entries of the logs, which are not sorted, go to the sink. */
  void run(Consumer<IndexEntry> logSink, ProgressListener listener) throws IOException {
    inventory.lostRanges().forEach(lostRanges::add);
    if (!inventory.isListed() && lostRanges.isEmpty()) {
      compacted.find(
          inventory.tables(), table -> new TableSalvage(table, this::judge, new DamageNotes()));
    }
    Progress progress = new Progress(listener, "Reading the index", inventory.tables().size());
    int done = 0;
    for (Table table : inventory.tables()) {
      survey(table);
      progress.report(++done);
    }
    long sequence = newestSequence;
    sequenceBound =
        inventory.isListed() ? inventory.lastSequenceBeforeLogs() : boundByBatchNumber();
    if (inventory.isLogMissing() && format1) {
      firstLostSequence = Math.max(sequence, inventory.lastSequenceBeforeLogs()) + 1;
    }
    Consumer<IndexEntry> sink = logSink.andThen(this::count);
    for (long number : inventory.logs()) {
      Result result = readLog(number, sequence, sink);
      sequence = Math.max(sequence, result.lastSequence());
      firstLostSequence = Math.min(firstLostSequence, result.firstLost());
      if (result.firstLost() != NO_LOSS) {
        incompleteLogs.add(directory.resolve(NumberedFiles.logName(number)));
      }
    }
    if (firstLostSequence == NO_LOSS && !inventory.logs().isEmpty() && isUnlistedTableAhead()) {
      firstLostSequence = Math.max(sequence, sequenceBound) + 1;
      incompleteLogs.add(directory.resolve(NumberedFiles.logName(inventory.logs().first())));
    }
    if (!lostRanges.isEmpty() || firstLostSequence != NO_LOSS) {
      readObsoleteFiles(sink);
    }
  }

  /** An interrupted flush leaves a table that can show writes which a log lost without a trace. */
  private boolean isUnlistedTableAhead() throws IOException {
    long[] newest = {0};
    readCopies(
        inventory.obsoleteTables(),
        List.of(),
        entry -> newest[0] = Math.max(newest[0], CheckpointHistory.batchNumber(entry)));
    return newest[0] > newestBatch;
  }

  /**
   * RocksDB's last level has no sequence numbers, so without a manifest they seem to have a gap
   * before the logs. There is none if a log has the write that follows the last one in the tables.
   */
  private long boundByBatchNumber() throws IOException {
    long[] bound = {inventory.lastSequenceBeforeLogs()};
    Consumer<IndexEntry> next =
        entry -> {
          if (CheckpointHistory.batchNumber(entry) == newestBatch + 1) {
            bound[0] = Math.max(bound[0], entry.sequence());
          }
        };
    if (newestBatch > 0) {
      for (Path log : NumberedFiles.in(directory, NumberedFiles.LOG).values()) {
        new WalSalvage(log, this::judge, new DamageNotes(), next).read(0, 0, Tail.DROP);
      }
    }
    return bound[0];
  }

  /** Files that were about to be deleted or installed may have copies of the lost entries. */
  private void readObsoleteFiles(Consumer<IndexEntry> sink) throws IOException {
    Consumer<IndexEntry> lost =
        entry -> {
          if (entry.sequence() >= firstLostSequence || lostRanges.contains(entry.key())) {
            sink.accept(entry);
          }
        };
    readCopies(inventory.obsoleteTables(), inventory.obsoleteLogs(), lost);

    Path kept = directory.resolve(KeptFiles.DIRECTORY);
    if (!lostRanges.isEmpty() && Files.isDirectory(kept)) {
      List<Table> keptTables = new ArrayList<>();
      for (Path table : NumberedFiles.in(kept, NumberedFiles.TABLE).values()) {
        keptTables.add(new Table(table, Files.size(table), KeyRanges.ALL));
      }
      // Their sequence numbers can look new: RocksDB's compactions and a conversion reset the
      // index's own. So they stand in for neither lost writes nor checkpoints.
      readCopies(
          keptTables,
          NumberedFiles.in(kept, NumberedFiles.LOG).values(),
          entry -> {
            if (lostRanges.contains(entry.key()) && !CheckpointHistory.isReserved(entry.key())) {
              sink.accept(entry);
            }
          });
    }
  }

  private void readCopies(List<Table> copies, Iterable<Path> logs, Consumer<IndexEntry> sink)
      throws IOException {
    DamageNotes ignored = new DamageNotes(); // an unfinished file is no damage
    for (Table table : copies) {
      try (TableSalvage salvage = new TableSalvage(table, this::judge, ignored)) {
        for (IndexEntry entry = salvage.next(); entry != null; entry = salvage.next()) {
          sink.accept(entry);
        }
      }
    }
    for (Path log : logs) {
      new WalSalvage(log, this::judge, ignored, sink).read(0, 0, Tail.DROP);
    }
  }

  private void survey(Table table) throws IOException {
    try (TableSalvage salvage = new TableSalvage(table, this::judge, notes)) {
      IndexEntry entry = salvage.next();
      if (entry != null) {
        IndexEntry bound = new IndexEntry(entry.key(), Long.MAX_VALUE, null);
        tables.add(
            new SortedRun(
                bound,
                () ->
                    compacted.withoutReplaced(table, new TableSalvage(table, this::judge, notes))));
      }
      for (; entry != null; entry = salvage.next()) {
        if (!compacted.isReplaced(table, entry)) {
          count(entry);
        }
      }
      salvage.lostRanges().forEach(lostRanges::add);
      salvage.keysAfterDamage().forEach(key -> keysAfterDamage.add(KeyRange.closed(key, key)));
    }
  }

  /**
   * A format 1 log has a mirror. If either is intact and reaches as far, it alone is read. A
   * shorter log can still replace the damaged start of its mirror.
   */
  private Result readLog(long number, long before, Consumer<IndexEntry> sink) throws IOException {
    Tail tail = inventory.wasClosed() ? Tail.DAMAGE : format1 ? Tail.DROP : Tail.SCAVENGE;
    List<Path> copies =
        Stream.of(
                inventory.logFile(number),
                NumberedFiles.in(directory, NumberedFiles.MIRROR).get(number))
            .filter(Objects::nonNull)
            .toList();
    if (copies.size() > 1) {
      Result log = read(copies.get(0), before, tail, entry -> {});
      Result mirror = read(copies.get(1), before, tail, entry -> {});
      if (log.firstLost() == NO_LOSS && log.lastSequence() >= mirror.lastSequence()) {
        copies = copies.subList(0, 1);
      } else if (mirror.firstLost() == NO_LOSS && mirror.lastSequence() >= log.lastSequence()) {
        copies = copies.subList(1, 2);
      } else if (log.firstLost() == NO_LOSS && log.lastSequence() >= mirror.lastLost()) {
        read(copies.get(0), before, tail, sink);
        read(
            copies.get(1),
            before,
            tail,
            entry -> {
              if (entry.sequence() > log.lastSequence()) {
                sink.accept(entry);
              }
            });
        return new Result(mirror.lastSequence(), NO_LOSS, 0);
      }
    }
    Result all = new Result(before, NO_LOSS, 0);
    for (Path copy : copies) {
      Result one = read(copy, before, tail, sink);
      all =
          new Result(
              Math.max(all.lastSequence(), one.lastSequence()),
              Math.min(all.firstLost(), one.firstLost()),
              Math.max(all.lastLost(), one.lastLost()));
    }
    return all;
  }

  private Result read(Path log, long before, Tail tail, Consumer<IndexEntry> sink)
      throws IOException {
    return new WalSalvage(log, this::judge, notes, sink)
        .read(Math.max(0, before), sequenceBound, tail);
  }

  private void count(IndexEntry entry) {
    entries++;
    newestSequence = Math.max(newestSequence, entry.sequence());
    if (CheckpointHistory.isReserved(entry.key())) {
      checkpoints.add(entry);
      newestBatch = Math.max(newestBatch, CheckpointHistory.batchNumber(entry));
    } else if (StoredValues.isPointer(entry.stored())) {
      ValuePointer pointer = StoredValues.pointer(entry.stored());
      newestPointers.merge(pointer.segment(), entry.sequence(), Math::max);
      if (entry.sequence() == 0) {
        long order = LogExtractor.order(pointer.segment(), pointer.offset());
        lastUnnumberedPointer = Math.max(lastUnnumberedPointer, order);
      }
    } else if (!anySealed && entry.stored() != null) {
      anySealed = judge(entry.key(), entry.stored()) == Verdict.VERIFIED;
    }
  }

  private Verdict judge(byte[] key, byte[] stored) {
    if (CheckpointHistory.isReserved(key)) {
      return stored.length >= Long.BYTES ? Verdict.PLAUSIBLE : Verdict.BAD;
    }
    if (StoredValues.isPointer(stored) || Format1Values.isPlace(stored)) {
      return Verdict.PLAUSIBLE;
    }
    return isSealed.test(key, StoredValues.value(stored)) ? Verdict.VERIFIED : Verdict.BAD;
  }

  List<SortedRun> tables() {
    return tables;
  }

  /** Records that a table is missing or obsolete. Any table may then have the only copy. */
  void distrustTables() {
    lostRanges.add(KeyRanges.ALL);
    compacted.forget();
  }

  /** Where entries of any age may be lost. */
  KeyRanges lostRanges() {
    return lostRanges;
  }

  /** From this sequence number on, entries with any key may be lost; {@code NO_LOSS} if none. */
  long firstLostSequence() {
    return firstLostSequence;
  }

  /** The logs that lack a write, which may be only the torn last one. */
  List<Path> incompleteLogs() {
    return incompleteLogs;
  }

  /** Whether a log is missing or incomplete. */
  boolean hasIncompleteLog() {
    return inventory.isLogMissing() || !incompleteLogs.isEmpty();
  }

  /** Whether a version of {@code key} may be lost. */
  boolean mayHaveLost(byte[] key) {
    return firstLostSequence != NO_LOSS || lostRanges.contains(key);
  }

  /** Whether an intact block that follows a damaged one begins with {@code key}. */
  boolean followsDamage(byte[] key) {
    return keysAfterDamage.contains(key);
  }

  CheckpointHistory checkpoints() {
    return checkpoints;
  }

  /** Whether the index has entries that are newer than every checkpoint that is left. */
  boolean isAheadOfCheckpoint() {
    return newestSequence > checkpoints.newestSequence();
  }

  /**
   * Whether the index had taken over the operations of {@code segment} when it gave out {@code
   * sequence}. The pointers into that segment tell, and so do those into any later one.
   */
  boolean hadTakenOver(long segment, long sequence) {
    return newestPointers.getOrDefault(segment, Long.MAX_VALUE) < sequence
        || newestPointers.tailMap(segment, false).values().stream()
            .anyMatch(pointer -> pointer > 0 && pointer < sequence);
  }

  /** The highest {@link LogExtractor#order} of a pointer whose sequence number is 0. */
  long lastUnnumberedPointer() {
    return lastUnnumberedPointer;
  }

  /** See {@link IndexInventory#isListed}. */
  boolean isListed() {
    return inventory.isListed();
  }

  boolean wasClosed() {
    return inventory.wasClosed();
  }

  long entries() {
    return entries;
  }

  /** Whether some value has a valid seal, which no other program's database has. */
  boolean hasSealedValue() {
    return anySealed;
  }
}
