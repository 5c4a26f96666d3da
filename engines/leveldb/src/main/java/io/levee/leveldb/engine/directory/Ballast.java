package io.levee.leveldb.engine.directory;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;

/**
 * A file that reserves disk space, and is deleted when the disk is full. LevelDB needs space to
 * open, because it turns its WAL into tables. Without that space, every start would crash.
 *
 * <p>The file holds random bytes, so that no file system can compress it or make it sparse.
 */
public final class Ballast {

  public static final String FILE = "levee.ballast";

  private static final int PART_BYTES = 1 << 20;

  private final Path file;
  private final long bytes;
  private final DiskSpace space;

  public Ballast(Path directory, long bytes, DiskSpace space) {
    this.file = directory.resolve(FILE);
    this.bytes = bytes;
    this.space = space;
  }

  /** Deletes the ballast if the disk is below its floor. Returns whether it did. */
  public boolean releaseIfNeeded() throws IOException {
    return space.isBelowFloor() && Files.deleteIfExists(file);
  }

  /** Creates the ballast if it is missing and the disk has room for twice its size. */
  public void refill() throws IOException {
    if (bytes == 0) {
      Files.deleteIfExists(file);
    } else if ((!Files.exists(file) || Files.size(file) != bytes) && space.hasRoomFor(2 * bytes)) {
      try {
        fill();
      } catch (IOException e) {
        Files.deleteIfExists(file); // perhaps a quota; the store can open without a ballast
      }
    }
  }

  private void fill() throws IOException {
    byte[] noise = new byte[PART_BYTES];
    new Random(bytes).nextBytes(noise);
    try (OutputStream out = Files.newOutputStream(file)) {
      for (long left = bytes; left > 0; left -= PART_BYTES) {
        out.write(noise, 0, (int) Math.min(PART_BYTES, left));
      }
    }
  }
}
