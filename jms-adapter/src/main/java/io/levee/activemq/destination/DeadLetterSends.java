package io.levee.activemq.destination;

import io.levee.activemq.limit.CommitPart;
import io.levee.activemq.limit.DerivedContext;
import io.levee.activemq.schema.MessageKey;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.transaction.Transaction;

/**
 * What the broker sends in place of one message that it gives up: dead letters, or a plug-in's job.
 * They are collected here, and committed together with the removal of the original.
 *
 * <p>The broker only logs a failed send, and then removes the original on the same thread. That
 * removal is skipped, because it is part of the commit or must not happen.
 */
public final class DeadLetterSends implements CommitPart {

  /** The removal of the stored original. */
  public interface Original extends CommitPart {
    MessageKey key();

    /**
     * Takes the place of the broker's own removal.
     *
     * @return whether it has waited for the commit, and that is written
     * @throws IOException if the original stays, and a client waits for the removal
     */
    boolean acknowledged(MessageAck ack) throws IOException;
  }

  /**
   * The context of a dead letter's send. The broker shares its own among threads that change it.
   */
  public static final class Context extends DerivedContext {
    public final DeadLetterSends sends;
    private final Transaction transaction;

    public Context(ConnectionContext broker, DeadLetterSends sends, Transaction transaction) {
      super(broker, null);
      this.sends = sends;
      this.transaction = transaction;
      setProducerFlowControl(false);
    }

    @Override
    public ConnectionContext copy() {
      return new Context(original(), sends, transaction);
    }

    /** The broker clears the inherited field, because the letter names no transaction yet. */
    @Override
    public Transaction getTransaction() {
      return transaction != null ? transaction : super.getTransaction();
    }

    /** The producer's transaction, if the letter is part of it. */
    public Optional<TransactionId> joined() {
      return Optional.ofNullable(transaction).map(Transaction::getTransactionId);
    }
  }

  private static final ThreadLocal<DeadLetterSends> UNACKNOWLEDGED = new ThreadLocal<>();

  private final Original original;
  private final List<CommitPart> parts =
      new ArrayList<>(2); // a concurrentSend adds on other threads
  private long bytes;
  private boolean ended;

  /** {@code original} is null if no stored message is replaced. */
  public DeadLetterSends(Original original) {
    this.original = original;
  }

  /** Whether a stored original still waits for what replaces it. */
  public synchronized boolean isOpen() {
    return original != null && !ended;
  }

  public synchronized void add(CommitPart part, long partBytes) {
    parts.add(part);
    bytes += partBytes;
  }

  public synchronized boolean isEmpty() {
    return parts.isEmpty();
  }

  public synchronized long bytes() {
    return bytes;
  }

  /** Adds the removal and everything that replaces the original. Call {@link #ended} afterwards. */
  @Override
  public synchronized void write(StoreTransaction transaction) {
    transaction.useReserve();
    original.write(transaction);
    parts.forEach(part -> part.write(transaction));
  }

  /**
   * Reports the commit, or with a {@code failure} that the original stays. Later calls do nothing.
   */
  @Override
  public void ended(Throwable failure) {
    synchronized (this) {
      if (!isOpen()) {
        return;
      }
      ended = true;
    }
    parts.forEach(part -> part.ended(failure));
    original.ended(failure);
  }

  @Override
  public void awaitVisible() {
    parts.forEach(CommitPart::awaitVisible);
  }

  /** Makes {@link #stays} true for this thread's next removal of the original. */
  public void expectRemoval() {
    UNACKNOWLEDGED.set(this);
  }

  /**
   * Returns true if the caller must skip this removal.
   *
   * @throws IOException if the message stays, and a client waits for the removal
   */
  public static boolean stays(ActiveMQDestination destination, MessageId id, MessageAck ack)
      throws IOException {
    DeadLetterSends sends = UNACKNOWLEDGED.get();
    if (sends == null || !sends.original.key().equals(new MessageKey(destination, id))) {
      return false;
    }
    UNACKNOWLEDGED.set(null);
    if (sends.original.acknowledged(ack)) {
      sends.awaitVisible();
    }
    return true;
  }
}
