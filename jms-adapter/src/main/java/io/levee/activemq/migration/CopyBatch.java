package io.levee.activemq.migration;

import io.levee.activemq.access.StoreGate;
import io.levee.activemq.destination.DestinationStore;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import io.levee.store.StoreTransaction.OnDuplicate;
import java.io.IOException;
import java.util.function.Consumer;
import org.apache.activemq.command.Message;

/**
 * What is copied into a store, in transactions of a good size. They survive a power cut when the
 * store was flushed, and not before.
 */
final class CopyBatch {

  private static final int MAX_OPERATIONS = 1_000;
  private static final long MAX_BYTES = 4 << 20;

  private final StoreGate gate;
  private StoreTransaction transaction;
  private long bytes;

  CopyBatch(StoreGate gate) throws IOException {
    this.gate = gate;
    this.transaction = gate.call(MessageStore::begin);
  }

  /** Does {@code work} of about so many bytes, now or with the next {@link #commit}. */
  void add(long workBytes, Consumer<StoreTransaction> work) throws IOException {
    gate.run(store -> work.accept(transaction));
    bytes += workBytes;
    if (transaction.size() >= MAX_OPERATIONS || bytes >= MAX_BYTES) {
      commit();
    }
  }

  /** Adds a message of the former store to {@code to}. */
  void copy(Message message, DestinationStore to) throws IOException {
    io.levee.store.Message stored = to.toStored(message);
    add(
        message.getSize(),
        tx -> tx.enqueue(to.storeDestination(), stored, OnDuplicate.KEEP_STORED));
  }

  /** Returns when the store has all that was added. */
  void commit() throws IOException {
    if (transaction.size() > 0) {
      gate.run(store -> transaction.commit(CommitDurability.BUFFERED));
      transaction = gate.call(MessageStore::begin);
      bytes = 0;
    }
  }
}
