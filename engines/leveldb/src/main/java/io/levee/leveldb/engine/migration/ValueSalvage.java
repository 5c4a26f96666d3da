package io.levee.leveldb.engine.migration;

import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.resync.TolerantFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Reads format 1 value files without the index, by the keys in their record headers. */
public final class ValueSalvage {

  private ValueSalvage() {}

  /** Reports the keys that are {@code wanted} with their values, which are not verified. */
  public static void read(
      Path directory, Predicate<byte[]> wanted, BiConsumer<byte[], byte[]> visitor)
      throws IOException {
    for (Path path : NumberedFiles.in(directory, NumberedFiles.VALUES).values()) {
      try (TolerantFile file = new TolerantFile(path)) {
        for (ValueRecords.Entry entry : ValueRecords.read(path).entries()) {
          long lengthOffset = entry.offset() - entry.key().length - Integer.BYTES;
          int length = ByteBuffer.wrap(file.read(lengthOffset, Integer.BYTES)).getInt();
          if (wanted.test(entry.key()) && entry.offset() + length <= file.size()) {
            visitor.accept(entry.key(), file.read(entry.offset(), length));
          }
        }
      }
    }
  }

  /** The value file that the place {@code stored} points into. */
  public static Path file(Path directory, byte[] stored) {
    return directory.resolve(ValuePlace.of(stored).orElseThrow().file() + ".values");
  }
}
