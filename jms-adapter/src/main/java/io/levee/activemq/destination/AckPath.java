package io.levee.activemq.destination;

import io.levee.activemq.transaction.BrokerTransaction;
import io.levee.activemq.transaction.TransactionStoreAdapter;
import io.levee.store.Bytes;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.util.SubscriptionKey;

/**
 * Applies the acknowledgements of one destination: {@link #remove} for a queue, and {@link #settle}
 * for a durable subscription. One that has a transaction or a waiting client is committed with that
 * transaction or at once. Any other is one-way, and {@link OneWayAcks} writes it later.
 */
public final class AckPath {

  private final DestinationStore store;
  private final TransactionStoreAdapter transactions;
  private final OneWayAcks oneWay;
  private final DroppedMessages dropped;

  /** Counted, because a refusal can come before the attempt that it ends is withdrawn. */
  private final Map<Position, Integer> awaitingLetters = new ConcurrentHashMap<>();

  AckPath(DestinationStore store, CommitsInFlight inFlight) {
    this.store = store;
    this.transactions = store.session().transactions();
    this.oneWay = new OneWayAcks(store.gate(), inFlight);
    this.dropped = new DroppedMessages(oneWay, transactions.prepared().dismissed()::addLater);
  }

  /** Removes a message. An acknowledgement without a consumer is the broker's own, as at expiry. */
  void remove(MessageAck ack) throws IOException {
    MessageId id = ack.getLastMessageId();
    boolean byConsumer = ack.getConsumerId() != null;
    if (DeadLetterSends.stays(store.getDestination(), id, ack)) {
      return;
    }
    Optional<PendingSend> unstored = store.pendingSend(id);
    if (unstored.isPresent()
        && byConsumer
        && !ack.isInTransaction()
        && removeUnstored(unstored.get(), ack.isResponseRequired())) {
      return;
    }
    Optional<Position> found = store.locate(id);
    if (found.isEmpty()) {
      return;
    }
    Position position = found.get();
    if (!isOneWay(ack)) {
      commitRemoval(position, ack);
    } else if (byConsumer) {
      oneWay.take(tx -> tx.acknowledge(position));
    } else {
      dropped.add(position);
    }
  }

  /**
   * Withdraws the send of a message that was consumed before it was stored. With an archive the
   * message is written all the same. Its removal needs its position, and so is in a later batch.
   *
   * @return false if it is too late for that, and the client waits for the removal
   */
  private boolean removeUnstored(PendingSend send, boolean clientWaits) throws IOException {
    boolean withdrawn = false;
    if (store.session().archived()) {
      send.endDelay(); // and as no consumption is recorded, later sends are not delayed
    } else {
      store.delayedWrites().delay().consumed(send.ageNanos());
      withdrawn =
          send.withdraw(
              store.gate().call(MessageStore::begin), DestinationStore.durability(clientWaits));
    }
    if (withdrawn && clientWaits) {
      send.awaitDone();
    } else if (!withdrawn && !clientWaits) {
      oneWay.takeWhenStored(send.position());
    }
    return withdrawn || !clientWaits;
  }

  private void commitRemoval(Position position, MessageAck ack) throws IOException {
    try {
      commit(ack, tx -> tx.remove(store, position));
    } catch (IOException e) {
      if (ack.getConsumerId() != null || !isHeld(e)) {
        throw e;
      }
      // The broker itself is dropping the message. If this threw, a purge would retry forever.
      transactions.prepared().dismissed().add(position);
    }
  }

  private static boolean isHeld(IOException e) {
    return e.getCause() instanceof StoreException refusal && refusal.code() == Code.MESSAGE_HELD;
  }

  /**
   * Acknowledges a topic's message for one subscription.
   *
   * @param name the store's name for {@code subscription}
   * @param ack null if the broker has none
   */
  public void settle(SubscriptionKey subscription, Bytes name, long sequence, MessageAck ack)
      throws IOException {
    if (isOneWay(ack)) {
      store.writeUnlessRemoved(
          () -> oneWay.take(tx -> tx.settle(store.storeDestination(), name, sequence)));
      return;
    }
    commit(ack, tx -> tx.settle(store, name, sequence));
  }

  /**
   * A prepared branch may hold a message that the broker drops, so while any branch is prepared the
   * broker's own removals are committed at once.
   */
  private boolean isOneWay(MessageAck ack) {
    return ack != null
        && !ack.isInTransaction()
        && !ack.isResponseRequired()
        && (ack.getConsumerId() != null || transactions.prepared().isEmpty());
  }

  private void commit(MessageAck ack, Consumer<BrokerTransaction> step) throws IOException {
    transactions.perform(
        ack == null ? null : ack.getTransactionId(),
        DestinationStore.durability(ack != null && ack.isResponseRequired()),
        step);
  }

  /** Commits {@code sends} with the next batch. Its original is a message of this destination. */
  public void replace(DeadLetterSends sends) {
    dropped.add(sends);
  }

  /** Whether the queue has dropped a stored message, whose dead letter is still to be sent. */
  public boolean awaitsLetter(Position position) {
    return !awaitingLetters.isEmpty() && awaitingLetters.containsKey(position);
  }

  public void countAwaitedLetter(Position position, int change) {
    awaitingLetters.merge(position, change, (old, by) -> old + by == 0 ? null : old + by);
  }

  /** Submits the batch of messages that the broker has expired or purged. */
  public void writeDropped() {
    dropped.write();
  }

  /** Submits the removals that are still waiting, because a send may bring their message back. */
  void writeDeferred() {
    dropped.write();
    oneWay.retryPostponedIfPossible();
  }

  /** Resubmits the acknowledgements that failed because the disk was full. */
  public void retryPostponed() throws IOException {
    oneWay.retryPostponed();
  }
}
