package io.levee.activemq.destination;

import io.levee.activemq.ack.DeadLetterSends;
import io.levee.activemq.limit.PostponableSend;
import io.levee.activemq.limit.RefusalFilter;
import io.levee.activemq.scheduler.FiredJob;
import io.levee.activemq.transaction.BrokerTransaction;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import io.levee.store.StoreTransaction.OnDuplicate;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.SuppressReplyException;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.TransactionId;

/**
 * Adds messages to one destination. How a message is committed depends on its origin: a client, a
 * scheduled job, or the broker's dead-letter handling.
 */
final class MessageAdditions {

  /** Below the size from which a body is streamed ahead and would need cleaning up. */
  static final int MAX_SUBMITTED_BYTES = 256 << 10;

  private final DestinationStore store;

  MessageAdditions(DestinationStore store) {
    this.store = store;
  }

  /** Adds a message, and runs {@code also} in the same store transaction if there is one. */
  void add(ConnectionContext context, Message message, Consumer<BrokerTransaction> also)
      throws IOException {
    try {
      PostponableSend.requireOpenTransaction(context);
      addByOrigin(context, message, also);
    } catch (IOException | SuppressReplyException e) {
      RefusalFilter.reportIfDeferred(context, message, e);
      throw e;
    }
  }

  /** Adds a message at once, although it may still name the transaction that sent it. */
  void addOutsideTransaction(Message message) throws IOException {
    addIfNeeded(null, requested(message), null, message, tx -> {});
  }

  private void addByOrigin(
      ConnectionContext context, Message message, Consumer<BrokerTransaction> also)
      throws IOException {
    Optional<FiredJob> job = FiredJob.of(context, message);
    Optional<MessageReference> original = DeadLetterSends.original();
    if (job.isPresent()) {
      synchronized (job.get()) {
        addScheduled(job.get(), context, message, also);
      }
    } else if (original.isPresent()) {
      addDeadLetter(original.get(), context, message, also);
    } else if (!store.addWithoutWaiting(context, message)) {
      addIfNeeded(message.getTransactionId(), requested(message), context, message, also);
    }
  }

  /** Adds the message of a scheduled job, once however often the job is fired. */
  private void addScheduled(
      FiredJob job, ConnectionContext context, Message message, Consumer<BrokerTransaction> also)
      throws IOException {
    if (job.wasStoredIn(store.id())) {
      message.getMessageId().setFutureOrSequenceLong(DestinationStore.SEQUENCE_OF_DUPLICATE);
      store.added(context, message, true);
      return;
    }
    try {
      job.requireRoom();
      addIfNeeded(
          message.getTransactionId(),
          requested(message),
          context,
          message,
          also.andThen(tx -> tx.join(more -> job.noteStoredIn(store.id(), more))));
      job.storedIn(store.id());
    } catch (IOException | RuntimeException e) {
      job.refused(e);
      throw e;
    }
  }

  /** A dead letter replaces its original, so it may use the disk reserve. */
  private void addDeadLetter(
      MessageReference original,
      ConnectionContext context,
      Message copy,
      Consumer<BrokerTransaction> also)
      throws IOException {
    addIfNeeded(
        null,
        isStillInThisLog(original) ? CommitDurability.BUFFERED : requested(copy),
        context,
        copy,
        also.andThen(tx -> tx.join(StoreTransaction::useReserve)));
  }

  /**
   * The removal of such an original follows its copy in the log. A power cut that loses the copy
   * therefore loses the removal too, and a sync of the removal covers the copy.
   */
  private boolean isStillInThisLog(MessageReference original) {
    return !original.isDropped()
        && original.getRegionDestination() instanceof Destination region
        && region.getMessageStore() instanceof DestinationStore source
        && source.gate().equals(store.gate())
        && source.hasPositionHere(original.getMessageId());
  }

  private void addIfNeeded(
      TransactionId transaction,
      CommitDurability durability,
      ConnectionContext context,
      Message message,
      Consumer<BrokerTransaction> more)
      throws IOException {
    if (store.isNeeded()) {
      commit(transaction, durability, context, message, store.toStored(message), more);
    }
  }

  /** Commits a message with {@code transaction}, or at once if that is null. */
  void commit(
      TransactionId transaction,
      CommitDurability durability,
      ConnectionContext context,
      Message message,
      io.levee.store.Message stored,
      Consumer<BrokerTransaction> more)
      throws IOException {
    store
        .session()
        .transactions()
        .perform(
            transaction,
            durability,
            tx -> {
              store.addTo(tx, context, message, stored);
              more.accept(tx);
            });
  }

  /** Starts a commit of only this message, and does not wait for it. */
  CompletableFuture<?> submit(ConnectionContext context, Message message) throws IOException {
    io.levee.store.Message stored = store.toStored(message);
    store.beforeStoring();
    StoreTransaction tx = store.gate().ask(MessageStore::begin);
    store.gate().tell(open -> tx.enqueue(store.place(), stored, OnDuplicate.KEEP_STORED));
    tx.beforeVisible(receipt -> store.announce(context, message, receipt.outcomes().get(0)));
    return tx.commitAsync(requested(message));
  }

  private static CommitDurability requested(Message message) {
    return DestinationStore.durability(message.isResponseRequired());
  }
}
