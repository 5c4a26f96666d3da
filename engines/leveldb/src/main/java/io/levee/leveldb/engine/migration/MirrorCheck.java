package io.levee.leveldb.engine.migration;

import io.levee.leveldb.engine.index.format.BatchHeader;
import io.levee.leveldb.engine.index.format.WalReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tells a mirror that has lost synced writes from one that a crash left behind its log.
 *
 * <p>Format 1 wrote a batch in one of two ways. A <i>direct</i> write went to the log and then to
 * the mirror. A <i>deferred</i> write went to the mirror, and reached the log later, merged with
 * its neighbours into one batch that follows an empty batch. Only the mirror was synced. A write
 * made while the mirror had unsynced bytes starts with a <i>mark</i> that holds the synced length.
 *
 * <p>So a crash can leave the log ahead by the write in progress and, after a power cut, by marked
 * writes. Any other lead means that the mirror is damaged.
 */
final class MirrorCheck {

  private static final int MAX_DEFERRED_WRITE_BYTES = 64 << 10;

  /** A mark deletes the key 00 00, offset u64. Merged batches are padded with marks of 0. */
  private static final int MARK_KEY_BYTES = 2 + Long.BYTES;

  private static final int MARK_BYTES = 2 + MARK_KEY_BYTES;

  private final BatchList mirror;
  private final BatchList log;
  private final boolean firstLogOfSession;
  private final long mirrorEnd;
  private final Set<Long> marks = new HashSet<>();
  private int firstExtraBytes;

  private MirrorCheck(BatchList mirror, BatchList log, boolean firstLogOfSession) {
    this.mirror = mirror;
    this.log = log;
    this.firstLogOfSession = firstLogOfSession;
    this.mirrorEnd = mirror.end().validBytes();
  }

  /** Whether a batch after the mirror's first gap was written once that gap had been synced. */
  static boolean hasSyncedGap(BatchList mirror) {
    return mirror.afterGap().stream().anyMatch(batch -> batch.syncedEnd() > mirror.end().gap());
  }

  /** Whether {@code log} is further ahead of {@code mirror} than a crash explains. */
  static boolean lacksSyncedWrites(BatchList mirror, BatchList log, boolean firstLogOfSession)
      throws IOException {
    return new MirrorCheck(mirror, log, firstLogOfSession).lacksSyncedWrites();
  }

  private boolean lacksSyncedWrites() throws IOException {
    long mirrored = mirror.lastSequence();
    List<BatchHeader> batches = log.all();
    List<BatchHeader> extra =
        batches.stream().filter(b -> b.operations() > 0 && b.lastSequence() > mirrored).toList();
    if (extra.isEmpty()) {
      return false;
    }
    if (extra.stream().skip(1).anyMatch(batch -> batch.mark().isEmpty())) {
      return true; // written when everything before it was synced
    }
    BatchHeader first = extra.get(0);
    readMarks(first);
    // The mark of a log's first write refers to the previous mirror.
    batches.stream()
        .filter(batch -> batch.operations() > 0)
        .findFirst()
        .ifPresent(batch -> batch.mark().ifPresent(mark -> marks.remove(mark)));
    if (marks.stream().anyMatch(mark -> mark > mirrorEnd)) {
      return true;
    }
    if (extra.size() > 1 || marks.contains(mirrorEnd) || marks.contains(lastSyncedEnd())) {
      return false; // unsynced writes, lost in a power cut
    }
    return !isSingleUnsyncedWrite(batches, first);
  }

  private long lastSyncedEnd() {
    List<BatchHeader> valid = mirror.valid();
    return valid.size() < 2 ? 0 : valid.getLast().syncedEnd();
  }

  /** The files cannot prove this case, so a mirror that is empty or torn counts as damaged. */
  private boolean isSingleUnsyncedWrite(List<BatchHeader> batches, BatchHeader batch) {
    int index = batches.indexOf(batch);
    // A session starts with an empty batch whichever way its first write goes.
    boolean merged =
        index > (firstLogOfSession ? 1 : 0) && batches.get(index - 1).operations() == 0;
    if (!merged && index == batches.size() - 1) {
      return true; // a direct write in progress
    }
    boolean endsCleanly = mirrorEnd > 0 && mirror.end().droppedBytes() == 0;
    return endsCleanly && (!merged || unmirroredBytes(batch) <= MAX_DEFERRED_WRITE_BYTES);
  }

  /** A lower bound for the part of a merged batch that the mirror lacks. */
  private long unmirroredBytes(BatchHeader merged) {
    long start =
        mirror.valid().stream()
            .filter(batch -> batch.sequence() >= merged.sequence())
            .mapToLong(BatchHeader::offset)
            .findFirst()
            .orElse(mirrorEnd);
    return firstExtraBytes - (mirrorEnd - start) - merged.operations() * MARK_BYTES;
  }

  /** Collects the marks from {@code first} on, including those inside merged batches. */
  private void readMarks(BatchHeader first) throws IOException {
    Set<Long> offsets = new HashSet<>();
    log.all().stream()
        .map(BatchHeader::offset)
        .filter(offset -> offset >= first.offset())
        .forEach(offsets::add);
    WalReader.read(
        log.file(),
        Integer.MAX_VALUE,
        (offset, record, gap) -> {
          if (offset == first.offset()) {
            firstExtraBytes = record.length;
          }
          if (offsets.contains(offset)) {
            addMarks(ByteBuffer.wrap(record).position(BatchHeader.OPERATIONS_OFFSET));
          }
        });
  }

  private void addMarks(ByteBuffer operations) {
    boolean zeroMark = false;
    while (operations.hasRemaining()) {
      boolean put = operations.get() != 0;
      ByteBuffer key = slice(operations);
      if (put) {
        slice(operations);
      }
      boolean isMark = !put && key.remaining() == MARK_KEY_BYTES && key.getShort(0) == 0;
      if (isMark && key.getLong(2) == 0) {
        zeroMark = true; // padding, unless a real operation follows
        continue;
      }
      if (isMark) {
        marks.add(key.getLong(2));
      }
      if (zeroMark) {
        marks.add(0L);
      }
    }
  }

  /** Reads a varint length and that many bytes, stopping at the end of the record. */
  private static ByteBuffer slice(ByteBuffer in) {
    long length = 0;
    boolean more = true;
    for (int shift = 0; more && shift < Integer.SIZE && in.hasRemaining(); shift += 7) {
      byte part = in.get();
      length |= (part & 0x7FL) << shift;
      more = part < 0;
    }
    ByteBuffer slice = in.slice(in.position(), (int) Math.min(length, in.remaining()));
    in.position(in.position() + slice.remaining());
    return slice;
  }
}
