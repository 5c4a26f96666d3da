package io.levee.leveldb.engine.directory;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Measures the free space on a store's disk, and refuses writes that would go below its floor.
 * Thread-safe.
 *
 * <p>LevelDB writes through memory maps, where a full disk raises a signal that kills the process.
 * So the space is checked before every write. Another process can still fill the disk between the
 * check and the write. This one then dies, but loses no acknowledged commit.
 *
 * <p>A measurement takes as long as planning a small transaction, so it is cached briefly while
 * there is plenty of space. On a network mount it costs a round trip and the disk fills more
 * slowly, so it is cached for longer.
 */
public final class DiskSpace {

  /** A measurement of at least {@code plentyBytes} is reused for {@code nanos}. */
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

  /** Refuses an open unless {@code bytes} or the floor is free, whichever is less. */
  public void requireToOpen(long bytes) {
    requireFree(Math.min(floorBytes, bytes));
  }

  /** Refuses maintenance unless {@code bytes} are free. Maintenance may go below the floor. */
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
