package io.levee.spring.store;

import io.levee.spring.store.LocalTransactionManager.Work;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.springframework.dao.CannotAcquireLockException;

/**
 * Exclusive locks that belong to transactions, like a database's row locks. A wait ends at the
 * transaction's timeout, and one that would deadlock is refused.
 */
final class KeyLocks<K> {

  private final ReentrantLock guard = new ReentrantLock();
  private final Condition released = guard.newCondition();
  private final Map<K, Work> owners = new HashMap<>();
  private final Map<Thread, K> awaited = new HashMap<>();

  /** Returns false if {@code work} had the lock already. */
  boolean lock(K key, Work work) {
    guard.lock();
    try {
      while (owners.containsKey(key)) {
        if (owners.get(key).equals(work)) {
          return false;
        }
        refuseDeadlock(key, work);
        awaited.put(work.thread(), key);
        if (work.hasTimeout()) {
          released.await(work.getTimeToLiveInMillis(), TimeUnit.MILLISECONDS);
        } else {
          released.await();
        }
      }
      owners.put(key, work);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CannotAcquireLockException("Interrupted while another transaction had " + key, e);
    } finally {
      awaited.remove(work.thread());
      guard.unlock();
    }
  }

  /** Follows threads, because a suspended transaction waits for the one that suspended it. */
  private void refuseDeadlock(K key, Work work) {
    for (Work owner = owners.get(key);
        owner != null;
        owner = owners.get(awaited.get(owner.thread()))) {
      if (owner.thread().equals(work.thread())) {
        throw new CannotAcquireLockException(
            ("Deadlock: the transaction that has %s waits for this one. Use keys in the same order in"
                    + " all transactions, and not both inside and outside a REQUIRES_NEW.")
                .formatted(key));
      }
    }
  }

  void unlock(K key) {
    guard.lock();
    try {
      owners.remove(key);
      released.signalAll();
    } finally {
      guard.unlock();
    }
  }
}
