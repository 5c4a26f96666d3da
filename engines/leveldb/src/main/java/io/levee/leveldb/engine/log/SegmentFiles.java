package io.levee.leveldb.engine.log;

import static java.nio.file.StandardOpenOption.READ;

import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Read access to the segments of a store, with a bounded number of open files. Thread-safe. */
public final class SegmentFiles implements AutoCloseable {

  private static final int MAX_IDLE_FILES = 64;

  private static final class Handle {
    final PositionalFile file;
    int readers;

    Handle(PositionalFile file) {
      this.file = file;
    }
  }

  private final Path directory;
  private final long storeId;
  private final ScatteredReads scattered = new ScatteredReads();
  private final Map<Long, Handle> handles = new LinkedHashMap<>(16, 0.75f, true);

  /** Opens no file until one is read. */
  public SegmentFiles(Path directory, long storeId) {
    this.directory = directory;
    this.storeId = storeId;
  }

  /** The file of a segment. */
  public static Path path(Path directory, long segment) {
    return directory.resolve(NumberedFiles.segmentName(segment));
  }

  /** A reader for one get or one scan. */
  public ValueReader newReader() {
    return new ValueReader(this, new RecordFormat(storeId), scattered);
  }

  /**
   * Reports the operations of every intact record in the first {@code length} bytes of a segment,
   * and skips damaged records.
   */
  public void visitIntactRecords(long segment, long length, OperationVisitor visitor)
      throws IOException {
    long limit = Math.min(length, Files.size(path(directory, segment)));
    ByteBuffer first = ByteBuffer.allocate(SegmentHeader.BYTES);
    read(segment, first, 0);
    long number = SegmentHeader.decode(first.flip()).map(SegmentHeader::firstRecord).orElse(1L);
    RecordReader records =
        new RecordReader(storeId, segment, (bytes, at) -> read(segment, bytes, at), limit);
    for (long offset = SegmentHeader.BYTES; offset < limit; ) {
      Optional<RecordReader.Header> header = records.header(offset);
      if (header.isEmpty()) {
        header = records.findHeader(offset, number);
      }
      if (header.isEmpty()) {
        return;
      }
      records.visit(header.get(), visitor);
      offset = header.get().end();
      number = header.get().number();
    }
  }

  /** Fills {@code bytes}. Returns false if the file ends first. */
  boolean read(long segment, ByteBuffer bytes, long offset) throws IOException {
    Handle handle = acquire(segment);
    try {
      return handle.file.read(bytes, offset);
    } catch (IOException e) {
      throw damaged(segment, "cannot be read at byte " + offset + ": " + e.getMessage(), e);
    } finally {
      release(handle);
    }
  }

  DamagedSegmentException damaged(long segment, String what, Throwable cause) {
    return new DamagedSegmentException(path(directory, segment) + " " + what, cause);
  }

  private synchronized Handle acquire(long segment) throws IOException {
    Handle handle = handles.get(segment);
    if (handle == null) {
      closeIdleBeyond(MAX_IDLE_FILES - 1);
      try {
        handle = new Handle(PositionalFile.open(path(directory, segment), READ));
      } catch (NoSuchFileException e) {
        throw damaged(segment, "is missing", e);
      }
      handles.put(segment, handle);
    }
    handle.readers++;
    return handle;
  }

  private synchronized void release(Handle handle) {
    handle.readers--;
  }

  private void closeIdleBeyond(int kept) throws IOException {
    for (Iterator<Handle> oldest = handles.values().iterator();
        handles.size() > kept && oldest.hasNext(); ) {
      Handle handle = oldest.next();
      if (handle.readers == 0) {
        oldest.remove();
        handle.file.close();
      }
    }
  }

  /** Closes the file of a segment that no reader needs any more. */
  public synchronized void forget(long segment) throws IOException {
    scattered.forget(segment);
    Handle handle = handles.remove(segment);
    if (handle != null) {
      handle.file.close();
    }
  }

  @Override
  public synchronized void close() throws IOException {
    closeIdleBeyond(0);
  }
}
