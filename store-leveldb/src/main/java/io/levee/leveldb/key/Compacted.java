package io.levee.leveldb.key;

/**
 * The progress of a topic's compaction; a part of {@link TopicRecord}.
 *
 * <pre>
 *   through u64, indexed-from u64, oldest u64, gone u64, removed u64
 *   gaps-through u64                                    in version 3 only
 * </pre>
 *
 * @param through compaction has passed all messages up to this position. Their keys are distinct
 * @param indexedFrom messages from this position on are in the key index, as are those up to {@code
 *     through}; 0 when the topic was never compacted
 * @param oldest no retained message is before this position
 * @param gone how many positions have no message any more, for any reason
 * @param removed how many of those messages compaction has removed
 * @param gapsThrough a repair left positions without a message up to here; 0 if there are none
 *     after {@code through}
 */
public record Compacted(
    long through, long indexedFrom, long oldest, long gone, long removed, long gapsThrough) {

  /** The state of a topic that was never compacted. */
  public static final Compacted NEVER = new Compacted(0, 0, 0, 0, 0, 0);

  public Compacted {
    gapsThrough = gapsThrough > through ? gapsThrough : 0;
  }

  /** Positions up to this one may have no message, and each message there has its own pack. */
  public long sparseThrough() {
    return Math.max(through, gapsThrough);
  }

  Compacted indexedFrom(long position) {
    return new Compacted(through, position, oldest, gone, removed, gapsThrough);
  }

  Compacted with(Beginning beginning) {
    return new Compacted(
        through, indexedFrom, beginning.oldest(), beginning.gone(), removed, gapsThrough);
  }

  Compacted passed(long newThrough, long newOldest, long more) {
    return new Compacted(
        Math.max(through, newThrough),
        indexedFrom,
        Math.max(oldest, newOldest),
        gone + more,
        removed + more,
        gapsThrough);
  }

  void writeTo(FieldWriter out) {
    out.u64(through).u64(indexedFrom).u64(oldest).u64(gone).u64(removed);
    if (gapsThrough > 0) {
      out.u64(gapsThrough);
    }
  }

  static Compacted read(FieldReader in, boolean hasGaps) {
    return new Compacted(in.u64(), in.u64(), in.u64(), in.u64(), in.u64(), hasGaps ? in.u64() : 0);
  }
}
