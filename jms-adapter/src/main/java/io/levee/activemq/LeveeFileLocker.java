package io.levee.activemq;

import io.levee.activemq.access.BrokerLock;
import io.levee.activemq.host.PropertyText;
import io.levee.activemq.lifecycle.JvmShutdown;
import java.io.File;
import java.io.IOException;
import org.apache.activemq.store.SharedFileLocker;
import org.apache.activemq.util.ServiceStopper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The adapter's default locker. It excludes a plain {@link SharedFileLocker}, and differs from one
 * in three ways. It fails the start if the file {@code lock} cannot be written or synced, instead
 * of waiting for its own lock. It recognises a rival by the file's contents, not by its time. It
 * stops waiting when the JVM shuts down.
 */
public class LeveeFileLocker extends SharedFileLocker {

  // Operators know the standby's message under this name.
  private static final Logger log = LoggerFactory.getLogger(SharedFileLocker.class);

  private volatile BrokerLock held;
  private volatile boolean waited;

  /** A locker with the settings of a {@link SharedFileLocker}. */
  public LeveeFileLocker() {}

  @Override
  public void doStart() throws Exception {
    if (keepAlive()) {
      return;
    }
    doStop(null);
    waited = false;
    while (!isAborted()) {
      try {
        held = BrokerLock.take(directory);
      } catch (BrokerLock.UnavailableException refusal) {
        awaitNextAttempt(refusal);
        continue;
      }
      boolean started = false;
      try {
        if (waited && lockable != null) {
          // The previous owner needs up to one period to notice that it has lost the lock.
          pause(lockable.getLockKeepAlivePeriod());
        }
        started = keepAlive() && !isAborted();
      } finally {
        if (!started) {
          doStop(null);
        }
      }
      if (started) {
        return;
      }
      if (!isAborted()) {
        awaitNextAttempt(new IOException("The lock of " + directory + " was lost at once."));
      }
    }
    throw new IOException("attempt to obtain lock aborted due to shutdown");
  }

  private void awaitNextAttempt(IOException refusal) throws IOException {
    File file = new File(directory, "lock");
    if (!waited) {
      beforeWait(refusal);
      log.info(
          "Database {} is locked by another server. This broker is now in slave mode waiting a"
              + " lock to be acquired",
          file);
      waited = true;
    }
    log.debug("Database {} is locked: {}", file, refusal.toString());
    pause(lockAcquireSleepInterval);
  }

  private boolean isAborted() {
    return isStopped() || isStopping() || (waited && JvmShutdown.hasBegun());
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
    BrokerLock lock = held;
    return lock != null && lock.isHeld();
  }

  @Override
  public synchronized void doStop(ServiceStopper stopper) {
    if (held != null) {
      held.close();
      held = null;
    }
  }

  // For DurationBeanInfo.

  void lockAcquireSleepIntervalFromXml(Object value) {
    setLockAcquireSleepInterval(PropertyText.millis("lockAcquireSleepInterval", value));
  }

  Object lockAcquireSleepIntervalToXml() {
    return lockAcquireSleepInterval;
  }
}
