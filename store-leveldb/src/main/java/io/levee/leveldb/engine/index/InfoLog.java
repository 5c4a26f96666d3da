package io.levee.leveldb.engine.index;

import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * LevelDB's diagnostic log, which it rotates only at open. It is truncated when it grows large;
 * LevelDB keeps its write offset, so the file becomes sparse.
 */
public final class InfoLog {

  private static final String FILE = "LOG";
  private static final long MAX_BYTES = 16 << 20;

  private final Path file;
  private long emptiedAtBytes;

  InfoLog(Path directory) {
    this.file = directory.resolve(FILE);
  }

  /** Best effort: on an error the file stays large. */
  void keepSmall() {
    try {
      long bytes = Files.size(file);
      if (bytes - emptiedAtBytes > MAX_BYTES) {
        try (FileChannel channel = FileChannel.open(file, WRITE)) {
          channel.truncate(0);
        }
        emptiedAtBytes = bytes;
      }
    } catch (IOException e) {
      return; // nothing depends on it
    }
  }
}
