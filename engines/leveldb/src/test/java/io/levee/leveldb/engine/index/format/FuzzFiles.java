package io.levee.leveldb.engine.index.format;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Input files for the readers that accept only a path. For one thread at a time. */
final class FuzzFiles {

  private static final Path DIRECTORY = createDirectory();

  private FuzzFiles() {}

  /** Replaces the file {@code name} in a directory that is deleted when the JVM exits. */
  static Path write(String name, byte[] bytes) throws IOException {
    Path file = DIRECTORY.resolve(name);
    // Truncating instead would make ext4 write every input to disk.
    if (!Files.deleteIfExists(file)) {
      file.toFile().deleteOnExit();
    }
    return Files.write(file, bytes);
  }

  /** A LevelDB log of these records, with valid checksums. */
  static byte[] log(byte[]... records) {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    WalWriter writer =
        new WalWriter((bytes, offset) -> {
          byte[] copy = new byte[bytes.remaining()];
          bytes.get(copy);
          log.writeBytes(copy);
        });
    try {
      for (byte[] record : records) {
        writer.append(record);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return log.toByteArray();
  }

  private static Path createDirectory() {
    try {
      Path directory = Files.createTempDirectory("levee-fuzz");
      directory.toFile().deleteOnExit();
      return directory;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
