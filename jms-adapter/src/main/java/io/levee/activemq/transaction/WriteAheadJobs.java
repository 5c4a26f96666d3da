package io.levee.activemq.transaction;

import static io.levee.activemq.transaction.WriteAheadBodies.BATCH_BYTES;

import io.levee.activemq.limit.TransactionLimits;
import io.levee.activemq.scheduler.NewJob;
import io.levee.store.Bytes;
import io.levee.store.Content;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/**
 * The jobs that one transaction schedules, in groups that each fit a batch. Once they outgrow a
 * batch, their payloads wait in the store and not on the heap. A job's key depends on the time of
 * the commit, and its record contains the payload, so the commit reads each group back. The store
 * reclaims the payloads by itself after a crash. Not thread-safe, except for {@link #heapBytes}.
 */
final class WriteAheadJobs {

  /** Stands for the jobs of the many transactions that have none. It cannot be added to. */
  static final WriteAheadJobs NONE = new WriteAheadJobs(null, null, null);

  private final MessageStore store;
  private final TransactionLimits limits;
  private final LongAdder totalWrittenBytes; // of all transactions
  private final List<Group> groups = new ArrayList<>(0);
  private final Map<Bytes, MessageIdentity> lastSent = new HashMap<>(); // by producer
  private int writtenGroups;
  private int size;
  private long bytes;
  private long writtenBytes; // of payloads
  private long unwrittenBytes; // of the groups after the written ones
  private volatile long heapBytes;

  WriteAheadJobs(MessageStore store, TransactionLimits limits, LongAdder totalWrittenBytes) {
    this.store = store;
    this.limits = limits;
    this.totalWrittenBytes = totalWrittenBytes;
  }

  /**
   * Adds all of {@code jobs}, or none if the store or the heap has no room for the earlier ones.
   */
  void add(List<NewJob> jobs) {
    long added = jobs.stream().mapToLong(NewJob::bytes).sum();
    if (unwrittenBytes > 0 && unwrittenBytes + added > BATCH_BYTES) {
      limits.requireHeapForParts(0, operations()); // no limit of the broker bounds their number
      for (; writtenGroups < groups.size(); writtenGroups++) {
        groups.get(writtenGroups).writeAhead();
      }
      unwrittenBytes = 0;
    }
    for (NewJob job : jobs) {
      if (writtenGroups == groups.size() || groups.getLast().bytes + job.bytes() > BATCH_BYTES) {
        groups.add(new Group());
      }
      groups.getLast().jobs.add(job);
      groups.getLast().bytes += job.bytes();
      job.sent().ifPresent(sent -> lastSent.put(sent.producer(), sent));
    }
    size += jobs.size();
    bytes += added;
    unwrittenBytes += added;
    heapBytes = bytes - writtenBytes;
  }

  int size() {
    return size;
  }

  /** Each job is two items of the store. */
  int operations() {
    return 2 * size;
  }

  /** What all jobs add to the commit. */
  long bytes() {
    return bytes;
  }

  /** The same without the payloads that are written ahead. */
  long heapBytes() {
    return heapBytes;
  }

  List<Group> groups() {
    return groups;
  }

  /** Makes the store recognize a resend of the messages that these jobs stand for. */
  void rememberSends(StoreTransaction transaction) {
    lastSent.values().forEach(transaction::remember);
  }

  /** Deletes what was written ahead. Call it once, as the last method. Never fails. */
  void discard() {
    if (writtenGroups > 0) {
      WriteAheadBodies.discard(
          store, groups.stream().flatMap(group -> group.pieces.stream()).toList());
      totalWrittenBytes.add(-writtenBytes);
    }
  }

  /** Jobs of at most one batch, or a single larger job. */
  final class Group {
    private final List<NewJob> jobs = new ArrayList<>(1);
    private long bytes;

    // The payloads are joined, so that small ones do not each cost a record. Empty until written.
    private List<Content> pieces = List.of();
    private int[] payloadSizes = {};

    int size() {
      return jobs.size();
    }

    long bytes() {
      return bytes;
    }

    private void writeAhead() {
      int[] sizes = jobs.stream().mapToInt(job -> job.payload().size()).toArray();
      ByteBuffer joined = ByteBuffer.allocate(IntStream.of(sizes).sum());
      jobs.forEach(job -> joined.put(job.payload().asBuffer()));
      pieces = writePieces(joined.array());
      payloadSizes = sizes;
      jobs.forEach(job -> job.setPayload(Bytes.EMPTY));
      writtenBytes += joined.capacity();
      totalWrittenBytes.add(joined.capacity());
    }

    /** Adds the jobs to {@code transaction}. Call it once. */
    void write(StoreTransaction transaction, long nowMillis) {
      readBack();
      jobs.forEach(job -> job.write(transaction, nowMillis));
    }

    private void readBack() {
      ByteBuffer joined = ByteBuffer.allocate(IntStream.of(payloadSizes).sum());
      pieces.forEach(piece -> joined.put(store.readContent(piece).asBuffer()));
      for (int i = 0, at = 0; i < payloadSizes.length; at += payloadSizes[i++]) {
        jobs.get(i).setPayload(Bytes.copyOf(joined.array(), at, payloadSizes[i]));
      }
    }
  }

  /** Each piece is a commit of its own, so that other commits pass a large payload. */
  private List<Content> writePieces(byte[] joined) {
    int pieceBytes = (int) Math.min(BATCH_BYTES, limits.maxBodyBytes());
    List<Content> pieces = new ArrayList<>();
    try {
      for (int at = 0; at < joined.length; at += pieceBytes) {
        Bytes piece = Bytes.copyOf(joined, at, Math.min(pieceBytes, joined.length - at));
        pieces.addAll(store.writeContents(List.of(piece)));
      }
    } catch (StoreException e) {
      WriteAheadBodies.discard(store, pieces);
      throw e;
    }
    return pieces;
  }
}
