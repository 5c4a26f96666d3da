package io.levee.leveldb.engine.directory;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * The free space of the disk of a store, and its floor.
 *
 * <p>LevelDB writes through memory maps: a full disk is no error code but a signal that kills the
 * process. So the question is asked before every write, and the answer is an exception while there
 * is still room. Another process can fill the disk between the question and the write; then the
 * process dies, and what was acknowledged is still there at the next open.
 *
 * <p>Where there is plenty, an answer stands for a moment, in which a disk does not lose that much:
 * the question takes as long as planning a small transaction. On a network mount it takes a round
 * trip, and the server fills more slowly, so an answer stands for longer. Thread-safe.
 */
public final class DiskSpace {

  /** An answer of at least {@code plentyBytes} stands for {@code nanos}. */
  private record Caching(long plentyBytes, long nanos) {}

  private static final Caching LOCAL = new Caching(8L << 30, 20_000_000);
  private static final Caching NETWORK = new Caching(2L << 30, 250_000_000);

  private record Measurement(long usableBytes, long atNanos) {}

  private final Path directory;
  private final FileStore disk;
  private final long floorBytes;
  private final Caching caching;
  private final LongSupplier nanoTime;
  private volatile Measurement last;

  public DiskSpace(Path directory, long floorBytes) throws IOException {
    this(
        directory,
        Files.getFileStore(directory),
        Mount.of(directory).isNetwork(),
        floorBytes,
        System::nanoTime);
  }

  DiskSpace(
      Path directory, FileStore disk, boolean network, long floorBytes, LongSupplier nanoTime) {
    this.caching = network ? NETWORK : LOCAL;
    this.directory = directory;
    this.disk = disk;
    this.floorBytes = floorBytes;
    this.nanoTime = nanoTime;
    this.last = new Measurement(0, nanoTime.getAsLong());
  }

  public long usableBytes() {
    Measurement known = last;
    long now = nanoTime.getAsLong();
    if (known.usableBytes() < caching.plentyBytes() || now - known.atNanos() > caching.nanos()) {
      known = new Measurement(measure(), now);
      last = known;
    }
    return known.usableBytes();
  }

  private long measure() {
    try {
      return disk.getUsableSpace();
    } catch (IOException e) {
      throw new EngineException(
          Code.DIRECTORY, "the free space on the disk of " + directory + " is unknown: " + e, e);
    }
  }

  public boolean isBelowFloor() {
    return usableBytes() < floorBytes;
  }

  public boolean hasRoomFor(long bytes) {
    return usableBytes() - floorBytes >= bytes;
  }

  /** Refuses a write of {@code bytes} that would go below the floor. */
  public void requireRoomFor(long bytes) {
    if (!hasRoomFor(bytes)) {
      throw refusal(floorBytes + bytes);
    }
  }

  /** Refuses an open that needs {@code bytes}; the floor is for writers, not for readers. */
  public void requireToOpen(long bytes) {
    requireFree(Math.min(floorBytes, bytes));
  }

  /**
   * Refuses work on what was written before, which may go below the floor, without {@code bytes}.
   */
  public void requireFree(long bytes) {
    if (usableBytes() < bytes) {
      throw refusal(bytes);
    }
  }

  private EngineException refusal(long bytes) {
    return new EngineException(
        Code.DISK_FULL,
        String.format(
            "%d bytes are free on the disk of %s and %d are needed (the floor is %d);"
                + " nothing was written: free some space",
            usableBytes(), directory, bytes, floorBytes));
  }
}
