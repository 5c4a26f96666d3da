package io.levee.leveldb.engine.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.FileStore;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import org.junit.jupiter.api.Test;

/** How long an answer about the free space stands. */
final class DiskAnswerTest {

  private static final long GIB = 1L << 30;

  private final CountingDisk disk = new CountingDisk();
  private long nanos = -5; // an origin of its own, as the system's clock has
  private final DiskSpace space = new DiskSpace(Path.of("store"), disk, false, 0, () -> nanos);

  @Test
  void withPlentyOfRoomAnAnswerStandsForAMoment() {
    disk.usableBytes = 100 * GIB;
    assertThat(space.usableBytes()).isEqualTo(100 * GIB);

    disk.usableBytes = 99 * GIB;
    nanos += 20_000_000;
    assertThat(space.usableBytes()).isEqualTo(100 * GIB);

    nanos++;
    assertThat(space.usableBytes()).isEqualTo(99 * GIB);
    assertThat(disk.questions).isEqualTo(2);
  }

  @Test
  void aFileServerIsAskedFourTimesASecondUntilItIsNearlyFull() {
    DiskSpace remote = new DiskSpace(Path.of("store"), disk, true, 0, () -> nanos);
    disk.usableBytes = 3 * GIB;
    for (; nanos < 1_000_000_000; nanos += 1_000_000) {
      assertThat(remote.usableBytes()).isEqualTo(3 * GIB);
    }
    assertThat(disk.questions).isEqualTo(4);

    disk.usableBytes = GIB;
    nanos += 250_000_000;
    assertThat(remote.usableBytes()).isEqualTo(GIB);
    disk.usableBytes = 1;
    assertThat(remote.usableBytes()).isEqualTo(1);
  }

  @Test
  void withLittleRoomTheDiskIsAskedEachTime() {
    disk.usableBytes = 7 * GIB;
    assertThat(space.usableBytes()).isEqualTo(7 * GIB);

    disk.usableBytes = 1;
    assertThat(space.usableBytes()).isEqualTo(1);
  }

  /** A disk that has as much room as a test says, and counts how often it is asked. */
  private static final class CountingDisk extends FileStore {
    long usableBytes;
    int questions;

    @Override
    public long getUsableSpace() {
      questions++;
      return usableBytes;
    }

    @Override
    public long getTotalSpace() {
      return Long.MAX_VALUE;
    }

    @Override
    public long getUnallocatedSpace() {
      return usableBytes;
    }

    @Override
    public String name() {
      return "disk";
    }

    @Override
    public String type() {
      return "counting";
    }

    @Override
    public boolean isReadOnly() {
      return false;
    }

    @Override
    public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
      return false;
    }

    @Override
    public boolean supportsFileAttributeView(String name) {
      return false;
    }

    @Override
    public <V extends FileStoreAttributeView> V getFileStoreAttributeView(Class<V> type) {
      return null;
    }

    @Override
    public Object getAttribute(String attribute) {
      throw new UnsupportedOperationException(attribute);
    }
  }
}
