package io.levee.activemq.destination;

import io.levee.activemq.ack.Acknowledgements;
import io.levee.activemq.expiry.DroppedMessages;
import io.levee.activemq.transaction.TransactionStoreAdapter;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import org.apache.activemq.command.MessageAck;

/** Removes the messages of one destination: at once, in the background or in a transaction. */
final class MessageRemovals {

  private final TransactionStoreAdapter transactions;
  private final Acknowledgements acknowledgements;
  private final DroppedMessages dropped;

  MessageRemovals(TransactionStoreAdapter transactions, Acknowledgements acknowledgements) {
    this.transactions = transactions;
    this.acknowledgements = acknowledgements;
    this.dropped =
        new DroppedMessages(acknowledgements, held -> transactions.prepared().dismiss(held));
  }

  /** Submits the batch of messages that the broker has expired or purged. */
  void writeDropped() {
    dropped.write();
  }

  void remove(Position position, MessageAck ack) throws IOException {
    if (isOneWay(ack)) {
      if (ack.getConsumerId() == null) {
        dropped.add(position);
      } else {
        acknowledgements.take(tx -> tx.acknowledge(position));
      }
      return;
    }
    try {
      transactions.perform(
          ack.getTransactionId(),
          DestinationStore.durability(ack.isResponseRequired()),
          tx -> tx.remove(position));
    } catch (IOException e) {
      if (ack.getConsumerId() != null || !isHeld(e)) {
        throw e;
      }
      // The broker itself drops it, and a purge would try again for ever.
      transactions.prepared().dismiss(position);
    }
  }

  /**
   * Whether an acknowledgement counts at once, and nobody waits until it is written. What the
   * broker drops by itself may be held by a prepared branch, and has to be tried then.
   */
  boolean isOneWay(MessageAck ack) {
    return !ack.isInTransaction()
        && !ack.isResponseRequired()
        && (ack.getConsumerId() != null || transactions.prepared().isEmpty());
  }

  private static boolean isHeld(IOException e) {
    return e.getCause() instanceof StoreException refusal && refusal.code() == Code.MESSAGE_HELD;
  }
}
