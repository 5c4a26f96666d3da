package io.levee.leveldb.tools.repair.topic;

import io.levee.engine.KeyRange;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.tools.repair.context.LossCount;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.store.topic.TopicOptions;
import java.util.Optional;

/**
 * Which positions of a log topic survive, found by a first pass over its packs. The copy needs this
 * in advance, because each message up to the last gap gets a pack of its own.
 */
final class PackLayout {

  /** How far positions skip ahead. Backward reads search a gap in steps, so it must stay small. */
  static final long POSITION_SKIP = 1_000_000;

  final int id;
  final LossCount losses = new LossCount();

  /** The surviving record, or a default. */
  final TopicRecord old;

  /** Whether {@link #old} survived. */
  final boolean declared;

  private final SourceRecords source;

  /** Uncertain packs up to this time belong to an earlier topic with the same id. */
  private final long staleThroughMillis;

  private long overlappedMillis = Long.MIN_VALUE;
  private long previousMillis = Long.MAX_VALUE; // of the previous pack, if that is uncertain
  private boolean current;
  private boolean irregular;
  private boolean ofEarlierTopic;
  private long first;
  private long last;
  private long keepFrom;
  private long sparseThrough;
  private long previous;
  private boolean damaged;
  private long bytes;

  private PackLayout(
      int id, Optional<TopicRecord> record, Rebuild rebuild, long staleThroughMillis) {
    this.id = id;
    this.staleThroughMillis = staleThroughMillis;
    source = rebuild.source();
    declared = record.isPresent();
    old = record.orElseGet(() -> TopicRecord.empty("", TopicOptions.KEEP_ALL, rebuild.nowMillis()));
    current = declared && !source.isUncertain(Keys.topic(id));
    first = old.first();
    last = old.last();
    keepFrom = old.eraseFrom();
    sparseThrough = old.compacted().sparseThrough();
  }

  /** Reads the packs of a topic. {@link #finish} completes the layout. */
  static PackLayout scan(int id, Optional<TopicRecord> record, Rebuild rebuild) {
    return scan(id, record, rebuild, Long.MIN_VALUE);
  }

  private static PackLayout scan(
      int id, Optional<TopicRecord> record, Rebuild rebuild, long staleThroughMillis) {
    PackLayout layout = new PackLayout(id, record, rebuild, staleThroughMillis);
    rebuild
        .source()
        .scan(
            layout.packs(),
            MessagePack::fromBytes,
            (key, pack, stored) -> {
              layout.add(key, pack);
              rebuild.progress().progress("Reading log topics", layout.losses.saved(), 0);
            },
            layout::addDamaged);
    if (layout.ofEarlierTopic) {
      return scan(id, Optional.empty(), rebuild, staleThroughMillis);
    }
    return layout.overlappedMillis > staleThroughMillis
        ? scan(id, record, rebuild, layout.overlappedMillis)
        : layout;
  }

  KeyRange packs() {
    return Keys.packs(id, 1, Long.MAX_VALUE);
  }

  /** False for a pack that had been erased, from this topic or an earlier one with its id. */
  boolean accepts(byte[] key, MessagePack pack) {
    boolean cameBack =
        declared
            && source.isUncertain(key)
            && !source.isUncertain(Keys.topic(id))
            && (pack.last() > old.last() || pack.appendedAtMillis() < old.createdAtMillis());
    boolean stale = pack.appendedAtMillis() <= staleThroughMillis && source.isUncertain(key);
    return pack.last() >= keepFrom && !cameBack && !stale;
  }

  private void add(byte[] key, MessagePack pack) {
    ofEarlierTopic |=
        !current
            && pack.last() <= old.last()
            && pack.appendedAtMillis() > old.lastAppendedAtMillis();
    if (!accepts(key, pack)) {
      return;
    }
    // Splitting a pack keeps its time, so two times for one position mean two topics.
    if (pack.first() <= previous && pack.appendedAtMillis() > previousMillis) {
      overlappedMillis = Math.max(overlappedMillis, previousMillis);
    }
    previousMillis = source.isUncertain(key) ? pack.appendedAtMillis() : Long.MAX_VALUE;
    if (pack.first() <= previous) { // an older version of packs that compaction has split
      irregular = true;
      sparseThrough = Math.max(sparseThrough, pack.last());
    } else if (pack.first() > previous + 1) {
      gapThrough(pack.first() - 1);
    }
    long from = Math.max(Math.max(pack.first(), previous + 1), first);
    if (from <= pack.last()) {
      // Retention removes a prefix, so only compaction leaves places for a message to come back to.
      boolean doubtful = source.isUncertain(key) && (!current || old.isCompacted());
      losses.add(pack.last() - from + 1, doubtful);
      bytes +=
          pack.bytesThrough()
              - (from == pack.first() ? pack.bytesBefore() : pack.bytesBefore(from));
    }
    previous = pack.last();
    sawPosition(previous);
  }

  private void addDamaged(byte[] key) {
    damaged = true;
    if (Keys.lastOfPack(key) >= old.first() && current && !source.isUncertain(key)) {
      losses.addUnreadable();
    }
  }

  /** No message survives after {@link #previous} and up to {@code end}. */
  private void gapThrough(long end) {
    if (end <= old.compacted().sparseThrough()) {
      return;
    }
    long begin = Math.max(previous + 1, first);
    boolean afterMessages = previous >= first;
    if (begin <= end && (declared || afterMessages)) {
      losses.note("Positions %d to %d have no messages.", begin, end);
    }
    if (afterMessages) {
      sparseThrough = Math.max(sparseThrough, end);
    } else {
      irregular |= previous > 0;
      first = Math.max(first, end + 1);
      keepFrom = end + 1;
    }
  }

  /** Notes that a position was assigned. */
  void sawPosition(long position) {
    current &= position <= old.last();
    last = Math.max(last, position);
  }

  /**
   * Notes a position from the record under {@code key}, unless the topic's own record refutes it.
   */
  void sawPosition(byte[] key, long position) {
    if (!current || !source.isUncertain(key)) {
      sawPosition(position);
    }
  }

  /** Decides where the topic ends, after all positions were seen. */
  void finish() {
    if (!current) { // even the last pack proves nothing: compaction may have removed later ones
      last += POSITION_SKIP;
      losses.note("Its last position is uncertain. New messages start at position %d.", last + 1);
    }
    if (last > previous) {
      gapThrough(last);
    }
  }

  /** Whether the topic's record is the last one that was written. */
  boolean isCurrent() {
    return current;
  }

  /** Whether all keys of packs were seen, and all could be read. */
  boolean isComplete() {
    return !damaged && !source.isUncertain(packs());
  }

  /** Whether record and packs are exactly as the store left them. */
  boolean isIntact() {
    return current
        && !irregular
        && isComplete()
        && losses.saved() == old.count()
        && bytes == old.bytes();
  }

  long first() {
    return first;
  }

  long last() {
    return last;
  }

  long sparseThrough() {
    return sparseThrough;
  }
}
