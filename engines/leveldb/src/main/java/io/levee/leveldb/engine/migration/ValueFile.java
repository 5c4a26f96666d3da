package io.levee.leveldb.engine.migration;

import static java.nio.file.StandardOpenOption.READ;

import io.levee.leveldb.engine.directory.PositionalFile;
import io.levee.leveldb.engine.migration.Format1Values.Damaged;
import io.levee.store.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Reads one of the files in which format 1 stored large values:
 *
 * <pre>
 *   file   = record*
 *   record = checksum u32, key length u32, value length u32, key, value
 * </pre>
 *
 * <p>The checksum is the CRC-32C of the lengths and the key, which tell whose the value is; that of
 * the value stands in its {@link ValuePlace}.
 */
final class ValueFile {

  static final int HEADER_BYTES = 3 * Integer.BYTES;

  private ValueFile() {}

  /** The value at {@code place}, verified against its checksum. */
  static byte[] read(Path directory, ValuePlace place) throws IOException {
    Path path = directory.resolve(place.file() + ".values");
    try (PositionalFile file = PositionalFile.open(path, READ)) {
      return read(path, file, place);
    } catch (NoSuchFileException e) {
      throw new Damaged(path + " is missing", e);
    }
  }

  /** An error from an open file is lasting damage, while a failure to open it may pass. */
  private static byte[] read(Path path, PositionalFile file, ValuePlace place) throws Damaged {
    byte[] value = new byte[place.length()];
    boolean complete;
    try {
      complete = file.read(ByteBuffer.wrap(value), place.offset());
    } catch (IOException e) {
      throw new Damaged(
          path + " cannot be read at byte " + place.offset() + ": " + e.getMessage(), e);
    }
    if (!complete || checksum(value, 0) != place.checksum()) {
      throw new Damaged(path + " is damaged or truncated at byte " + place.offset(), null);
    }
    return value;
  }

  static int checksum(byte[] bytes, int from) {
    return Crc32c.of(bytes, from, bytes.length - from);
  }
}
