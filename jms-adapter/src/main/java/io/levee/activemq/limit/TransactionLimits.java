package io.levee.activemq.limit;

import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.util.function.LongSupplier;
import org.apache.activemq.command.Message;
import org.apache.activemq.util.ByteSequence;

/**
 * The size limits of messages and transactions.
 *
 * @param maxBodyBytes the {@code maxMessageSize} property
 * @param maxBatchBytes the {@code maxTransactionSize} property
 * @param replicated whether the store is replicated
 * @param brokerMemoryBytes the memory that the broker accounts to messages at the moment
 */
public record TransactionLimits(
    long maxBodyBytes, long maxBatchBytes, boolean replicated, LongSupplier brokerMemoryBytes) {

  /** The store's overhead per enqueue, besides header and body. Other operations count half. */
  private static final long ENQUEUE_BYTES = 256;

  /** Measured peak heap of a commit, per byte of its batch. */
  private static final double HEAP_PER_BATCH_BYTE = 3.5;

  /** The same for a two-phase commit, whose second phase also reads the prepared records back. */
  private static final double HEAP_PER_BRANCH_BYTE = 4.4;

  /** A node also holds a batch as Raft entries, joins those again, and caches the latest. */
  private static final long HEAP_PER_REPLICATED_BYTE = 3;

  /** The broker's own heap, apart from messages. */
  private static final long BASE_HEAP_BYTES = 32 << 20;

  /** A batch up to the size of an ordinary group commit is never divided or refused. */
  public static final long ORDINARY_BATCH_BYTES = 4 << 20;

  /** The same limits, for a heap that also holds {@code bytes} which the broker does not count. */
  public TransactionLimits withUncounted(LongSupplier bytes) {
    return new TransactionLimits(
        maxBodyBytes,
        maxBatchBytes,
        replicated,
        () -> brokerMemoryBytes.getAsLong() + bytes.getAsLong());
  }

  /** Checks the body size during the send, so that the send fails and not only the commit. */
  public void requireSize(Message message) throws IOException {
    message.beforeMarshall(null);
    ByteSequence content = message.getContent();
    if (content != null && content.getLength() > maxBodyBytes) {
      throw Refusals.of(
          Code.MESSAGE_TOO_LARGE,
          "Cannot store a body of %d bytes in %s: the limit is %d. Send less, or raise maxMessageSize."
              .formatted(content.getLength(), message.getDestination(), maxBodyBytes));
    }
  }

  /**
   * Refuses a final batch that is over the limit.
   *
   * @param payloadBytes the headers and bodies that were not written ahead
   * @return the size of the batch
   */
  public long requireBatchSize(int sends, int otherOperations, long payloadBytes) {
    long bytes = sends * ENQUEUE_BYTES + otherOperations * ENQUEUE_BYTES / 2 + payloadBytes;
    if (bytes > maxBatchBytes) {
      throw new StoreException(
          Code.TRANSACTION_TOO_LARGE,
          "Committing %d operations needs a batch of %d bytes; the limit is %d. Commit more often, or raise maxTransactionSize (up to 512mb)."
              .formatted(sends + otherOperations, bytes, maxBatchBytes));
    }
    return bytes;
  }

  /**
   * Refuses a batch that the heap cannot hold. An {@link OutOfMemoryError} in the committer would
   * stop the broker.
   */
  public void requireHeapForBatch(int operations, long bytes, boolean twoPhase) {
    requireHeap(operations, heapForBatch(bytes, twoPhase));
  }

  /**
   * Whether the heap can hold the batch with 25 % to spare for other threads. If not, the caller
   * can commit in parts.
   */
  public boolean hasHeapForBatch(long bytes, boolean twoPhase) {
    return hasHeap(heapForBatch(bytes, twoPhase) * 5 / 4);
  }

  /**
   * Refuses a transaction that is too large even in parts. A prepared send frees more heap than its
   * commit takes later, but a prepared acknowledgement is held in memory.
   */
  public void requireHeapForParts(int sends, int otherOperations) {
    long heldBytes = otherOperations * ENQUEUE_BYTES / 2;
    requireHeap(
        sends + otherOperations, ORDINARY_BATCH_BYTES + (long) (heldBytes * HEAP_PER_BATCH_BYTE));
  }

  /** The heap that replication adds to a commit of {@code bytes}. */
  public long heapForReplication(long bytes) {
    return replicated ? bytes * HEAP_PER_REPLICATED_BYTE : 0;
  }

  private long heapForBatch(long bytes, boolean twoPhase) {
    double factor = twoPhase ? HEAP_PER_BRANCH_BYTE : HEAP_PER_BATCH_BYTE;
    return bytes > ORDINARY_BATCH_BYTES ? (long) (bytes * factor) + heapForReplication(bytes) : 0;
  }

  public void requireHeap(int operations, long needed) {
    if (!hasHeap(needed)) {
      throw new StoreException(
          Code.TRANSACTION_TOO_LARGE,
          "Committing %d operations needs about %d MiB of heap; the broker has %d MiB free. Commit more often, or raise the broker's -Xmx."
              .formatted(operations, needed >> 20, freeHeap() >> 20));
    }
  }

  private boolean hasHeap(long needed) {
    if (needed == 0) {
      return true; // ordinary commits skip the heap query, which takes a JVM lock
    }
    // Both estimates are cautious: the JVM counts garbage, and the broker counts shared bodies
    // once per queue. A full collection is the last resort.
    long unaccounted =
        Runtime.getRuntime().maxMemory() - BASE_HEAP_BYTES - brokerMemoryBytes.getAsLong();
    if (needed <= freeHeap() || 2 * needed <= unaccounted) {
      return true;
    }
    System.gc();
    return needed <= freeHeap();
  }

  private static long freeHeap() {
    Runtime jvm = Runtime.getRuntime();
    return jvm.maxMemory() - jvm.totalMemory() + jvm.freeMemory();
  }
}
