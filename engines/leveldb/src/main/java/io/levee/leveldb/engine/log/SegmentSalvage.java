package io.levee.leveldb.engine.log;

import static io.levee.leveldb.engine.log.RecordFormat.CHECKSUM_BYTES;
import static io.levee.leveldb.engine.log.RecordFormat.HEADER_BYTES;
import static io.levee.leveldb.engine.log.RecordFormat.OVERHEAD_BYTES;

import io.levee.leveldb.engine.log.RecordReader.Header;
import io.levee.leveldb.engine.resync.BatchScavenger;
import io.levee.leveldb.engine.resync.BatchScavenger.Operation;
import io.levee.leveldb.engine.resync.DamageNotes;
import io.levee.leveldb.engine.resync.TolerantFile;
import io.levee.leveldb.engine.resync.Verdict;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import java.util.zip.CRC32C;

/** Reads every readable operation of one segment, and resynchronizes after damage. */
final class SegmentSalvage implements BatchScavenger.Format, AutoCloseable {

  /**
   * What is known about the end of a segment.
   *
   * @param written where its records end. After that, a reused file has old operations
   * @param exact whether records after {@code written} were discarded
   * @param synced the synced offset, before which a power cut cannot have left old pages
   * @param marked whether an end mark was written after its last record
   */
  record End(OptionalLong written, boolean exact, long synced, boolean marked) {}

  private static final int PIECE_BYTES = 64 << 10;

  private final Path path;
  private final long segment;
  private final End end;
  private final boolean isRemains;
  private final BiPredicate<byte[], byte[]> isSealed;
  private final DamageNotes notes;
  private final CommitLogSalvage.Visitor visitor;
  private final TolerantFile file;
  private final RecordFormat format;
  private final long limit;
  private final RecordReader records;
  private boolean reachedEndMark;

  SegmentSalvage(CommitLogSalvage log, long segment, End end, CommitLogSalvage.Visitor visitor)
      throws IOException {
    this.path = log.file(segment).orElseThrow();
    long storeId = log.storeId();
    this.segment = segment;
    this.end = end;
    this.isSealed = log.isSealed();
    // The remains of a freed segment are incomplete, which is no damage.
    this.isRemains = !log.segments().containsKey(segment);
    this.notes = isRemains ? new DamageNotes() : log.notes();
    this.visitor = visitor;
    this.file = new TolerantFile(path);
    this.format = new RecordFormat(storeId);
    this.limit = Math.min(file.size(), end.exact() ? end.written().orElseThrow() : Long.MAX_VALUE);
    this.records =
        new RecordReader(
            storeId,
            segment,
            (bytes, offset) -> {
              file.read(bytes, offset);
              return true;
            },
            limit);
  }

  /** Reads from the record at {@code start}. Returns false if it ends in a possibly torn record. */
  boolean read(long start) throws IOException {
    long written = Math.min(limit, end.written().orElse(0));
    if (file.size() < end.written().orElse(0)) {
      notes.add(path, "has " + file.size() + " bytes instead of " + end.written().getAsLong());
    }
    long offset = start;
    while (offset < limit) {
      Optional<Header> header = records.header(offset);
      if (header.isPresent() && visit(header.get())) {
        offset = header.get().end();
        continue;
      }
      Optional<Header> next = findHeader(header.map(Header::end).orElse(offset + 1));
      if (next.isEmpty() && (offset >= written || endsInMark(offset))) {
        break;
      }
      long damagedEnd = header.map(Header::end).orElse(next.map(Header::offset).orElse(written));
      if (header.isPresent()) {
        if (scavenge(offset, damagedEnd) && damagedEnd <= limit) {
          visitor.intactRecord(new LogPosition(segment, offset, header.get().number()));
        }
      } else if (!visitWithoutHeader(offset, damagedEnd)) {
        if (isRemains) {
          scavengeRemains(offset, damagedEnd);
        } else {
          scavenge(offset, damagedEnd);
        }
      }
      offset = damagedEnd;
    }
    reachedEndMark = records.isEndMark(offset);
    if (records.header(offset).isEmpty() && (!end.marked() || reachedEndMark)) {
      return true;
    }
    if (offset > limit) {
      notes.add(path, "is cut off within a commit, so later commits may be missing too");
      return false;
    }
    // It may be a torn write, so applying a part of it could delete a confirmed message.
    notes.add(
        path,
        "ends in an incomplete commit at offset %d, which was left out; a crash may have interrupted it before it was confirmed"
            .formatted(offset));
    return false;
  }

  boolean reachedEndMark() {
    return reachedEndMark;
  }

  private boolean endsInMark(long offset) throws IOException {
    return limit - offset == RecordFormat.END_MARK_BYTES && records.isEndMark(offset);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private boolean visit(Header header) throws IOException {
    visitor.beginOperations(segment, header.offset());
    if (!records.visit(header, visitor)
        && !(isDamagedOnlyInValues(header) && records.visitUnverified(header, visitor))) {
      return false;
    }
    visitor.intactRecord(new LogPosition(segment, header.offset(), header.number()));
    return true;
  }

  /** If only a header is damaged, the checksum of the operations still matches. */
  private boolean visitWithoutHeader(long offset, long recordEnd) throws IOException {
    long length = recordEnd - offset - OVERHEAD_BYTES;
    if (length < 0 || length > Integer.MAX_VALUE) {
      return false;
    }
    visitor.beginOperations(segment, offset);
    if (!records.visit(new Header(offset, 0, (int) length, 0), visitor)) {
      return false;
    }
    notes.add(path, "has a damaged record header at offset " + offset + "; the record is intact");
    visitor.intactRecordWithoutNumber();
    return true;
  }

  /**
   * Whether the record is intact apart from logged values, which stay unreadable. A CRC is linear:
   * damage in a value changes the record's checksum exactly as it changes the value's. If that
   * explains the whole mismatch, the keys and the other operations are verified.
   */
  private boolean isDamagedOnlyInValues(Header header) throws IOException {
    // After the known end, such a record is a torn write.
    if (header.end() > Math.min(limit, end.written().orElse(limit))) {
      return false;
    }
    DamagedValues values = new DamagedValues(header);
    if (!records.visitUnverified(header, values) || !values.explainChecksum()) {
      return false;
    }
    notes.add(path, "has a damaged value at offset " + values.firstOffset);
    return true;
  }

  /** Computes a record's checksum, with the effect of each damaged value cancelled. */
  private final class DamagedValues implements OperationVisitor {
    private final CRC32C crc = new CRC32C();
    private final long checksumOffset;
    private long done;
    private long firstOffset;

    DamagedValues(Header header) {
      format.beginOperations(crc, segment, header.offset());
      done = header.offset() + HEADER_BYTES;
      checksumOffset = header.end() - CHECKSUM_BYTES;
    }

    @Override
    public void put(byte[] key, byte[] value) {}

    @Override
    public void delete(byte[] key) {}

    @Override
    public void putLogged(byte[] key, ValuePointer pointer) {
      byte[] value = file.read(pointer.offset(), pointer.length());
      long trailer = pointer.offset() + value.length;
      int stored = readInt(trailer);
      int computed = format.valueChecksum(segment, pointer.offset(), key, ByteBuffer.wrap(value));
      if (stored != computed) {
        firstOffset = firstOffset == 0 ? pointer.offset() : firstOffset;
        // If the value is sealed, the damage is in its trailer.
        int cancelling =
            isSealed.test(key, value) ? computed : stored ^ Integer.reverseBytes(stored ^ computed);
        updateTo(trailer);
        crc.update(ByteBuffer.allocate(CHECKSUM_BYTES).putInt(0, cancelling));
        done += CHECKSUM_BYTES;
      }
    }

    boolean explainChecksum() {
      updateTo(checksumOffset);
      return (int) crc.getValue() == readInt(checksumOffset);
    }

    private void updateTo(long offset) {
      for (; done < offset; done = Math.min(offset, done + PIECE_BYTES)) {
        crc.update(file.read(done, (int) Math.min(PIECE_BYTES, offset - done)));
      }
    }
  }

  private int readInt(long offset) {
    return ByteBuffer.wrap(file.read(offset, Integer.BYTES)).getInt();
  }

  /**
   * Reports the readable operations of a damaged record. If an unsynced record has a second break,
   * nothing after the first is reported: the bytes in between may be a stale page, whose values
   * still have valid checksums.
   */
  private boolean scavenge(long start, long recordEnd) {
    notes.add(path, "is damaged between offsets " + start + " and " + recordEnd);
    visitor.beginOperations(segment, start);
    long to = Math.min(recordEnd - CHECKSUM_BYTES, limit);
    return new BatchScavenger(file, start + HEADER_BYTES, to, this)
        .scavenge(recordEnd <= end.synced() ? Integer.MAX_VALUE : 1, this::report);
  }

  /** A partly overwritten record begins and ends anywhere, so only its verified puts count. */
  private void scavengeRemains(long start, long to) {
    visitor.beginOperations(segment, start);
    BatchScavenger operations = new BatchScavenger(file, start, to, this);
    for (long at = start; at < to; ) {
      Optional<Operation> put = operations.verifiedPut(at);
      put.ifPresent(this::report);
      at = put.map(Operation::end).orElse(at + 1);
    }
  }

  private void report(Operation operation) {
    byte[] key = file.read(operation.keyOffset(), operation.keyLength());
    if (operation.isDelete()) {
      visitor.delete(key);
    } else if (operation.tag() == RecordFormat.PUT) {
      visitor.put(key, file.read(operation.valueOffset(), operation.valueLength()));
    } else {
      visitor.putLogged(key, pointer(operation));
    }
  }

  @Override
  public boolean isDelete(byte tag) {
    return tag == RecordFormat.DELETE;
  }

  @Override
  public int trailerBytes(byte tag) {
    return RecordFormat.trailerBytes(tag);
  }

  @Override
  public Verdict judge(Operation put) {
    byte[] key = file.read(put.keyOffset(), put.keyLength());
    byte[] value = file.read(put.valueOffset(), put.valueLength());
    if (put.tag() == RecordFormat.PUT) {
      return isSealed.test(key, value) ? Verdict.VERIFIED : Verdict.BAD;
    }
    int stored = readInt(put.end() - CHECKSUM_BYTES);
    int computed = format.valueChecksum(segment, put.valueOffset(), key, ByteBuffer.wrap(value));
    // An old page of a reused file has sealed values too, but only in an unsynced part.
    boolean intact = stored == computed || (put.end() <= end.synced() && isSealed.test(key, value));
    return intact ? Verdict.VERIFIED : Verdict.BAD;
  }

  private ValuePointer pointer(Operation put) {
    return new ValuePointer(segment, put.valueOffset(), put.valueLength());
  }

  /** Record numbers are positive and far below 2^48, which rules out most offsets cheaply. */
  private Optional<Header> findHeader(long from) throws IOException {
    long number = 0;
    for (long at = from; at < limit; at++) {
      number = number << 8 | (file.get(at) & 0xFF);
      long offset = at + 1 - Long.BYTES;
      if (offset >= from && number > 0 && number >>> 48 == 0) {
        Optional<Header> header = records.header(offset);
        if (header.isPresent()) {
          return header;
        }
      }
    }
    return Optional.empty();
  }
}
