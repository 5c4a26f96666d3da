package io.levee.activemq.scheduler;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import javax.transaction.xa.XAException;
import org.apache.activemq.transaction.Transaction;

/**
 * The transaction that the messages of several due jobs share. The sender of each job takes it, and
 * puts it back unless the send has failed, which rolls all of them back.
 */
public final class DeliveryBatch {

  /** Uncommitted messages count against the memory limits, and delay other commits. */
  private static final long MAX_BYTES = 1 << 20;

  private final AtomicLong quotaBytes = new AtomicLong();
  private Transaction transaction;
  private long bytes;
  private volatile boolean atQuota;
  private volatile boolean committing;

  DeliveryBatch() {}

  /** Returns empty to the first sender, which begins the transaction. */
  public Optional<Transaction> take() {
    Optional<Transaction> taken = Optional.ofNullable(transaction);
    transaction = null;
    return taken;
  }

  public void put(Transaction uncommitted) {
    transaction = uncommitted;
  }

  /** Whether it has a transaction that waits for its commit. */
  public boolean isOpen() {
    return transaction != null;
  }

  void count(long messageBytes) {
    bytes += messageBytes;
  }

  /** A quota counts only committed messages, so the batch ends where it may have reached one. */
  void countAgainstQuota(long copyBytes, long roomBytes) {
    if (quotaBytes.addAndGet(copyBytes) >= roomBytes) {
      atQuota = true;
    }
  }

  /** Whether a message of this size may join. */
  boolean hasRoomFor(long messageBytes) {
    return !atQuota && bytes + messageBytes <= MAX_BYTES;
  }

  /** Whether all sends have ended, so that what is written now is part of their commit. */
  boolean isCommitting() {
    return committing;
  }

  /** Stores and dispatches the messages. */
  void commit() throws IOException, XAException {
    if (isOpen()) {
      committing = true;
      transaction.commit(true);
      transaction = null;
    }
  }

  /** Does nothing after a commit. */
  void rollback() throws IOException, XAException {
    Optional<Transaction> open = take();
    if (open.isPresent()) {
      open.get().rollback();
    }
  }
}
