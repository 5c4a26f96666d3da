package io.levee.activemq.limit;

import io.levee.activemq.schema.MessageKey;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;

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

  private static final ThreadLocal<DeadLetterSends> CURRENT = new ThreadLocal<>();
  private static final ThreadLocal<DeadLetterSends> UNACKNOWLEDGED = new ThreadLocal<>();

  private final MessageReference message;
  private final Subscription subscription;
  private final Original original;
  private final List<CommitPart> parts =
      new ArrayList<>(2); // a concurrentSend adds on other threads
  private long bytes;
  private boolean ended;

  /**
   * @param subscription null if no consumer is involved
   * @param original null if no stored message is replaced
   */
  public DeadLetterSends(MessageReference message, Subscription subscription, Original original) {
    this.message = message;
    this.subscription = subscription;
    this.original = original;
  }

  /**
   * Whether this thread is sending to a dead-letter queue. The copy may use the disk reserve,
   * because it frees the space of its original.
   */
  public static boolean isUnderWay() {
    return CURRENT.get() != null;
  }

  public static Optional<DeadLetterSends> current() {
    return Optional.ofNullable(CURRENT.get());
  }

  /** The message that this thread is giving up, if any. */
  public static Optional<MessageReference> original() {
    return current().map(sends -> sends.message);
  }

  /** The consumer of that message, if it has one. */
  public static Optional<Subscription> subscription() {
    return current().map(sends -> sends.subscription);
  }

  /**
   * Adds {@code write} to the commit that removes this thread's original.
   *
   * @param afterCommit runs on the store's committing thread
   * @return false if there is no such commit
   */
  public static boolean replaceWith(
      Consumer<StoreTransaction> write, long bytes, Runnable afterCommit) {
    CommitPart part =
        new CommitPart() {
          @Override
          public void write(StoreTransaction transaction) {
            write.accept(transaction);
          }

          @Override
          public void ended(Throwable failure) {
            if (failure == null) {
              afterCommit.run();
            }
          }
        };
    return current().filter(DeadLetterSends::isOpen).map(s -> s.add(part, bytes)).isPresent();
  }

  /** Runs the broker's {@code send}, which may give up further messages meanwhile. */
  public boolean during(BooleanSupplier send) {
    DeadLetterSends outer = CURRENT.get();
    CURRENT.set(this);
    try {
      return send.getAsBoolean();
    } finally {
      CURRENT.set(outer);
    }
  }

  /** Whether a stored original still waits for what replaces it. */
  public synchronized boolean isOpen() {
    return original != null && !ended;
  }

  public synchronized DeadLetterSends add(CommitPart part, long partBytes) {
    parts.add(part);
    bytes += partBytes;
    return this;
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
