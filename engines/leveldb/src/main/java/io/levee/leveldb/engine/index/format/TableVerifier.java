package io.levee.leveldb.engine.index.format;

import static java.nio.file.StandardOpenOption.READ;

import io.levee.engine.EngineException;
import io.levee.leveldb.engine.directory.FileDamage;
import io.levee.leveldb.engine.directory.PositionalFile;
import io.levee.leveldb.engine.index.format.TableFile.Handle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Verifies the footer and every block of a table. The file is closed while the verification waits,
 * so it pins no freed disk space. A table that is compacted away meanwhile looks missing.
 */
public final class TableVerifier {

  private static final int SLICE_BYTES = 128 << 10;

  private final Path path;
  private final long bytes;
  private final LongConsumer throttle;
  private long offset;
  private String part = "footer";

  /**
   * Prepares to verify a table of {@code bytes}.
   *
   * @param throttle is told how much was read, and may wait or throw
   */
  public TableVerifier(Path path, long bytes, LongConsumer throttle) {
    this.path = path;
    this.bytes = bytes;
    this.throttle = throttle;
  }

  /** The first damage that is found. The blocks after the data are verified first. */
  public Optional<FileDamage> verify() throws IOException {
    try {
      long size = Files.size(path);
      if (size < bytes) {
        return Optional.of(FileDamage.truncated(path, size, bytes));
      }
      verifyData(verifyEnd().entries());
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(FileDamage.unreadable(path, offset, e));
    } catch (EngineException e) {
      return Optional.of(
          e.getCause() instanceof IOException cause
              ? FileDamage.unreadable(path, offset, cause)
              : FileDamage.at(path, offset, "the table's " + part + " is corrupt"));
    }
  }

  /** Returns the index block. */
  private Block verifyEnd() throws IOException {
    byte[] tail = new byte[TableFooter.MAX_BYTES];
    offset = Math.max(0, bytes - tail.length);
    try (PositionalFile file = PositionalFile.open(path, READ)) {
      file.read(ByteBuffer.wrap(tail), offset);
    }
    TableFooter footer = TableFooter.parse(path, bytes, tail);
    throttle.accept(bytes - footer.blocks().get(0).offset());
    try (TableFile file = new TableFile(path, bytes)) {
      part = "metadata block";
      for (Handle block : footer.blocks()) {
        if (!block.equals(footer.index())) {
          read(file, block);
        }
      }
      part = "index block";
      return read(file, footer.index());
    }
  }

  private void verifyData(Block.Entries index) throws IOException {
    part = "data block";
    for (boolean more = index.next(); more; ) {
      long slice = 0;
      try (TableFile file = new TableFile(path, bytes)) {
        for (; more && slice < SLICE_BYTES; more = index.next()) {
          Handle block = index.handle();
          read(file, block);
          slice += block.end() - block.offset();
        }
      }
      throttle.accept(slice);
    }
  }

  private Block read(TableFile file, Handle block) throws IOException {
    offset = block.offset();
    return file.block(block);
  }
}
