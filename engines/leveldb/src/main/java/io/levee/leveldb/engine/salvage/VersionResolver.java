package io.levee.leveldb.engine.salvage;

import io.levee.leveldb.engine.CheckpointHistory;
import io.levee.leveldb.engine.StoredValues;
import io.levee.leveldb.engine.index.IndexEntry;
import io.levee.leveldb.engine.log.ValuePointer;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Decides the value of each key from its versions in the index and in the commit log.
 *
 * <p>The last operation in the log is right if no gap follows it. Otherwise it may have been undone
 * in a segment that was freed, so it wins only if the index has nothing that looks newer.
 */
final class VersionResolver {

  /** Receives the live keys in order. */
  interface Sink {
    /** {@code inline} is the newest value of the key that the index itself holds, or null. */
    void accept(byte[] key, byte[] stored, byte[] inline) throws IOException;
  }

  /**
   * The live values of one segment.
   *
   * @param doubtful whether the delete of one of them may be lost
   */
  record Live(long bytes, long firstOffset, boolean doubtful) {
    static final Live NONE = new Live(0, Long.MAX_VALUE, false);

    Live plus(Live other) {
      return new Live(
          bytes + other.bytes,
          Math.min(firstOffset, other.firstOffset),
          doubtful || other.doubtful);
    }
  }

  private static final int PROGRESS_ENTRIES = 1 << 14;

  private final IndexSurvey survey;
  private final long checkpoint;
  private final long completeFrom;

  /** The versions of one key that matter. Each is null if there is none. */
  private static final class Versions {
    IndexEntry indexed;
    byte[] inline;
    IndexEntry beforeCheckpoint;
    IndexEntry afterCheckpoint;

    /** Whether the log also has the operation that {@link #indexed} came from. */
    boolean indexedIsInLog;
  }

  /** Both positions are {@link LogExtractor#order}s. */
  VersionResolver(IndexSurvey survey, long checkpoint, long completeFrom) {
    this.survey = survey;
    this.checkpoint = checkpoint;
    this.completeFrom = completeFrom;
  }

  /** By segment, the bytes that were live at the checkpoint, without any that may be dead. */
  Map<Long, Live> certainLiveBytes(List<SortedRun> runs, Progress progress) throws IOException {
    Map<Long, Live> bytes = new HashMap<>();
    forEachKey(
        runs,
        progress,
        (key, versions) -> {
          byte[] stored = atCheckpoint(versions, pointer -> true);
          if (StoredValues.isPointer(stored)) {
            ValuePointer pointer = StoredValues.pointer(stored);
            bytes.merge(
                pointer.segment(),
                new Live(
                    CheckpointHistory.liveBytes(key, pointer),
                    pointer.offset(),
                    survey.mayHaveLost(key)),
                Live::plus);
          }
        });
    return bytes;
  }

  /**
   * Reports the final value of every key.
   *
   * @param isDead whether a logged value that the index does not point to is known to be deleted
   */
  void resolve(List<SortedRun> runs, Predicate<ValuePointer> isDead, Progress progress, Sink sink)
      throws IOException {
    forEachKey(
        runs,
        progress,
        (key, versions) -> {
          byte[] stored =
              versions.afterCheckpoint != null
                  ? versions.afterCheckpoint.stored()
                  : atCheckpoint(versions, isDead);
          if (stored != null) {
            sink.accept(key, stored, versions.inline);
          }
        });
  }

  private byte[] atCheckpoint(Versions versions, Predicate<ValuePointer> isDead) {
    byte[] indexed = versions.indexed == null ? null : versions.indexed.stored();
    IndexEntry logged = versions.beforeCheckpoint;
    if (logged == null || Arrays.equals(indexed, logged.stored())) {
      return indexed;
    }
    if (logged.sequence() >= completeFrom) {
      return logged.stored();
    }
    if (versions.indexed != null && indexLooksNewer(versions)) {
      return indexed;
    }
    if (StoredValues.isPointer(logged.stored())
        && isDead.test(StoredValues.pointer(logged.stored()))) {
      // A value in the index may be this one, moved by the collector; a pointer is older.
      return StoredValues.isPointer(indexed) ? null : indexed;
    }
    return logged.stored();
  }

  private boolean indexLooksNewer(Versions versions) {
    long logged = versions.beforeCheckpoint.sequence();
    if (StoredValues.isPointer(versions.indexed.stored())) {
      ValuePointer pointer = StoredValues.pointer(versions.indexed.stored());
      return LogExtractor.order(pointer.segment(), pointer.offset()) > logged;
    }
    long sequence = versions.indexed.sequence();
    CheckpointHistory checkpoints = survey.checkpoints();
    if (LogExtractor.order(checkpoints.positionBefore(sequence)) > logged) {
      return true;
    }
    if (checkpoints
        .positionAfter(sequence)
        .filter(at -> LogExtractor.order(at) <= logged)
        .isPresent()) {
      return false;
    }
    if (versions.indexed.stored() == null) {
      return !versions.indexedIsInLog; // the key of a message is not written again once deleted
    }
    return !versions.indexedIsInLog
        && (survey.hadTakenOver(LogExtractor.segmentOf(logged), sequence)
            || (versions.beforeCheckpoint.stored() != null
                && isProbablyNewer(versions.indexed, logged)));
  }

  /**
   * Signs that are too weak to undo a delete. RocksDB's last level has no sequence numbers, but its
   * pointers show how far it has come in the log. And a key that follows a damaged block has rarely
   * lost a version in it.
   */
  private boolean isProbablyNewer(IndexEntry indexed, long logged) {
    return (indexed.sequence() == 0 && survey.lastUnnumberedPointer() > logged)
        || survey.followsDamage(indexed.key());
  }

  private interface KeyVisitor {
    void visit(byte[] key, Versions versions) throws IOException;
  }

  private void forEachKey(List<SortedRun> runs, Progress progress, KeyVisitor visitor)
      throws IOException {
    try (EntryCursor merged = new RunMerger(runs)) {
      long done = 0;
      for (IndexEntry entry = merged.next(); entry != null; ) {
        byte[] key = entry.key();
        Versions versions = new Versions();
        for (; entry != null && Arrays.equals(entry.key(), key); entry = merged.next()) {
          add(entry, versions);
          if (++done % PROGRESS_ENTRIES == 0) {
            progress.report(done);
          }
        }
        if (!CheckpointHistory.isReserved(key)) {
          visitor.visit(key, versions);
        }
      }
    }
  }

  /** The index entries arrive first, and of each kind the newest. */
  private void add(IndexEntry entry, Versions versions) {
    if (!LogExtractor.isFromLog(entry)) {
      if (versions.indexed == null) {
        versions.indexed = entry;
      }
      if (versions.inline == null && !StoredValues.isPointer(entry.stored())) {
        versions.inline = entry.stored();
      }
    } else if (entry.sequence() >= checkpoint) {
      if (versions.afterCheckpoint == null) {
        versions.afterCheckpoint = entry;
      }
    } else {
      if (versions.beforeCheckpoint == null) {
        versions.beforeCheckpoint = entry;
      }
      versions.indexedIsInLog |=
          versions.indexed != null && Arrays.equals(versions.indexed.stored(), entry.stored());
    }
  }
}
