package io.levee.leveldb.engine.resync;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the intact operations of a batch whose own checksum has failed. The commit log and
 * LevelDB's log frame operations alike:
 *
 * <pre>
 *   operation  = tag u8, key, [value, trailer]
 *   key, value = length varint, bytes
 * </pre>
 *
 * <p>A put can usually be verified. A delete cannot, so it counts only if the damage is known to be
 * elsewhere: the batch has a break, and the delete is not the last operation before one.
 */
public final class BatchScavenger {

  /** The tags and checksums of one kind of log. */
  public interface Format {

    /** Whether {@code tag} begins a delete. */
    boolean isDelete(byte tag);

    /** The bytes after the value of a put; negative if {@code tag} begins no put. */
    int trailerBytes(byte tag);

    /** Judges a put. */
    Verdict judge(Operation put);

    /** Whether an outer checksum that matches covers all bytes of {@code operation}. */
    default boolean isCovered(Operation operation) {
      return false;
    }
  }

  /**
   * The place of an operation.
   *
   * @param valueLength -1 for a delete
   */
  public record Operation(
      byte tag, long keyOffset, int keyLength, long valueOffset, int valueLength, long end) {

    /** Whether this is a delete. */
    public boolean isDelete() {
      return valueLength < 0;
    }
  }

  private static final int MAX_KEY_BYTES = 64 << 10;

  /** A longer value is read only if another operation follows it, as its length may be garbage. */
  private static final int TRUSTED_VALUE_BYTES = 1 << 20;

  private static final int MAX_VALUE_BYTES = 64 << 20;

  /** Garbage that passes for an operation with a longer key could jump over real ones. */
  private static final int MAX_RESYNC_KEY_BYTES = 127;

  /** This many well-formed operations in a row are no accident. */
  private static final int RESYNC_OPERATIONS = 8;

  private final ByteSource bytes;
  private final Format format;
  private final long from;
  private final long to;
  private long at;
  private boolean allVerified = true;

  /** Scavenges the bytes from {@code from} to {@code to}, where the last operation should end. */
  public BatchScavenger(ByteSource bytes, long from, long to, Format format) {
    this.bytes = bytes;
    this.from = from;
    this.to = to;
    this.format = format;
  }

  /**
   * Reports the operations that can be trusted, in order.
   *
   * @param maxBreaks with more breaks than this, nothing after the first one is reported
   * @return whether every operation was verified, so that none is lost
   */
  public boolean scavenge(int maxBreaks, Consumer<Operation> found) {
    int breaks = walk(false, Integer.MAX_VALUE, operation -> {});
    walk(breaks > 0, breaks > maxBreaks ? 1 : Integer.MAX_VALUE, found);
    return allVerified;
  }

  /** The verified put that begins at {@code offset}, if there is one. */
  public Optional<Operation> verifiedPut(long offset) {
    return Optional.ofNullable(parse(offset)).filter(put -> judge(put) == Verdict.VERIFIED);
  }

  /** Returns the number of breaks, and stops at the one numbered {@code lastBreak}. */
  private int walk(boolean takesUnverified, int lastBreak, Consumer<Operation> found) {
    int breaks = 0;
    Operation held = null;
    for (long offset = from; offset < to && breaks < lastBreak; ) {
      Operation operation = parse(offset);
      Verdict verdict = judge(operation);
      if (verdict == Verdict.PLAUSIBLE && format.isCovered(operation)) {
        verdict = Verdict.VERIFIED;
      }
      allVerified &= verdict == Verdict.VERIFIED;
      if (verdict == Verdict.BAD) {
        breaks++;
        held = null;
        offset = resync(offset + 1);
        continue;
      }
      if (held != null) {
        found.accept(held);
      }
      if (verdict == Verdict.VERIFIED) {
        found.accept(operation);
      }
      held = verdict == Verdict.PLAUSIBLE && takesUnverified ? operation : null;
      offset = operation.end();
    }
    if (held != null) {
      found.accept(held);
    }
    return breaks;
  }

  private long resync(long start) {
    long offset = start;
    while (offset < to && !beginsOperations(offset)) {
      offset++;
    }
    return offset;
  }

  private boolean beginsOperations(long start) {
    long offset = start;
    for (int count = 0; count < RESYNC_OPERATIONS && offset < to; count++) {
      Operation operation = parse(offset);
      Verdict verdict = judge(operation);
      if (verdict != Verdict.PLAUSIBLE || operation.keyLength() > MAX_RESYNC_KEY_BYTES) {
        return verdict == Verdict.VERIFIED;
      }
      offset = operation.end();
    }
    return true;
  }

  private Verdict judge(Operation operation) {
    if (operation == null) {
      return Verdict.BAD;
    }
    if (operation.isDelete()) {
      return Verdict.PLAUSIBLE;
    }
    boolean doubtfulLength =
        operation.valueLength() > TRUSTED_VALUE_BYTES
            && operation.end() < to
            && parse(operation.end()) == null;
    return doubtfulLength ? Verdict.BAD : format.judge(operation);
  }

  /** Null unless a well-formed operation begins at {@code offset}. */
  private Operation parse(long offset) {
    byte tag = bytes.get(offset);
    int trailer = format.trailerBytes(tag);
    if (trailer < 0 && !format.isDelete(tag)) {
      return null;
    }
    at = offset + 1;
    int keyLength = readLength(MAX_KEY_BYTES);
    if (keyLength <= 0) {
      return null;
    }
    long keyOffset = at;
    at += keyLength;
    if (trailer < 0) {
      return new Operation(tag, keyOffset, keyLength, at, -1, at);
    }
    int valueLength = readLength(MAX_VALUE_BYTES);
    long end = at + valueLength + trailer;
    return valueLength < 0 || end > to
        ? null
        : new Operation(tag, keyOffset, keyLength, at, valueLength, end);
  }

  /** A varint of at most {@code most} whose bytes fit into the batch, or -1. */
  private int readLength(int most) {
    long length = 0;
    for (int shift = 0; shift < Integer.SIZE && at < to; shift += 7) {
      byte part = bytes.get(at++);
      length |= (part & 0x7FL) << shift;
      if (part >= 0) {
        return length <= Math.min(most, to - at) ? (int) length : -1;
      }
    }
    return -1;
  }
}
