package io.levee.leveldb.engine.log;

import static io.levee.leveldb.engine.log.RecordFormat.CHECKSUM_BYTES;
import static io.levee.leveldb.engine.log.RecordFormat.HEADER_BYTES;
import static io.levee.leveldb.engine.log.RecordFormat.OVERHEAD_BYTES;

import io.levee.leveldb.engine.log.RecordReader.Header;
import io.levee.leveldb.engine.resync.BatchScavenger;
import io.levee.leveldb.engine.resync.BatchScavenger.Operation;
import io.levee.leveldb.engine.resync.ByteCorrection;
import io.levee.leveldb.engine.resync.DamageNotes;
import io.levee.leveldb.engine.resync.TolerantFile;
import io.levee.leveldb.engine.resync.Verdict;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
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
   * @param synced up to where a power cut cannot have left old pages in it
   */
  record End(OptionalLong written, boolean exact, long synced) {}

  private final Path path;
  private final long storeId;
  private final long segment;
  private final End end;
  private final BiPredicate<byte[], byte[]> isSealed;
  private final DamageNotes notes;
  private final CommitLogSalvage.Visitor visitor;
  private final TolerantFile file;
  private final RecordFormat format;
  private final long limit;
  private RecordReader records;

  SegmentSalvage(CommitLogSalvage log, long segment, End end, CommitLogSalvage.Visitor visitor)
      throws IOException {
    this.path = log.segments().get(segment);
    this.storeId = log.storeId();
    this.segment = segment;
    this.end = end;
    this.isSealed = log.isSealed();
    this.notes = log.notes();
    this.visitor = visitor;
    this.file = new TolerantFile(path);
    this.format = new RecordFormat(storeId);
    this.limit = Math.min(file.size(), end.exact() ? end.written().orElseThrow() : Long.MAX_VALUE);
    this.records = newReader();
  }

  /** Reads from the record at {@code start}. Returns false if it ends in a possibly torn record. */
  boolean read(long start) throws IOException {
    long written = Math.min(limit, end.written().orElse(0));
    if (file.size() < end.written().orElse(0)) {
      notes.add(path, "has " + file.size() + " bytes instead of " + end.written().getAsLong());
    }
    for (long offset = start; offset < limit; ) {
      Optional<Header> header = records.header(offset);
      if (header.isPresent() && visit(header.get())) {
        offset = header.get().end();
        continue;
      }
      Optional<Header> next = findHeader(header.map(Header::end).orElse(offset + 1));
      if (next.isEmpty() && offset >= written) {
        return header.isEmpty();
      }
      long damagedEnd = header.map(Header::end).orElse(next.map(Header::offset).orElse(written));
      if (header.isPresent() || !visitWithoutHeader(offset, damagedEnd)) {
        scavenge(offset, damagedEnd);
      }
      offset = damagedEnd;
    }
    return true;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private boolean visit(Header header) throws IOException {
    visitor.beginOperations(segment, header.offset());
    if (!records.visit(header, visitor) && !(correct(header) && records.visit(header, visitor))) {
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

  private boolean correct(Header header) {
    int length = header.operationBytes();
    if (length > ByteCorrection.MAX_BYTES || header.end() > limit) {
      return false;
    }
    long start = header.offset() + HEADER_BYTES;
    byte[] bytes = file.read(start, length + CHECKSUM_BYTES);
    CRC32C crc = new CRC32C();
    format.beginOperations(crc, segment, header.offset());
    crc.update(bytes, 0, length);
    int computed = (int) crc.getValue();
    int stored = ByteBuffer.wrap(bytes).getInt(length);
    OptionalInt wrong;
    if (ByteCorrection.differInOneByte(computed, stored)) {
      ByteBuffer.wrap(bytes).putInt(length, computed);
      wrong = OptionalInt.of(length + Integer.numberOfLeadingZeros(computed ^ stored) / 8);
    } else {
      wrong = ByteCorrection.apply(bytes, 0, length, computed ^ stored);
    }
    if (wrong.isEmpty()) {
      return false;
    }
    notes.corrected(path, start + wrong.getAsInt());
    file.correct(start + wrong.getAsInt(), bytes[wrong.getAsInt()]);
    records = newReader();
    return true;
  }

  /** In an unsynced part, a second break may be the end of an old page, whose values are sealed. */
  private void scavenge(long start, long recordEnd) {
    notes.add(path, "is damaged between offsets " + start + " and " + recordEnd);
    visitor.beginOperations(segment, start);
    long to = Math.min(recordEnd - CHECKSUM_BYTES, limit);
    new BatchScavenger(file, start + HEADER_BYTES, to, this)
        .scavenge(recordEnd <= end.synced() ? Integer.MAX_VALUE : 1, this::report);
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
    return tag == RecordFormat.PUT ? 0 : tag == RecordFormat.PUT_LOGGED ? CHECKSUM_BYTES : -1;
  }

  @Override
  public Verdict judge(Operation put) {
    byte[] key = file.read(put.keyOffset(), put.keyLength());
    byte[] value = file.read(put.valueOffset(), put.valueLength());
    if (put.tag() == RecordFormat.PUT) {
      return isSealed.test(key, value) ? Verdict.VERIFIED : Verdict.BAD;
    }
    int stored = ByteBuffer.wrap(file.read(put.end() - CHECKSUM_BYTES, CHECKSUM_BYTES)).getInt();
    int computed = format.valueChecksum(segment, put.valueOffset(), key, ByteBuffer.wrap(value));
    return stored == computed ? Verdict.VERIFIED : Verdict.BAD;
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

  private RecordReader newReader() {
    RecordReader.Source source =
        (bytes, offset) -> {
          file.read(bytes, offset);
          return true;
        };
    return new RecordReader(storeId, segment, source, limit);
  }
}
