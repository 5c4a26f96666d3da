package io.levee.leveldb.engine.salvage;

import static io.levee.leveldb.engine.salvage.WalSalvage.NO_LOSS;

import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.CheckpointHistory;
import io.levee.leveldb.engine.StoredValues;
import io.levee.leveldb.engine.index.IndexEntry;
import io.levee.leveldb.engine.log.CommitLogSalvage;
import io.levee.leveldb.engine.log.LogPosition;
import io.levee.leveldb.engine.log.ValuePointer;
import io.levee.leveldb.engine.migration.ValueSalvage;
import io.levee.leveldb.engine.resync.DamageNotes;
import io.levee.leveldb.engine.salvage.VersionResolver.Live;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Joins what is left of the index with what is left of the commit log. Used once. */
final class Reconstruction {

  private static final String MERGING = "Merging index and log";
  private static final String COMPARING = "Comparing index and log";

  /** The collector writes no smaller batch, except the last one of a segment. */
  private static final int LEAST_MOVED_BYTES = 1 << 20;

  private static final byte[] UNREADABLE = {};

  private final IndexSurvey survey;
  private final CheckpointHistory checkpoints;
  private final KeyRanges lostRanges;
  private final CommitLogSalvage log;
  private final ExternalSorter sorter;
  private final DamageNotes notes;
  private final ProgressListener listener;

  /** Whether the segment table describes the index as it was last written. */
  private final boolean knowsSegments;

  private final boolean listsFreedSegments;
  private final Set<Long> unfreedSegments;

  private final Set<Long> missing = new HashSet<>();
  private List<KeyRange> uncertainRanges = List.of();
  private boolean commitsLost;

  /** {@code sorter} has the entries of LevelDB's logs. */
  Reconstruction(
      IndexSurvey survey,
      CommitLogSalvage log,
      ExternalSorter sorter,
      DamageNotes notes,
      ProgressListener listener) {
    this.survey = survey;
    this.checkpoints = survey.checkpoints();
    this.lostRanges = survey.lostRanges();
    this.log = log;
    this.sorter = sorter;
    this.notes = notes;
    this.listener = listener;
    this.unfreedSegments = log.unfreedSegments();
    this.listsFreedSegments = checkpoints.forgetFreedSegments(unfreedSegments);
    this.knowsSegments = !survey.isAheadOfCheckpoint() && checkpoints.isSegmentTableComplete();
  }

  /** Writes every live key with its stored value to {@code table}. */
  void run(Path directory, byte[] firstKey, ScratchTable table) throws IOException {
    if (!survey.isListed() && checkpoints.newestSequence() >= 0 && !matchesSegmentTable()) {
      survey.distrustTables();
    }
    if (!lostRanges.isEmpty()) {
      ValueSalvage.read(
          directory,
          lostRanges::contains,
          (key, value) -> sorter.add(new IndexEntry(key, 0, StoredValues.inline(value))));
    }
    if (!lostRanges.isEmpty() || survey.firstLostSequence() != NO_LOSS || listsMissingSegment()) {
      findRemains();
    }
    LogPosition checkpoint = checkpoint();
    LogPosition allKeysFrom = checkpoints.positionBefore(survey.firstLostSequence());
    if (survey.firstLostSequence() == NO_LOSS) {
      allKeysFrom = checkpoint;
    }
    LogExtractor extracted = extract(allKeysFrom, checkpoint, firstKey);

    boolean logHasGaps = extracted.completeFrom() > LogExtractor.order(allKeysFrom);
    if (logHasGaps && survey.firstLostSequence() != NO_LOSS) {
      uncertainRanges = List.of(KeyRanges.ALL);
    } else if (!extracted.isWholeHistory()) {
      uncertainRanges = lostRanges.toList();
    }
    // Format 1 has no commit log, so LevelDB's log held the only copy.
    commitsLost |= survey.firstLostSequence() != NO_LOSS && log.newestSegment() == 0;
    merge(extracted, checkpoint, table);
  }

  /**
   * Small values of unknown age count as the oldest operations on their keys. If index writes are
   * lost together with their segments, any of those keys may be lost.
   */
  private void findRemains() throws IOException {
    boolean anyKey =
        survey.hasIncompleteLog()
            && isSegmentMissingFrom(checkpoints.positionBefore(survey.firstLostSequence()));
    log.findRemains((key, value) -> {
      if (anyKey) {
        lostRanges.add(KeyRange.closed(key, key)); // so that the log is searched for a delete
      }
      if (lostRanges.contains(key)) {
        sorter.add(new IndexEntry(key, LogExtractor.order(0, 0), StoredValues.inline(value)));
      }
    });
  }

  List<KeyRange> uncertainRanges() {
    return uncertainRanges;
  }

  boolean commitsLost() {
    return commitsLost;
  }

  /**
   * Up to where the index had the log. If its last checkpoint is lost, it had at least the segments
   * that were freed, and replaying the later ones again does no harm.
   */
  private LogPosition checkpoint() {
    LogPosition recorded = checkpoints.positionBefore(Long.MAX_VALUE);
    boolean damaged = !lostRanges.isEmpty() || survey.firstLostSequence() != NO_LOSS;
    if (!damaged || !survey.isAheadOfCheckpoint()) {
      return recorded;
    }
    return log.startOfNewestRun()
        .filter(start -> start.segment() > recorded.segment())
        .orElse(recorded);
  }

  private LogExtractor extract(LogPosition allKeysFrom, LogPosition checkpoint, byte[] firstKey)
      throws IOException {
    LogPosition start = lostRanges.isEmpty() ? allKeysFrom : LogPosition.START;
    Progress progress = new Progress(listener, "Reading the commit log", log.newestSegment());
    LogExtractor extractor =
        new LogExtractor(
            start, allKeysFrom, checkpoint, lostRanges, firstKey, sorter::add, progress);
    boolean endsWhole = log.read(start, checkpoints::length, extractor);
    extractor.reached(checkpoint);
    commitsLost = !endsWhole || extractor.hasGapAfterCheckpoint();
    // After a power cut, the tail does not show how far the newest segment went.
    commitsLost |=
        !survey.wasClosed() && (log.hasLostItsEnd(checkpoints::length) || log.hasUnprovenEnd());

    Set<Long> needed = new HashSet<>(knowsSegments ? checkpoints.listedSegments() : Set.of());
    for (long segment = checkpoint.segment(); segment <= log.newestSegment(); segment++) {
      needed.add(segment);
    }
    needed.removeAll(log.segments().keySet());
    needed.forEach(this::noteMissing);
    survey
        .incompleteLogs()
        .forEach(file -> notes.addIfFirst(file, "lacks a write, or part of one"));
    return extractor;
  }

  private void noteMissing(long segment) {
    notes.add(
        log.path(segment),
        survey.hasIncompleteLog() || !lostRanges.isEmpty()
            ? "was freed by a lost index write, or is missing"
            : "is missing");
  }

  private void merge(LogExtractor extracted, LogPosition checkpoint, ScratchTable table)
      throws IOException {
    VersionResolver resolver =
        new VersionResolver(survey, LogExtractor.order(checkpoint), extracted.completeFrom());
    long entries = survey.entries() + extracted.operations();
    Predicate<ValuePointer> isDead = pointer -> false;
    if (knowsSegments && !uncertainRanges.isEmpty()) {
      Map<Long, Live> found =
          resolver.certainLiveBytes(runs(), new Progress(listener, COMPARING, entries));
      isDead = pointer -> isAccountedFor(pointer, found);
    }
    KeyRanges uncertain = new KeyRanges();
    uncertainRanges.forEach(uncertain::add);
    resolver.resolve(
        runs(),
        isDead,
        new Progress(listener, MERGING, entries),
        (key, stored, inline) -> {
          byte[] value =
              StoredValues.isPointer(stored)
                  ? bestCopy(key, stored, inline, checkpoint, uncertain)
                  : stored;
          if (value != null) {
            table.append(key, value);
          }
        });
    uncertainRanges = uncertain.toList();
    table.flush();
  }

  /**
   * Whether the segment table counts this value, and all live bytes of its segment were found. A
   * freed segment proves nothing: its values were deleted or moved, and the move may be what is
   * lost.
   */
  private boolean isAccountedFor(ValuePointer pointer, Map<Long, Live> found) {
    long length = checkpoints.length(pointer.segment()).orElse(0);
    Live live = found.getOrDefault(pointer.segment(), Live.NONE);
    // A collection that was interrupted has moved the first values of its segment.
    boolean mayBeMoved =
        pointer.offset() < live.firstOffset()
            && live.bytes() > 0
            && live.firstOffset() >= LEAST_MOVED_BYTES;
    // A value whose delete is lost can make up for a lost value of the same size.
    return !live.doubtful()
        && pointer.offset() < length
        && addsUp(found, pointer.segment())
        && !mayBeMoved;
  }

  /**
   * Chooses between a logged value and the copy that the collector may have moved into the index.
   * Returns null if the key was probably deleted, and adds it to {@code uncertain} on a doubt.
   */
  private byte[] bestCopy(
      byte[] key, byte[] stored, byte[] inline, LogPosition checkpoint, KeyRanges uncertain)
      throws IOException {
    ValuePointer pointer = StoredValues.pointer(stored);
    boolean mayBeMoved = inline != null && StoredValues.value(inline).length == pointer.length();
    boolean freed = isFreed(pointer.segment(), checkpoint);
    if (!mayBeMoved && !freed) {
      if (!log.segments().containsKey(pointer.segment()) && missing.add(pointer.segment())) {
        noteMissing(pointer.segment());
      }
      return stored;
    }
    if (freed && !survey.mayHaveLost(key)) {
      return null; // from an obsolete table
    }
    if (mayBeMoved && log.hasChecksumOf(key, pointer, StoredValues.value(inline))) {
      return inline;
    }
    if (!survey.mayHaveLost(key) || log.isReadable(key, pointer)) {
      return stored;
    }
    if (mayBeMoved) {
      uncertain.add(KeyRange.closed(key, key));
      return inline;
    }
    // The lost write deleted or moved the value. If a delete would be known, the value is lost.
    return uncertain.contains(key) ? null : UNREADABLE;
  }

  private boolean isFreed(long segment, LogPosition checkpoint) {
    return knowsSegments
        && segment < checkpoint.segment()
        && !unfreedSegments.contains(segment)
        && checkpoints.liveBytes(segment).isEmpty();
  }

  /** Perhaps the index has lost the writes that freed it, and nothing else shows that. */
  private boolean listsMissingSegment() {
    return !log.segments().keySet().containsAll(checkpoints.listedSegments())
        || isSegmentMissingFrom(checkpoints.positionBefore(Long.MAX_VALUE));
  }

  private boolean isSegmentMissingFrom(LogPosition start) {
    return LongStream.rangeClosed(start.segment(), log.newestSegment())
        .anyMatch(segment -> !log.segments().containsKey(segment));
  }

  private boolean matchesSegmentTable() throws IOException {
    if (!knowsSegments || listsFreedSegments) {
      return false;
    }
    Map<Long, Live> found =
        new VersionResolver(survey, 0, 0)
            .certainLiveBytes(runs(), new Progress(listener, COMPARING, survey.entries()));
    return found.keySet().stream().allMatch(segment -> addsUp(found, segment))
        && checkpoints.listedSegments().stream().allMatch(segment -> addsUp(found, segment));
  }

  private boolean addsUp(Map<Long, Live> found, long segment) {
    return found.getOrDefault(segment, Live.NONE).bytes()
        == checkpoints.liveBytes(segment).orElse(0);
  }

  private List<SortedRun> runs() throws IOException {
    List<SortedRun> runs = new ArrayList<>(survey.tables());
    runs.addAll(sorter.runs());
    return runs;
  }
}
