package io.levee.leveldb.engine.salvage;

import static io.levee.leveldb.engine.index.format.BatchHeader.DELETE;
import static io.levee.leveldb.engine.index.format.BatchHeader.PUT;
import static io.levee.leveldb.engine.index.format.WalFormat.BLOCK_BYTES;
import static io.levee.leveldb.engine.index.format.WalFormat.HEADER_BYTES;

import io.levee.leveldb.engine.index.IndexEntry;
import io.levee.leveldb.engine.index.format.BatchHeader;
import io.levee.leveldb.engine.index.format.ByteReader;
import io.levee.leveldb.engine.index.format.WalFormat;
import io.levee.leveldb.engine.index.format.WalReader;
import io.levee.leveldb.engine.resync.BatchScavenger;
import io.levee.leveldb.engine.resync.BatchScavenger.Operation;
import io.levee.leveldb.engine.resync.ByteSource;
import io.levee.leveldb.engine.resync.DamageNotes;
import io.levee.leveldb.engine.resync.TolerantFile;
import io.levee.leveldb.engine.resync.Verdict;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Consumer;

/**
 * Reads every readable operation of one of LevelDB's logs. The payload from a damaged batch up to
 * the next intact one is scavenged. {@link WalFormat} and {@code WalRun} describe the format.
 */
final class WalSalvage {

  /** What an incomplete batch at the end of a log means. */
  enum Tail {
    /** The store was closed, so it is damage. */
    DAMAGE,
    /** It may be a torn write, and it does no harm to apply a part of it. */
    SCAVENGE,
    /** It may be a torn write, and must then be left out. */
    DROP
  }

  /**
   * What a log holds.
   *
   * @param lastSequence the sequence number of its last operation
   * @param firstLost no operation with a lower sequence number is missing; {@link #NO_LOSS} if none
   * @param lastLost no operation with a higher sequence number is missing
   */
  record Result(long lastSequence, long firstLost, long lastLost) {}

  /** The {@link Result#firstLost} of an intact log. */
  static final long NO_LOSS = Long.MAX_VALUE;

  private final Path path;
  private final Verdict.Judge judge;
  private final DamageNotes notes;
  private final Consumer<IndexEntry> sink;
  private final ByteArrayOutputStream payload = new ByteArrayOutputStream();

  /** The bytes of {@link #payload} that come from damaged fragments. */
  private final BitSet unverified = new BitSet();

  private long lastSequence;
  private long lastSequenceBound;
  private long firstLost = NO_LOSS;
  private long lastLost;
  private boolean inRecord;
  private long damagedAt = WalReader.NONE;
  private boolean intactAfterDamage;

  /** A reader for one pass over {@code path}. */
  WalSalvage(Path path, Verdict.Judge judge, DamageNotes notes, Consumer<IndexEntry> sink) {
    this.path = path;
    this.judge = judge;
    this.notes = notes;
    this.sink = sink;
  }

  /**
   * Reads the log.
   *
   * @param before the highest sequence number that was found in older files
   * @param bound an upper bound for the sequence numbers before this log
   */
  Result read(long before, long bound, Tail tail) throws IOException {
    lastSequence = before;
    lastSequenceBound = bound;
    try (TolerantFile file = new TolerantFile(path)) {
      for (long offset = 0; offset < file.size(); offset += BLOCK_BYTES) {
        readBlock(file.read(offset, (int) Math.min(BLOCK_BYTES, file.size() - offset)), offset);
      }
      if (inRecord) {
        damage(file.size());
      }
    }
    if (intactAfterDamage || (tail == Tail.DAMAGE && damagedAt != WalReader.NONE)) {
      endDamage();
    } else if (tail == Tail.SCAVENGE && !isZeros(payload.toByteArray())) {
      scavenge();
    }
    return new Result(lastSequence, firstLost, lastLost);
  }

  private void readBlock(byte[] block, long blockOffset) {
    int at = 0;
    while (at < block.length && BLOCK_BYTES - at >= HEADER_BYTES) {
      if (WalFormat.isIntact(block, at, block.length)) {
        fragment(block, at, blockOffset);
        at += HEADER_BYTES + WalFormat.payloadLength(block, at);
      } else {
        damage(blockOffset + at);
        int start = Math.min(at + HEADER_BYTES, block.length);
        do {
          at++;
        } while (at < block.length && !WalFormat.isIntact(block, at, block.length));
        int length = Math.max(0, at - start);
        unverified.set(payload.size(), payload.size() + length);
        payload.write(block, start, length);
      }
    }
  }

  private void fragment(byte[] block, int at, long blockOffset) {
    int type = WalFormat.type(block, at);
    boolean begins = WalFormat.beginsRecord(type);
    if (begins == inRecord) {
      damage(blockOffset + at); // a first part without its last, or the reverse
    }
    if (begins && damagedAt != WalReader.NONE) {
      endDamage();
    }
    intactAfterDamage = damagedAt != WalReader.NONE;
    payload.write(block, at + HEADER_BYTES, WalFormat.payloadLength(block, at));
    inRecord = !WalFormat.endsRecord(type);
    if (!inRecord && damagedAt == WalReader.NONE) {
      if (readBatch(payload.toByteArray())) {
        payload.reset();
      } else {
        damage(blockOffset + at);
      }
    }
  }

  private void damage(long offset) {
    if (damagedAt == WalReader.NONE) {
      damagedAt = offset;
    }
  }

  private void endDamage() {
    notes.add(path, "is damaged at or after offset " + damagedAt);
    scavenge();
    payload.reset();
    unverified.clear();
    damagedAt = WalReader.NONE;
  }

  /** Returns false if the batch is malformed. */
  private boolean readBatch(byte[] batch) {
    BatchHeader header = BatchHeader.parse(0, batch).orElse(null);
    if (header == null) {
      return false;
    }
    if (header.operations() > 0
        && header.sequence() > Math.max(lastSequence, lastSequenceBound) + 1) {
      lose();
    }
    if (header.operations() > 0 && lastLost == Long.MAX_VALUE) {
      lastLost = header.sequence() - 1;
    }
    ByteReader in = new ByteReader(batch, BatchHeader.OPERATIONS_OFFSET, batch.length);
    for (long i = 0; i < header.operations(); i++) {
      long tag = in.varint();
      byte[] key = tag == PUT || tag == DELETE ? in.lengthPrefixed() : null;
      byte[] stored = tag == PUT && key != null ? in.lengthPrefixed() : null;
      if (key == null || (tag == PUT && stored == null)) {
        return false;
      }
      lastSequence = header.sequence() + i;
      lastSequenceBound = lastSequence;
      sink.accept(new IndexEntry(key, lastSequence, stored));
    }
    return true;
  }

  /** Notes a loss that reaches up to the next intact batch. */
  private void lose() {
    firstLost = Math.min(firstLost, lastSequence + 1);
    lastLost = Long.MAX_VALUE;
  }

  /**
   * Numbers the operations consecutively, which keeps their order and stays below the next batch.
   */
  private void scavenge() {
    lose();
    ByteSource bytes = ByteSource.of(payload.toByteArray());
    new BatchScavenger(bytes, BatchHeader.OPERATIONS_OFFSET, payload.size(), new Format(bytes))
        .scavenge(
            Integer.MAX_VALUE,
            found ->
                sink.accept(
                    new IndexEntry(
                        key(bytes, found),
                        ++lastSequence,
                        found.isDelete() ? null : value(bytes, found))));
  }

  private final class Format implements BatchScavenger.Format {

    private final ByteSource bytes;

    Format(ByteSource bytes) {
      this.bytes = bytes;
    }

    @Override
    public boolean isDelete(byte tag) {
      return tag == DELETE;
    }

    @Override
    public int trailerBytes(byte tag) {
      return tag == PUT ? 0 : -1;
    }

    @Override
    public Verdict judge(Operation put) {
      return judge.judge(key(bytes, put), value(bytes, put));
    }

    @Override
    public boolean isCovered(Operation operation) {
      // The tag and the key's length come just before the key.
      int damaged = unverified.nextSetBit((int) Math.max(0, operation.keyOffset() - 4));
      return damaged < 0 || damaged >= operation.end();
    }
  }

  private static byte[] key(ByteSource bytes, Operation operation) {
    return bytes.read(operation.keyOffset(), operation.keyLength());
  }

  private static byte[] value(ByteSource bytes, Operation put) {
    return bytes.read(put.valueOffset(), put.valueLength());
  }

  private static boolean isZeros(byte[] bytes) {
    return Arrays.equals(bytes, new byte[bytes.length]);
  }
}
