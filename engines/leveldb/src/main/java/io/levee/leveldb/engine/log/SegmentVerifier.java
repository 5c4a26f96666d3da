package io.levee.leveldb.engine.log;

import static java.nio.file.StandardOpenOption.READ;

import io.levee.leveldb.engine.directory.FileDamage;
import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Verifies the header and the records of a segment. The file is open only during each read, so a
 * slow verification pins no freed disk space. A segment that is freed meanwhile looks damaged.
 */
public final class SegmentVerifier {

  private static final OperationVisitor IGNORE =
      new OperationVisitor() {
        @Override
        public void put(byte[] key, byte[] value) {}

        @Override
        public void putLogged(byte[] key, ValuePointer pointer) {}

        @Override
        public void delete(byte[] key) {}
      };

  private final Path path;
  private final long storeId;
  private final long segment;
  private final LongConsumer throttle;
  private long readOffset;
  private long countedEnd;

  /** {@code throttle} is told the size of each read beforehand, and may wait or throw. */
  public SegmentVerifier(Path directory, long storeId, long segment, LongConsumer throttle) {
    this.path = SegmentFiles.path(directory, segment);
    this.storeId = storeId;
    this.segment = segment;
    this.throttle = throttle;
  }

  /** The first damage in the segment, whose records end at {@code length}. */
  public Optional<FileDamage> verify(long length) throws IOException {
    try {
      long size = Files.size(path);
      if (size < length) {
        return Optional.of(FileDamage.truncated(path, size, length));
      }
      if (header().isEmpty()) {
        return Optional.of(FileDamage.at(path, 0, "the segment header is invalid"));
      }
      RecordReader records = new RecordReader(storeId, segment, this::read, length);
      for (long offset = SegmentHeader.BYTES; offset < length; ) {
        Optional<RecordReader.Header> record = records.header(offset);
        if (record.isEmpty() || !records.visit(record.get(), IGNORE)) {
          return Optional.of(FileDamage.at(path, offset, "record checksum mismatch"));
        }
        offset = record.get().end();
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(FileDamage.unreadable(path, readOffset, e));
    }
  }

  /** Where the records of the previous segment end; 0 if this segment's header does not tell. */
  public long previousEnd() {
    try {
      return header().map(SegmentHeader::previousEnd).orElse(0L);
    } catch (IOException e) {
      return 0; // verify reports it
    }
  }

  private Optional<SegmentHeader> header() throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(SegmentHeader.BYTES);
    read(bytes, 0);
    return SegmentHeader.decode(bytes.flip())
        .filter(header -> header.storeId() == storeId && header.number() == segment);
  }

  private boolean read(ByteBuffer bytes, long offset) throws IOException {
    // A large record is read twice, the second time from the page cache.
    long end = Math.max(countedEnd, offset + bytes.remaining());
    throttle.accept(end - Math.max(countedEnd, offset));
    countedEnd = end;
    try (PositionalFile file = PositionalFile.open(path, READ)) {
      return file.read(bytes, offset);
    } finally {
      readOffset = offset + bytes.position();
    }
  }
}
