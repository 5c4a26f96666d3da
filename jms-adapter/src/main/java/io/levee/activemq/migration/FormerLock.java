package io.levee.activemq.migration;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.BrokerLock;
import java.io.IOException;
import java.util.Set;
import org.apache.activemq.broker.LockableServiceSupport;
import org.apache.activemq.broker.Locker;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.SharedFileLocker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps other brokers from the store that a broker had before, for as long as this one runs. A
 * slave that was not told of the switch waits for just that store, and would deliver all that is in
 * it once more.
 */
final class FormerLock implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final String LEASE_LOCKER = "org.apache.activemq.store.jdbc.LeaseDatabaseLocker";

  private final AutoCloseable release;

  FormerLock(AutoCloseable release) {
    this.release = release;
  }

  /**
   * Takes the lock that the former store has.
   *
   * @throws IOException when another broker has it, or it is a lease
   */
  static FormerLock take(PersistenceAdapter former) throws Exception {
    if (!(former instanceof LockableServiceSupport lockable) || !lockable.isUseLock()) {
      return new FormerLock(() -> {});
    }
    Locker locker = lockable.getLocker();
    if (StoreCopy.isA(locker, Set.of(LEASE_LOCKER))) {
      // It ignores failIfLocked, and only a running store renews its lease.
      throw new IOException(
          "Cannot lock a KahaDB store with a lease locker. Stop every broker that uses that store,"
              + " including standbys, and remove the locker from the store in copyFrom.");
    }
    if (!(locker instanceof SharedFileLocker)) {
      LOG.info(
          "Locking {} with {}, which may wait until every other broker on that store has stopped",
          former,
          locker.getClass().getName());
    }
    try {
      if (locker instanceof SharedFileLocker stock && stock.getClass() == SharedFileLocker.class) {
        // After a failed sync that class keeps its lock, which would fail each restart in this JVM.
        return new FormerLock(BrokerLock.take(stock.getDirectory()));
      }
      locker.setFailIfLocked(true); // or we would wait with a lock of our own
      locker.start();
      return new FormerLock(locker::stop);
    } catch (IOException e) {
      throw new IOException(
          "Cannot lock the old store. Stop every broker that uses it. Cause: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() throws IOException {
    try {
      release.close();
    } catch (Exception e) {
      throw new IOException("Cannot release the lock of the copyFrom store", e);
    }
  }
}
