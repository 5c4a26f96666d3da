package io.levee.activemq.destination;

import io.levee.activemq.access.StoreGate;
import io.levee.activemq.limit.DiskSpaceCheck;
import io.levee.activemq.limit.MemoryBudget;
import io.levee.activemq.limit.TransactionLimits;
import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.transaction.InDoubt;
import io.levee.activemq.transaction.PreparedBranches;
import io.levee.activemq.transaction.TransactionStoreAdapter;

/**
 * The components that belong to one open store, until the adapter is stopped.
 *
 * @param gate the store
 * @param messages converts between the broker's messages and stored ones
 * @param transactions the open and the prepared transactions
 * @param unread the messages that the queues have yet to read
 * @param memory the broker's memory for copies of stored messages
 * @param sends the queues' pending sends
 * @param sequence the broker's sequence numbers
 * @param deliveries the delivery counts
 * @param room whether the disk has space for new messages
 * @param limits the size limits of messages and transactions
 * @param earlyBodyBytes the largest body that qualifies for concurrent store and dispatch; negative
 *     if that is off
 * @param replicated whether every commit is a round trip to other nodes
 * @param archived whether the store has an archive, which needs every message in the log
 */
public record StoreSession(
    StoreGate gate,
    JmsMessages messages,
    TransactionStoreAdapter transactions,
    UnreadByQueue unread,
    MemoryBudget memory,
    SendsInFlight sends,
    BrokerSequence sequence,
    DeliveryRecords deliveries,
    DiskSpaceCheck room,
    TransactionLimits limits,
    long earlyBodyBytes,
    boolean replicated,
    boolean archived) {

  static StoreSession over(
      StoreGate gate,
      DeliveryRecords deliveries,
      InDoubt inDoubt,
      TransactionLimits limits,
      long earlyBodyBytes,
      boolean replicated) {
    UnreadByQueue unread = new UnreadByQueue();
    PreparedBranches prepared = new PreparedBranches(gate, unread);
    TransactionStoreAdapter transactions =
        new TransactionStoreAdapter(gate, prepared, inDoubt, limits);
    return new StoreSession(
        gate,
        new JmsMessages(gate),
        transactions,
        unread,
        new MemoryBudget(),
        new SendsInFlight(),
        new BrokerSequence(gate),
        deliveries,
        new DiskSpaceCheck(gate),
        limits,
        earlyBodyBytes,
        replicated,
        gate.unguarded().archiveStatus().isPresent());
  }
}
