package io.levee.leveldb.engine.log;

import io.levee.leveldb.engine.directory.StoreDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Tells a store from its copies without opening it. A file copy has the id of its original, and a
 * restore or a repair has a new one.
 *
 * @param logId the random id of the commit log
 * @param commits the number of records in that log
 * @param segment the newest segment. Each opening begins a new one, even if it commits nothing.
 */
public record LogVersion(long logId, long commits, long segment) {

  /** Reads {@code levee.tail}, also of a running store. Empty if it is missing or unreadable. */
  public static Optional<LogVersion> of(Path store) {
    try {
      for (Path file : StoreDirectory.entries(store)) {
        if (file.endsWith(StoreDirectory.TAIL)) {
          try (InputStream in = Files.newInputStream(file)) {
            return LogTail.decode(ByteBuffer.wrap(in.readNBytes(LogTail.MARKED_BYTES)))
                .map(LogVersion::of);
          }
        }
      }
    } catch (IOException e) { // an opening reports it, if the store is needed
      LoggerFactory.getLogger(LogVersion.class).debug("Cannot read the log's end in {}", store, e);
    }
    return Optional.empty();
  }

  private static LogVersion of(LogTail tail) {
    LogPosition end = tail.written();
    return new LogVersion(tail.storeId(), end.nextRecord() - 1, end.segment());
  }

  /** Whether this is an earlier state of the same log. */
  public boolean precedes(LogVersion other) {
    return logId == other.logId
        && (commits < other.commits || (commits == other.commits && segment < other.segment));
  }
}
