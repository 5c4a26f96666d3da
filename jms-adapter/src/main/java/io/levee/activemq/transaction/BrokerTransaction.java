package io.levee.activemq.transaction;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.limit.TransactionLimits;
import io.levee.activemq.xa.BranchWork;
import io.levee.activemq.xa.DurableAck;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DtxStore.Vote;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.StoreTransaction.OnDuplicate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.TransactionId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Additions and removals that become visible together, and who has to hear of the additions before
 * anybody can read them. A JMS transaction is one; so is a single send or acknowledgement.
 */
public final class BrokerTransaction implements BranchWork {

  private record Addition(
      SendTarget destination, int operation, Consumer<Receipt.Outcome> announcement) {}

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private final TransactionId id; // null for a single send or acknowledgement
  private final MessageStore store;
  private final TransactionLimits limits;
  private final WriteAheadBodies messages;
  private final List<Addition> additions = new ArrayList<>();
  private final Set<DurableAck> durableAcks = new HashSet<>();
  private final Set<Destination> removed = new HashSet<>();

  // Applied at the end, because a message changes when its body is written ahead.
  private final List<Consumer<StoreTransaction>> steps = new ArrayList<>();
  private int batchOperations;
  private long batchBytes;

  BrokerTransaction(
      TransactionId id, MessageStore store, TransactionLimits limits, LongAdder unwrittenBytes) {
    this.id = id;
    this.store = store;
    this.limits = limits;
    this.messages = new WriteAheadBodies(store, limits.maxBodyBytes(), unwrittenBytes);
  }

  /**
   * Adds a message at commit.
   *
   * @param announcement called on the store's committing thread, in the order of the commits
   */
  public synchronized void add(
      SendTarget destination,
      MessageId messageId,
      io.levee.store.Message message,
      Consumer<Receipt.Outcome> announcement) {
    int index = messages.size();
    messages.add(messageId, message);
    steps.add(
        tx -> {
          if (isRemoved(destination.place())) {
            messages.discard(index);
            return;
          }
          additions.add(new Addition(destination, tx.size(), announcement));
          tx.enqueue(destination.place(), messages.get(index), OnDuplicate.KEEP_STORED);
        });
  }

  /** Adds what is not a message of the broker; {@code more} runs at the commit or prepare. */
  public synchronized void join(Consumer<StoreTransaction> more) {
    steps.add(more);
  }

  public synchronized void remove(Position position) {
    steps.add(tx -> tx.acknowledge(position));
  }

  public synchronized void settle(Destination topic, Bytes subscription, long sequence) {
    steps.add(
        tx -> {
          if (!isRemoved(topic)) {
            tx.settle(topic, subscription, sequence);
          }
        });
  }

  /**
   * Removing a destination also removes what open transactions have sent to it, as on KahaDB. A
   * single send to a removed destination fails instead.
   */
  private boolean isRemoved(Destination place) {
    if (id == null || store.find(place).isPresent()) {
      return false;
    }
    if (removed.add(place)) {
      LOG.warn(
          "{} was removed during transaction {}. The transaction's operations on it are skipped.",
          place,
          id);
    }
    return true;
  }

  /** Notes whose acknowledgement a settlement was. */
  public synchronized void note(DurableAck ack) {
    durableAcks.add(ack);
  }

  @Override
  public synchronized Set<DurableAck> durableAcks() {
    return durableAcks.isEmpty() ? Set.of() : Set.copyOf(durableAcks);
  }

  public synchronized void updateHeader(Position position, Bytes header) {
    steps.add(tx -> tx.updateHeader(position, header));
  }

  synchronized void commit(CommitDurability durability) {
    if (!steps.isEmpty()) {
      end(
          false,
          tx -> {
            tx.beforeVisible(this::announce);
            return tx.commit(durability);
          });
    }
  }

  /**
   * Promises all of it as {@code branch}, which is committed by the store from then on.
   *
   * @return whether there is anything to commit
   */
  @Override
  public synchronized boolean prepare(BranchId branch) {
    return !steps.isEmpty() && end(true, tx -> store.dtx().prepare(branch, tx)) == Vote.PREPARED;
  }

  private <T> T end(boolean twoPhase, Function<StoreTransaction, T> write) {
    try {
      batchOperations = steps.size();
      batchBytes =
          limits.requireBatchSize(
              messages.size(), steps.size() - messages.size(), messages.heapBytes());
      limits.requireHeapForBatch(batchOperations, batchBytes, twoPhase);
      StoreTransaction operations = store.begin();
      steps.forEach(step -> step.accept(operations));
      steps.clear();
      beforeStoring();
      return write.apply(operations);
    } catch (StoreException e) {
      messages.discard();
      throw e;
    } finally {
      messages.clear();
    }
  }

  /** Deletes the bodies that were written ahead for a commit that will not come. */
  synchronized void discardBodies() {
    messages.discard();
  }

  /** The second phase writes a batch like the first, and the heap may have filled since. */
  @Override
  public synchronized void beforeBranchCommit() {
    limits.requireHeapForBatch(batchOperations, batchBytes, true);
    beforeStoring();
  }

  /** Called before the additions get their sequences; a destination may be told repeatedly. */
  private void beforeStoring() {
    SendTarget told = null;
    for (Addition addition : additions) {
      if (!addition.destination().equals(told)) {
        told = addition.destination();
        told.beforeStoring();
      }
    }
  }

  /** Tells everybody who has to hear of it what became of the additions. */
  @Override
  public void announce(Receipt receipt) {
    for (Addition addition : additions) {
      addition.announcement().accept(receipt.outcomes().get(addition.operation()));
    }
  }
}
