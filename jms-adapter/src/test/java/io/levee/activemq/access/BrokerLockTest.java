package io.levee.activemq.access;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.access.BrokerLock.UnavailableException;
import io.levee.leveldb.engine.directory.Mount;
import io.levee.testkit.ForkedJvm;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.apache.activemq.util.LockFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BrokerLockTest {

  @TempDir Path directory;
  private Path file;
  private boolean readsFail;
  private boolean writesFail;

  @BeforeEach
  void nameFile() {
    file = directory.resolve("lock");
  }

  @Test
  void aShiftedFileTimeIsNoRival() throws IOException {
    try (BrokerLock lock = take()) {
      shiftTime();
      assertThat(lock.isHeld()).isTrue();
    }
  }

  @Test
  void aRivalsWriteIsNoticedWhateverTheFileTime() throws IOException {
    try (BrokerLock lock = take()) {
      FileTime time = Files.getLastModifiedTime(file);
      Files.write(file, new byte[Long.BYTES], WRITE);
      Files.setLastModifiedTime(file, time);
      assertThat(lock.isHeld()).isFalse();
    }
  }

  @Test
  void aDeletedFileAndAnExactCopyAreNoticed() throws IOException {
    try (BrokerLock lock = take()) {
      Files.delete(file);
      assertThat(lock.isHeld()).isFalse();
    }
    try (BrokerLock lock = take()) {
      Files.move(Files.copy(file, directory.resolve("copy")), file, REPLACE_EXISTING);
      assertThat(lock.isHeld()).isFalse();
    }
  }

  @Test
  void readErrorsCountOnlyIfTheFileHasChanged() throws IOException {
    try (BrokerLock lock = take()) {
      shiftTime();
      assertThat(lock.isHeld()).isTrue();
      readsFail = true;
      for (int check = 0; check < 2 * BrokerLock.REFUSED_READS; check++) {
        assertThat(lock.isHeld()).isTrue();
      }
      shiftTime();
      assertThat(lock.isHeld()).isFalse();
    }
  }

  @Test
  void aServerThatAnswersButKeepsRefusingReadsHasRevokedTheLock() throws IOException {
    try (BrokerLock lock = takeOnNetwork()) {
      for (int outage = 0; outage < 2; outage++) {
        readsFail = false;
        assertThat(lock.isHeld()).isTrue();
        readsFail = true;
        for (int check = 1; check < BrokerLock.REFUSED_READS; check++) {
          assertThat(lock.isHeld()).isTrue();
        }
      }
      assertThat(lock.isHeld()).isFalse();
    }
  }

  @Test
  void aFailedWriteLeavesNothingLocked() throws IOException {
    writesFail = true;
    assertThatIOException()
        .isThrownBy(this::take)
        .isNotInstanceOf(UnavailableException.class)
        .withMessageContaining("No space");

    writesFail = false;
    try (BrokerLock lock = take()) {
      assertThat(lock.isHeld()).isTrue();
    }
  }

  @Test
  void takingTheLockChangesTheTimeThatActiveMqWatches() throws IOException {
    take().close();
    Files.setLastModifiedTime(file, FileTime.fromMillis(0));
    take().close();
    assertThat(file.toFile().lastModified()).isPositive();
  }

  @Test
  void interruptsChecksAndAttemptsInThisJvmKeepOtherProcessesOut() throws IOException {
    Path alias = Files.createDirectory(directory.resolve("alias"));
    Thread.currentThread().interrupt();
    try (BrokerLock lock = takeOnNetwork()) {
      assertThat(lock.isHeld()).isTrue();
      assertThat(Thread.interrupted()).isTrue();
      Files.createLink(alias.resolve("lock"), file);
      for (Path same : List.of(directory, alias, alias)) {
        assertThatThrownBy(() -> BrokerLock.take(same.toFile()))
            .isInstanceOf(UnavailableException.class);
      }
      assertThatIOException().isThrownBy(new LockFile(file.toFile(), false)::lock);

      try (ForkedJvm rival = ForkedJvm.start(List.of(), Rival.class, file.toString())) {
        assertThat(rival.awaitLine("lock ")).isEqualTo("refused");
      }
      assertThat(lock.isHeld()).isTrue();
    }
    BrokerLock.take(alias.toFile()).close();

    try (ForkedJvm rival = ForkedJvm.start(List.of(), Rival.class, file.toString())) {
      assertThat(rival.awaitLine("lock ")).isEqualTo("taken");
      assertThatThrownBy(this::take).hasMessageContaining("another process holds it");
    }
  }

  /** Tries ActiveMQ's lock, and waits to be killed. */
  public static final class Rival {
    private Rival() {}

    public static void main(String[] args) throws InterruptedException {
      LockFile lock = new LockFile(new File(args[0]), false);
      try {
        lock.lock();
        System.out.println("lock taken");
      } catch (IOException e) {
        System.out.println("lock refused");
      }
      Thread.sleep(60_000);
      lock.unlock();
    }
  }

  private void shiftTime() throws IOException {
    Files.setLastModifiedTime(file, FileTime.fromMillis(file.toFile().lastModified() + 2_000));
  }

  private BrokerLock takeOnNetwork() throws IOException {
    String before = System.setProperty(Mount.NETWORK_PROPERTY, "true");
    try {
      return take();
    } finally {
      System.getProperties().compute(Mount.NETWORK_PROPERTY, (name, value) -> before);
    }
  }

  private BrokerLock take() throws IOException {
    return BrokerLock.take(
        directory.toFile(),
        name ->
            new RandomAccessFile(name, "rw") {
              @Override
              public int read(byte[] into, int offset, int length) throws IOException {
                if (readsFail) {
                  throw new IOException("Input/output error");
                }
                return super.read(into, offset, length);
              }

              @Override
              public void write(byte[] bytes) throws IOException {
                if (writesFail) {
                  throw new IOException("No space left on device");
                }
                super.write(bytes);
              }
            });
  }
}
