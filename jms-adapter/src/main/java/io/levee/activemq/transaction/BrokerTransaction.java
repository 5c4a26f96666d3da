package io.levee.activemq.transaction;

import io.levee.activemq.access.RemovalLocks;
import io.levee.activemq.limit.DiskSpaceCheck;
import io.levee.activemq.limit.TransactionLimits;
import io.levee.activemq.scheduler.NewJob;
import io.levee.activemq.schema.BranchParts;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DtxStore.Vote;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.StoreTransaction.OnDuplicate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.TransactionId;

/**
 * Sends, acknowledgements and scheduled jobs that commit atomically, with the callbacks that
 * announce the sends before readers can see them. Represents a JMS transaction, or a single send or
 * acknowledgement. Operations on a destination that was removed before the commit or prepare are
 * left out.
 */
public final class BrokerTransaction {

  private record Addition(
      SendTarget destination, int operation, Consumer<Receipt.Outcome> announcement) {}

  /** A part of this many operations is smaller than an ordinary group commit. */
  private static final int PART_OPERATIONS = 2_000;

  /** The same for the headers and bodies that were not written ahead. */
  private static final long PART_BYTES = 2 << 20;

  /** Jobs beyond this commit in parts on any store, because one batch reads all of them back. */
  private static final long BATCH_JOB_BYTES = 8 << 20;

  private final TransactionId id; // null for a single send or acknowledgement
  private final MessageStore store;
  private final RemovalLocks locks;
  private final TransactionLimits limits;
  private final LongAdder writtenJobBytes;
  private final WriteAheadBodies messages;
  private final List<Addition> additions = new ArrayList<>();
  private final Set<Object> names = ConcurrentHashMap.newKeySet(); // locked against removal

  // Applied at the end, because a message changes when its body is written ahead.
  private final Queue<Consumer<StoreTransaction>> steps = new ArrayDeque<>(2);

  // Few transactions have any of these three, so they are allocated at their first use.
  private List<Consumer<StoreTransaction>> joined = List.of();
  private volatile WriteAheadJobs jobs = WriteAheadJobs.NONE;
  // Where the additions of each part end. Empty unless the transaction is written in parts.
  private List<Integer> partEnds = List.of();

  private int appliedMessages;
  private int batchOperations; // of the largest batch, like the next field
  private long batchBytes;
  private boolean preparing;

  BrokerTransaction(
      TransactionId id,
      MessageStore store,
      RemovalLocks locks,
      TransactionLimits limits,
      LongAdder unwrittenBytes,
      LongAdder writtenJobBytes) {
    this.id = id;
    this.store = store;
    this.locks = locks;
    this.limits = limits;
    this.messages = new WriteAheadBodies(store, limits.maxBodyBytes(), unwrittenBytes);
    this.writtenJobBytes = writtenJobBytes;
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
    names.add(destination.storeDestination());
    steps.add(tx -> {
      appliedMessages++;
      // A subscription can still be created between a prepare and its commit.
      if (destination.skipsWrites() || !(preparing || destination.hasReaders(store))) {
        messages.discard(index);
        return;
      }
      additions.add(new Addition(destination, tx.size(), announcement));
      tx.enqueue(destination.storeDestination(), messages.get(index), OnDuplicate.KEEP_STORED);
    });
  }

  /**
   * Adds store operations other than the broker's sends and acknowledgements. {@code more} runs at
   * the commit or prepare.
   */
  public synchronized void join(Consumer<StoreTransaction> more) {
    if (joined.isEmpty()) {
      joined = new ArrayList<>(1);
    }
    joined.add(more);
  }

  /** Adds the jobs of one send: all of them, or none if it throws. */
  synchronized void schedule(List<NewJob> more) {
    if (jobs.equals(WriteAheadJobs.NONE)) {
      jobs = new WriteAheadJobs(store, limits, writtenJobBytes);
    }
    jobs.add(more);
  }

  public synchronized void remove(SendTarget queue, Position position) {
    unlessRemoved(queue, tx -> tx.acknowledge(position));
  }

  public synchronized void settle(SendTarget topic, Bytes subscription, long sequence) {
    names.add(subscription);
    unlessRemoved(topic, tx -> tx.settle(topic.storeDestination(), subscription, sequence));
  }

  private void unlessRemoved(SendTarget destination, Consumer<StoreTransaction> step) {
    names.add(destination.storeDestination());
    steps.add(tx -> {
      if (!destination.skipsWrites()) {
        step.accept(tx);
      }
    });
  }

  /** Does not wait for a running commit. */
  long jobHeapBytes() {
    return jobs.heapBytes();
  }

  synchronized int countSends() {
    return messages.size();
  }

  /** Does not wait for a running commit. */
  boolean uses(Destination storeDestination) {
    return names.contains(storeDestination);
  }

  public synchronized void updateHeader(Position position, Bytes header) {
    steps.add(tx -> tx.updateHeader(position, header));
  }

  synchronized void commit(CommitDurability durability) {
    if (!isEmpty()) {
      end(
          false,
          () -> BranchParts.unnamed(store),
          tx -> {
            tx.beforeVisible(receipt -> announce(receipt, 0));
            return tx.commit(durability);
          });
    }
  }

  /**
   * Prepares the transaction as {@code branch}. From then on the store commits or rolls it back.
   *
   * @return whether there is anything to commit
   */
  synchronized boolean prepare(BranchId branch, Optional<String> owner) {
    Function<StoreTransaction, Vote> write =
        tx ->
            owner.isPresent()
                ? store.dtx().prepare(branch, tx, owner.get())
                : store.dtx().prepare(branch, tx);
    return !isEmpty() && end(true, () -> BranchParts.of(store, branch), write) == Vote.PREPARED;
  }

  private boolean isEmpty() {
    return steps.isEmpty() && joined.isEmpty() && jobs.size() == 0;
  }

  private <T> T end(
      boolean twoPhase, Supplier<BranchParts> parts, Function<StoreTransaction, T> write) {
    preparing = twoPhase;
    try {
      int sends = messages.size();
      int others = steps.size() + joined.size() - sends;
      int operations = sends + others + jobs.size();
      long bytes =
          limits.requireBatchSize(sends, others, messages.heapBytes(0, sends)) + jobs.bytes();
      if (bytes <= TransactionLimits.ORDINARY_BATCH_BYTES || steps.size() + jobs.size() <= 1) {
        limits.requireHeapForBatch(operations, bytes, twoPhase);
      } else if (needsParts(bytes)) {
        limits.requireHeapForParts(sends, others + jobs.operations());
        return locks.using(names, true, () -> endInParts(twoPhase, parts.get(), write));
      }
      batchOperations = operations;
      batchBytes = bytes;
      return locks.using(names, twoPhase, () -> endInOneBatch(write));
    } catch (StoreException e) {
      messages.discard();
      throw e;
    } finally {
      messages.clear();
      discardJobs();
    }
  }

  /** No other commit passes a batch, and a cluster takes far longer for one than a disk does. */
  private boolean needsParts(long bytes) {
    return (limits.replicated() && !drainsFullDisk())
        || jobs.bytes() > BATCH_JOB_BYTES
        || bytes > limits.maxBatchBytes()
        || !limits.hasHeapForBatch(bytes, preparing);
  }

  /** Acknowledgements may use the disk reserve, but the marker of their parts may not. */
  private boolean drainsFullDisk() {
    return messages.size() + jobs.size() == 0 && DiskSpaceCheck.isAtReserve(store.status());
  }

  private <T> T endInOneBatch(Function<StoreTransaction, T> write) {
    StoreTransaction whole = store.begin();
    takeSteps(whole, steps.size());
    long nowMillis = System.currentTimeMillis();
    jobs.groups().forEach(group -> group.write(whole, nowMillis));
    applyJoined(whole);
    beforeStoring();
    return write.apply(whole);
  }

  private void takeSteps(StoreTransaction operations, int count) {
    for (int i = 0; i < count; i++) {
      steps.remove().accept(operations);
    }
  }

  private void applyJoined(StoreTransaction operations) {
    joined.forEach(more -> more.accept(operations));
    joined = List.of();
    if (!preparing) { // a branch cannot do this, and its replay is stopped by the replay fence
      jobs.rememberSends(operations);
    }
  }

  /**
   * Writes the transaction as {@link BranchParts}. Joined operations go into the deciding batch,
   * because their owners rely on its outcome.
   */
  private <T> T endInParts(
      boolean twoPhase, BranchParts parts, Function<StoreTransaction, T> write) {
    StoreTransaction decision = parts.begin();
    partEnds = new ArrayList<>(List.of(0)); // the decision is part 0, and adds no message
    T result;
    try {
      prepareParts(parts);
      applyJoined(decision);
      beforeStoring();
      result = write.apply(decision);
    } catch (RuntimeException e) {
      // After a failure of the store, only the next start can find out the outcome.
      if (!(e instanceof StoreException failure && failure.category() == Category.FATAL)) {
        finish(parts);
      }
      throw e;
    }
    if (!twoPhase) {
      finish(parts);
    }
    return result;
  }

  private void prepareParts(BranchParts parts) {
    try {
      while (!steps.isEmpty()) {
        preparePart(parts);
      }
      long nowMillis = System.currentTimeMillis();
      for (WriteAheadJobs.Group group : jobs.groups()) {
        requireHeapForPart(group.size(), group.bytes());
        StoreTransaction part = store.begin();
        group.write(part, nowMillis);
        parts.add(part);
        partEnds.add(additions.size());
      }
    } catch (OutOfMemoryError e) { // nothing is decided yet, so the parts can roll back
      throw new StoreException(
          Code.TRANSACTION_TOO_LARGE,
          "The broker ran out of heap while it wrote transaction %s. Commit more often, or raise its -Xmx."
              .formatted(id),
          e);
    }
  }

  private void preparePart(BranchParts parts) {
    int firstMessage = appliedMessages;
    int firstAddition = additions.size();
    StoreTransaction part = store.begin();
    long bytes = 0;
    while (!steps.isEmpty() && part.size() < PART_OPERATIONS && bytes < PART_BYTES) {
      int from = appliedMessages;
      takeSteps(part, 1);
      bytes += messages.heapBytes(from, appliedMessages);
    }
    requireHeapForPart(part.size(), bytes);
    if (parts.add(part)) {
      partEnds.add(additions.size());
    } else {
      additions.subList(firstAddition, additions.size()).clear(); // all are duplicates
    }
    messages.release(firstMessage, appliedMessages);
  }

  private void requireHeapForPart(int operations, long bytes) {
    limits.requireHeapForBatch(operations, bytes, true);
    if (bytes > batchBytes) {
      batchOperations = operations;
      batchBytes = bytes;
    }
  }

  /** The outcome is decided, so a refusal here must not reach the client as a rollback. */
  private void finish(BranchParts parts) {
    try {
      parts.finish(this::announce);
    } catch (StoreException e) {
      throw e.category() == Category.FATAL && e.code() != Code.STORE_CLOSED
          ? e
          : new StoreException(
              Code.STORE_FAILED,
              "Cannot complete transaction %s; the next start does: %s"
                  .formatted(id, e.getMessage()),
              e);
    }
  }

  /** Whether it was prepared with {@link BranchParts}. */
  boolean hasParts() {
    return !partEnds.isEmpty();
  }

  /** Deletes the bodies that were written ahead for a commit that will not come. */
  synchronized void discardBodies() {
    messages.discard();
    discardJobs();
  }

  private void discardJobs() {
    jobs.discard();
    jobs = WriteAheadJobs.NONE;
  }

  /**
   * Runs before the second phase, which writes a batch like the first: the heap may have filled
   * since. If it throws, the branch stays in doubt.
   */
  synchronized void beforeBranchCommit() {
    limits.requireHeapForBatch(batchOperations, batchBytes, true);
    beforeStoring();
  }

  /**
   * Notifies the destinations before the additions get their sequences, possibly more than once
   * each.
   */
  private void beforeStoring() {
    SendTarget told = null;
    for (Addition addition : additions) {
      if (!addition.destination().equals(told)) {
        told = addition.destination();
        told.beforeStoring();
      }
    }
  }

  /**
   * Tells the destinations about the committed sends, on the store's commit thread.
   *
   * @param part the number of the part that was committed, or 0 for the transaction itself
   */
  void announce(Receipt receipt, int part) {
    int from = part == 0 ? 0 : partEnds.get(part - 1);
    int to = hasParts() ? partEnds.get(part) : additions.size();
    for (Addition addition : additions.subList(from, to)) {
      addition.announcement().accept(receipt.outcomes().get(addition.operation()));
    }
  }
}
