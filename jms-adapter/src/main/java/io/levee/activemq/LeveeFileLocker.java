package io.levee.activemq;

import io.levee.activemq.lifecycle.JvmExit;
import io.levee.activemq.reflect.PrivateMembers;
import java.io.File;
import java.io.IOException;
import java.util.Optional;
import org.apache.activemq.store.SharedFileLocker;
import org.apache.activemq.util.LockFile;
import org.apache.activemq.util.ServiceStopper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The adapter's default locker. It fails the start if the file {@code lock} cannot be written or
 * synced, where a plain {@link SharedFileLocker} waits forever for its own lock. It stops waiting
 * when the JVM shuts down.
 */
public class LeveeFileLocker extends SharedFileLocker {

  // Operators know the standby's message under this name.
  private static final Logger log = LoggerFactory.getLogger(SharedFileLocker.class);

  private volatile LockFile held;
  private volatile boolean waited;

  /** A locker with the settings of a {@link SharedFileLocker}. */
  public LeveeFileLocker() {}

  @Override
  public void doStart() throws Exception {
    if (held != null) {
      return;
    }
    PrivateMembers.requireAll();
    File file = new File(directory, "lock");
    waited = false;
    while (!isAborted()) {
      Optional<IOException> refusal = tryLock(file);
      if (refusal.isEmpty()) {
        if (waited && lockable != null) {
          // The previous owner needs up to one period to notice that it has lost the lock.
          pause(lockable.getLockKeepAlivePeriod());
        }
        if (keepAlive() && !isAborted()) {
          return;
        }
        doStop(null);
        break;
      }
      if (!waited) {
        beforeWait(refusal.get());
        log.info(
            "Database {} is locked by another server. This broker is now in slave mode waiting a"
                + " lock to be acquired",
            file);
        waited = true;
      }
      log.debug("Database {} is locked: {}", file, refusal.get().toString());
      pause(lockAcquireSleepInterval);
    }
    throw new IOException("attempt to obtain lock aborted due to shutdown");
  }

  private boolean isAborted() {
    return isStopped() || isStopping() || (waited && JvmExit.hasBegun());
  }

  /**
   * Called once if the lock is not free.
   *
   * @throws IOException to fail the start; by default {@code refusal}, with {@code failIfLocked}
   */
  protected void beforeWait(IOException refusal) throws IOException {
    if (failIfLocked) {
      throw refusal;
    }
  }

  /** Whether another broker had the lock at some time during the last start. */
  final boolean hasWaited() {
    return waited;
  }

  /** Returns why the lock is not free, or empty if this locker now has it. */
  private Optional<IOException> tryLock(File file) throws IOException {
    LockFile attempt = new LockFile(file, false);
    try {
      attempt.lock();
      held = attempt;
      return Optional.empty();
    } catch (IOException e) {
      if (PrivateMembers.releaseIfLocked(attempt)) {
        throw new IOException(
            "Cannot write and sync the lock file %s: %s. Check the disk, then start the broker again."
                .formatted(file, e.getMessage()),
            e);
      }
      return Optional.of(e);
    }
  }

  /** As in SharedFileLocker, an interrupt does not end the wait for the lock. */
  private static void pause(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      log.debug("Interrupted while waiting for the lock.", e);
    }
  }

  @Override
  public boolean keepAlive() {
    LockFile lock = held;
    return lock != null && lock.keepAlive();
  }

  @Override
  public synchronized void doStop(ServiceStopper stopper) {
    if (held != null) {
      held.unlock();
      held = null;
    }
  }
}
