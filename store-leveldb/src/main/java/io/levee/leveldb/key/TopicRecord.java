package io.levee.leveldb.key;

import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.topic.Compaction;
import io.levee.store.topic.PublicRate;
import io.levee.store.topic.TopicOptions;
import java.util.Optional;

/**
 * A topic and where its messages begin and end; written with every change to it.
 *
 * <pre>
 *   version u8 (2, 3), removed u8 (0, 1), name text, created-at u64,
 *   retain millis u64, retain bytes u64, retain messages u64, max message bytes u32,
 *   deduplicate millis u64,
 *   public messages u64, public per millis u64          0 for none; not in version 1
 *   first u64, last u64, bytes gone u64, bytes ever u64, erase-from u64, appended-at u64
 *   compaction u8 (0 never, 1 was on, 2 on)             not in version 1
 *   unless never: min lag millis u64, tombstone millis u64, {@link Compacted}
 * </pre>
 *
 * @param removed whether it was dropped and its messages are still to be erased
 * @param name its name
 * @param createdAtMillis when it was created
 * @param options its retention and limits
 * @param first the first position that is held; {@code last + 1} for none
 * @param last the last position that was assigned
 * @param bytesGone the total size of the messages that were removed
 * @param bytesEver the total size of all messages that were ever appended
 * @param eraseFrom nothing is left on disk below this position
 * @param lastAppendedAtMillis the instant of the last append
 * @param compacted the progress of its compaction
 */
public record TopicRecord(
    boolean removed,
    String name,
    long createdAtMillis,
    TopicOptions options,
    long first,
    long last,
    long bytesGone,
    long bytesEver,
    long eraseFrom,
    long lastAppendedAtMillis,
    Compacted compacted) {

  private static final int VERSION = 2;

  /**
   * Written only while a repair's gaps remain, which releases that do not know them must refuse.
   */
  private static final int VERSION_WITH_GAPS = 3;

  private static final int NEVER = 0;
  private static final int WAS_ON = 1;
  private static final int ON = 2;

  /** A topic that never had a message. */
  public static TopicRecord empty(String name, TopicOptions options, long createdAtMillis) {
    return new TopicRecord(
            false, name, createdAtMillis, TopicOptions.KEEP_ALL, 1, 0, 0, 0, 1, 0, Compacted.NEVER)
        .with(options);
  }

  /**
   * Whether compaction is or was on or a repair left gaps, so that positions may have no message.
   */
  public boolean isCompacted() {
    return compacted.indexedFrom() > 0;
  }

  /** How many messages are held. */
  public long count() {
    return last - gone();
  }

  private long gone() {
    return isCompacted() ? compacted.gone() : first - 1;
  }

  /** How many messages were removed other than by compaction. */
  public long lapsed() {
    return gone() - compacted.removed();
  }

  /** The bytes that are held. */
  public long bytes() {
    return bytesEver - bytesGone;
  }

  /** The position of the oldest message that is held; {@code last + 1} for none. */
  public long oldest() {
    return Math.max(first, compacted.oldest());
  }

  /** The position from which all later messages are in the key index. */
  public long indexedFrom() {
    return options.compaction().isPresent() ? compacted.indexedFrom() : last + 1;
  }

  /**
   * Throws for a position past the end. A reader placed there would silently skip the next appends.
   */
  public void requireInside(long position) {
    if (position > last) {
      throw new StoreException(
          Code.POSITION_OUT_OF_RANGE,
          "Position %d is past the end of topic %s: its last position is %d."
              .formatted(position, name, last));
    }
  }

  /** Whether it exceeds its retention limits on size or count. Age is not checked. */
  public boolean exceedsLimits() {
    return exceedsLimits(count(), bytes());
  }

  /** Whether this count or size exceeds its retention limits. */
  public boolean exceedsLimits(long messages, long messageBytes) {
    return (options.retainBytes() > 0 && messageBytes > options.retainBytes())
        || (options.retainMessages() > 0 && messages > options.retainMessages());
  }

  /** Returns the record after an append. The append time never goes backwards. */
  public TopicRecord appended(int count, long moreBytes, long nowMillis) {
    return new TopicRecord(
        removed,
        name,
        createdAtMillis,
        options,
        first,
        last + count,
        bytesGone,
        bytesEver + moreBytes,
        eraseFrom,
        Math.max(nowMillis, lastAppendedAtMillis),
        compacted);
  }

  /** Returns the record after the messages before {@code beginning} were removed. */
  public TopicRecord from(Beginning beginning) {
    return new TopicRecord(
        removed,
        name,
        createdAtMillis,
        options,
        beginning.first(),
        last,
        beginning.bytesGone(),
        bytesEver,
        eraseFrom,
        lastAppendedAtMillis,
        isCompacted() ? compacted.with(beginning) : compacted);
  }

  /**
   * Returns a copy with other options. When compaction is enabled, the existing messages are not
   * yet in the key index.
   */
  public TopicRecord with(TopicOptions newOptions) {
    boolean begins = options.compaction().isEmpty() && newOptions.compaction().isPresent();
    Compacted now = isCompacted() ? compacted : compacted.with(Beginning.dense(first, bytesGone));
    return new TopicRecord(
        removed,
        name,
        createdAtMillis,
        newOptions,
        first,
        last,
        bytesGone,
        bytesEver,
        eraseFrom,
        lastAppendedAtMillis,
        begins ? now.indexedFrom(last + 1) : compacted);
  }

  /** Returns the record after everything below {@code position} was erased. */
  public TopicRecord erasedBelow(long position) {
    return new TopicRecord(
        removed,
        name,
        createdAtMillis,
        options,
        first,
        last,
        bytesGone,
        bytesEver,
        position,
        lastAppendedAtMillis,
        compacted);
  }

  /** Returns the record after the key index was extended back to {@code position}. */
  public TopicRecord indexedDownTo(long position) {
    return with(compacted.indexedFrom(position), 0);
  }

  /**
   * Returns the record after a step of compaction.
   *
   * @param through the last position that compaction has processed
   * @param oldest no message is left before this position
   * @param count how many messages the step removed
   * @param bytes their total size
   */
  public TopicRecord compacted(long through, long oldest, long count, long bytes) {
    return with(compacted.passed(through, oldest, count), bytes);
  }

  private TopicRecord with(Compacted now, long moreBytesGone) {
    return new TopicRecord(
        removed,
        name,
        createdAtMillis,
        options,
        first,
        last,
        bytesGone + moreBytesGone,
        bytesEver,
        eraseFrom,
        lastAppendedAtMillis,
        now);
  }

  /** Returns the record of the dropped topic, which retains no message. */
  public TopicRecord asRemoved() {
    TopicRecord empty = from(Beginning.dense(last + 1, bytesEver));
    return new TopicRecord(
        true,
        name,
        createdAtMillis,
        options,
        empty.first,
        last,
        empty.bytesGone,
        bytesEver,
        eraseFrom,
        lastAppendedAtMillis,
        empty.compacted);
  }

  /** The stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    int version = compacted.gapsThrough() > 0 ? VERSION_WITH_GAPS : VERSION;
    FieldWriter out = new FieldWriter(216 + name.length()).u8(version).u8(removed ? 1 : 0);
    out.text(name).u64(createdAtMillis);
    out.u64(options.retainMillis()).u64(options.retainBytes()).u64(options.retainMessages());
    out.u32(options.maxMessageBytes()).u64(options.deduplicateMillis());
    out.u64(options.publicRate().map(PublicRate::messages).orElse(0L));
    out.u64(options.publicRate().map(PublicRate::perMillis).orElse(0L));
    out.u64(first).u64(last).u64(bytesGone).u64(bytesEver);
    out.u64(eraseFrom).u64(lastAppendedAtMillis);
    out.u8(!isCompacted() ? NEVER : options.compaction().isPresent() ? ON : WAS_ON);
    if (isCompacted()) {
      Compaction compaction = options.compaction().orElse(Compaction.DEFAULT);
      out.u64(compaction.minLagMillis()).u64(compaction.tombstoneMillis());
      compacted.writeTo(out);
    }
    return out.sealed(key);
  }

  /** Reads the stored form. */
  public static TopicRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, TopicRecord::read);
  }

  private static TopicRecord read(FieldReader in) {
    int version = Versions.requireUpTo(VERSION_WITH_GAPS, in.u8());
    boolean removed = in.u8() == 1;
    String name = in.text();
    long createdAtMillis = in.u64();
    TopicOptions options =
        new TopicOptions(
            in.u64(),
            in.u64(),
            in.u64(),
            in.u32(),
            in.u64(),
            version == 1 ? Optional.empty() : publicRate(in.u64(), in.u64()),
            Optional.empty());
    TopicRecord topic =
        new TopicRecord(
            removed,
            name,
            createdAtMillis,
            options,
            in.u64(),
            in.u64(),
            in.u64(),
            in.u64(),
            in.u64(),
            in.u64(),
            Compacted.NEVER);
    int compaction = version == 1 ? NEVER : in.u8();
    return compaction == NEVER ? topic : topic.withCompaction(compaction == ON, version, in);
  }

  private TopicRecord withCompaction(boolean on, int version, FieldReader in) {
    Compaction compaction = new Compaction(in.u64(), in.u64());
    TopicRecord compacting = on ? with(options.compacting(compaction)) : this;
    return compacting.with(Compacted.read(in, version == VERSION_WITH_GAPS), 0);
  }

  private static Optional<PublicRate> publicRate(long messages, long perMillis) {
    return messages == 0 ? Optional.empty() : Optional.of(new PublicRate(messages, perMillis));
  }
}
