package io.levee.leveldb.engine.log;

import static io.levee.leveldb.engine.log.RecordFormat.CHECKSUM_BYTES;
import static io.levee.leveldb.engine.log.RecordFormat.HEADER_BYTES;
import static io.levee.leveldb.engine.log.RecordFormat.OVERHEAD_BYTES;

import io.levee.leveldb.engine.resync.BatchScavenger;
import io.levee.leveldb.engine.resync.BatchScavenger.Operation;
import io.levee.leveldb.engine.resync.TolerantFile;
import io.levee.leveldb.engine.resync.Verdict;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.LongPredicate;

/**
 * Finds what is left of freed segments in a reused file, after the records that overwrote their
 * starts. Their headers are gone, so each segment number is found by trying it as the checksum's
 * salt.
 */
final class SegmentRemains implements BatchScavenger.Format {
  /**
   * The bytes of {@code file} from {@code start} to {@code end} belong to {@code segment}. Those up
   * to {@code limit} may, or they are from an older segment that left no salted checksum.
   */
  record Part(long segment, Path file, long start, long end, long limit) {}

  /** A record header or a logged value of {@code segment}, and where the search continues. */
  private record Match(long segment, long end) {}

  /** How many segments may have been written between two uses of a file. */
  private static final int MAX_AGE = 1024;

  private final TolerantFile file;
  private final SegmentHeader header;
  private final BiPredicate<byte[], byte[]> isSealed;
  private final RecordFormat format;
  private final BatchScavenger operations;

  private SegmentRemains(
      TolerantFile file, SegmentHeader header, BiPredicate<byte[], byte[]> isSealed) {
    this.file = file;
    this.header = header;
    this.isSealed = isSealed;
    this.format = new RecordFormat(header.storeId());
    this.operations = new BatchScavenger(file, 0, file.size(), this);
  }

  /**
   * Searches the file with {@code header} from {@code from}, where one of its records ends.
   *
   * @param smallValues receives the sealed keys and values of partly overwritten records. They have
   *     no salted checksum, so their age is unknown
   */
  static List<Part> in(
      Path path,
      SegmentHeader header,
      long from,
      BiPredicate<byte[], byte[]> isSealed,
      BiConsumer<byte[], byte[]> smallValues)
      throws IOException {
    List<Part> parts = new ArrayList<>();
    try (TolerantFile file = new TolerantFile(path)) {
      SegmentRemains search = new SegmentRemains(file, header, isSealed);
      long segment = header.number();
      long start = from;
      long matchedEnd = from;
      for (long at = from; at < file.size(); at = Math.max(at + 1, matchedEnd)) {
        Optional<Match> match = search.match(at, segment);
        if (match.isPresent()) {
          if (match.get().segment() < segment) {
            parts.add(new Part(segment, path, start, matchedEnd, matchedEnd));
            segment = match.get().segment();
            start = matchedEnd;
          }
          matchedEnd = Math.min(match.get().end(), file.size());
        } else if (file.get(at) == RecordFormat.PUT) {
          search
              .operations
              .verifiedPut(at)
              .ifPresent(put -> smallValues.accept(search.key(put), search.value(put)));
        }
      }
      parts.add(new Part(segment, path, start, matchedEnd, file.size()));
    }
    return parts.subList(1, parts.size()); // the first is the file's own segment
  }

  private Optional<Match> match(long at, long newest) {
    if (file.get(at) == RecordFormat.PUT_LOGGED) {
      return operations
          .verifiedPut(at)
          .flatMap(put -> find(newest, put.end(), segment -> isSalted(put, segment)));
    }
    if (file.get(at) != 0 || file.get(at + 1) != 0) {
      return Optional.empty(); // record numbers are far below 2^48
    }
    ByteBuffer in = ByteBuffer.wrap(file.read(at, HEADER_BYTES));
    long number = in.getLong();
    int length = in.getInt();
    int unsynced = in.getInt();
    int stored = in.getInt();
    long end = at + OVERHEAD_BYTES + length;
    if (number == 0 || length < 0 || unsynced < 0 || unsynced > at) {
      return Optional.empty();
    }
    LongPredicate salted =
        segment -> format.headerChecksum(segment, at, number, length, unsynced) == stored;
    if (number >= header.firstRecord()) {
      return Optional.of(new Match(header.number(), end)).filter(own -> salted.test(own.segment()));
    }
    return end > file.size() ? Optional.empty() : find(newest, end, salted);
  }

  private static Optional<Match> find(long newest, long end, LongPredicate salted) {
    for (long segment = newest; segment > Math.max(0, newest - MAX_AGE); segment--) {
      if (salted.test(segment)) {
        return Optional.of(new Match(segment, end));
      }
    }
    return Optional.empty();
  }

  private boolean isSalted(Operation put, long segment) {
    int stored = ByteBuffer.wrap(file.read(put.end() - CHECKSUM_BYTES, CHECKSUM_BYTES)).getInt();
    return format.valueChecksum(segment, put.valueOffset(), key(put), ByteBuffer.wrap(value(put)))
        == stored;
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
    return isSealed.test(key(put), value(put)) ? Verdict.VERIFIED : Verdict.BAD;
  }

  private byte[] key(Operation put) {
    return file.read(put.keyOffset(), put.keyLength());
  }

  private byte[] value(Operation put) {
    return file.read(put.valueOffset(), put.valueLength());
  }
}
