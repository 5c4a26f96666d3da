package io.levee.activemq;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.levee.testkit.process.Launcher;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.apache.activemq.store.SharedFileLocker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, threadMode = ThreadMode.SEPARATE_THREAD)
final class LeveeFileLockerTest {

  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir Path directory;

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs a file that can be locked but not synced")
  @Tag("slow")
  void aFailedSyncFailsTheStartAndReleasesTheLock() throws Exception {
    Path lock = directory.resolve("lock");
    Launcher.of("mkfifo", lock.toString()).run();

    assertThatIOException()
        .isThrownBy(adapter()::start)
        .withMessageContainingAll("Cannot write and sync the lock file " + lock, "Check the disk");

    try (FileChannel channel = FileChannel.open(lock, READ, WRITE)) {
      assertThat(channel.tryLock()).isNotNull();
    }
    Files.delete(lock);
    LeveePersistenceAdapter next = adapter();
    next.start();
    assertThat(next.getLocker().keepAlive()).isTrue();
    next.stop();
  }

  @Test
  void itWaitsForActiveMqsLockerAndThenExcludesIt() throws Exception {
    SharedFileLocker first = locker(new SharedFileLocker());
    first.start();
    SharedFileLocker second = locker(new LeveeFileLocker());
    Future<Void> started = startWaiting(second);

    first.stop();

    assertThat(started).succeedsWithin(LIMIT);
    SharedFileLocker third = locker(new SharedFileLocker());
    third.setFailIfLocked(true);
    assertThatIOException().isThrownBy(third::start);
    second.stop();
    assertThat(second.keepAlive()).isFalse();
  }

  @Test
  void aStopOrFailIfLockedEndsTheWait() throws Exception {
    SharedFileLocker owner = locker(new LeveeFileLocker());
    owner.start();
    SharedFileLocker impatient = locker(new LeveeFileLocker());
    impatient.setFailIfLocked(true);
    assertThatIOException().isThrownBy(impatient::start).withMessageContaining("not be locked");

    SharedFileLocker standby = locker(new LeveeFileLocker());
    Future<Void> started = startWaiting(standby);
    standby.stop();

    assertThat(started).failsWithin(LIMIT).withThrowableThat().withMessageContaining("shutdown");
    assertThat(owner.keepAlive()).isTrue();
    owner.stop();
  }

  @Test
  void aLockerThatLostItsFileTakesTheNewOne() throws Exception {
    LeveeFileLocker locker = new LeveeFileLocker();
    locker(locker).start();
    Files.delete(directory.resolve("lock"));
    assertThat(locker.keepAlive()).isFalse();

    locker.doStart();

    assertThat(locker.keepAlive()).isTrue();
    locker.stop();
  }

  private LeveePersistenceAdapter adapter() {
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDirectory(directory.toFile());
    return adapter;
  }

  private SharedFileLocker locker(SharedFileLocker locker) {
    locker.setDirectory(directory.toFile());
    locker.setLockAcquireSleepInterval(20);
    return locker;
  }

  private static Future<Void> startWaiting(SharedFileLocker locker) {
    FutureTask<Void> start =
        new FutureTask<>(() -> {
          locker.start();
          return null;
        });
    new Thread(start).start();
    await().until(locker::isStarted);
    await().during(Duration.ofMillis(200)).until(() -> !start.isDone());
    return start;
  }
}
