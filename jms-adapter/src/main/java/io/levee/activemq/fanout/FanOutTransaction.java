package io.levee.activemq.fanout;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.transaction.TransactionStoreAdapter;
import io.levee.store.CommitDurability;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.LocalTransactionId;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.transaction.Synchronization;
import org.apache.activemq.transaction.Transaction;
import org.slf4j.Logger;

/**
 * The transaction of one {@link FanOut}, of a batch of due jobs, or of an edit. Unlike the broker's
 * local transaction, it syncs only if the send needs that, and fails with the store's own
 * exception.
 */
public final class FanOutTransaction extends Transaction {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);
  private static final ConnectionId OWNER = new ConnectionId("levee");
  private static final AtomicLong NUMBERS = new AtomicLong();

  private final TransactionId id = new LocalTransactionId(OWNER, NUMBERS.incrementAndGet());
  private final TransactionStoreAdapter store;
  private final boolean transactedSend;
  private final List<Synchronization> copies = new ArrayList<>();
  private CommitDurability durability;
  private boolean rolledBack;
  private volatile boolean committed;
  private volatile Throwable refusal;

  /**
   * @param transactedSend whether the broker would use a transaction on any store, so that the
   *     queues should see one
   */
  public FanOutTransaction(
      TransactionStoreAdapter store, CommitDurability durability, boolean transactedSend) {
    this.store = store;
    this.durability = durability;
    this.transactedSend = transactedSend;
  }

  /** Makes the commit at least as durable as {@code least}. */
  void require(CommitDurability least) {
    if (least == CommitDurability.SYNC) {
      durability = least;
    }
  }

  /** With {@code concurrentSend}, a copy can arrive after another one has failed the send. */
  @Override
  public synchronized void addSynchronization(Synchronization copy) {
    copies.add(copy);
    if (rolledBack) {
      rollback();
    }
  }

  /**
   * How many steps the destinations have added. Unlike {@link #size}, it counts against no limit.
   */
  public synchronized int countCopies() {
    return copies.size();
  }

  /** The steps after the first {@code count}. */
  public synchronized List<Synchronization> copiesAfter(int count) {
    return List.copyOf(copies.subList(count, copies.size()));
  }

  /** Called by a log topic that refuses its copy. */
  @Override
  public void setRollbackOnly(Throwable cause) {
    refusal = cause;
  }

  @Override
  public boolean isRollbackOnly() {
    return refusal != null;
  }

  @Override
  public boolean isCommitted() {
    return committed;
  }

  @Override
  public void commit(boolean onePhase) throws IOException {
    if (refusal != null) {
      throw refusal instanceof IOException e ? e : new IOException(refusal.getMessage(), refusal);
    }
    store.commitCollected(id, durability);
    committed = true;
    setState(FINISHED_STATE); // or a step of the dispatch would wait for this commit
    boolean interrupted = Thread.interrupted(); // a queue locks interruptibly
    takeCopies().forEach(this::dispatch);
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Only logs a failure. The send is already committed, and an error would make the producer resend
   * all copies.
   */
  private void dispatch(Synchronization copy) {
    try {
      if (transactedSend) {
        copy.afterCommit();
      } else {
        commitAsUntransacted(copy);
      }
    } catch (Exception e) {
      LOG.warn("Cannot dispatch a copy of a message after its send was committed", e);
    }
  }

  /**
   * Completes a copy so that its queue ends in the same state as after a non-transacted send. A
   * transacted send holds its message's memory until after the cursor has looked for room. A
   * message that counts against itself turns the cache off early, which changes the dispatch order.
   */
  private static void commitAsUntransacted(Synchronization copy) throws Exception {
    Optional<Message> message = PrivateMembers.sentMessage(copy);
    message.ifPresent(Message::decrementReferenceCount);
    copy.afterCommit(); // releases the reference again, unless it fails
    message.ifPresent(Message::incrementReferenceCount);
  }

  @Override
  public synchronized void rollback() {
    if (committed) {
      return;
    }
    rolledBack = true;
    try {
      store.rollback(id);
    } catch (IOException e) {
      LOG.warn("Cannot discard the copies of a failed send; the next start does", e);
    }
    takeCopies().forEach(this::release);
  }

  private void release(Synchronization copy) {
    try {
      copy.afterRollback();
    } catch (Exception e) {
      LOG.warn("Cannot release a copy of a failed send", e);
    }
  }

  private synchronized List<Synchronization> takeCopies() {
    List<Synchronization> taken = List.copyOf(copies);
    copies.clear();
    return taken;
  }

  @Override
  public int prepare() {
    throw new UnsupportedOperationException("A fan-out commits in one phase");
  }

  @Override
  public TransactionId getTransactionId() {
    return id;
  }

  @Override
  public Logger getLog() {
    return LOG;
  }
}
