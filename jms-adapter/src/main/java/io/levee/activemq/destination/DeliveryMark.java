package io.levee.activemq.destination;

import io.levee.store.Bytes;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;

/**
 * The messages of one queue or durable subscription that may have been delivered. The stored record
 * has those that were dispatched, and a block ahead of each consumer. A dispatch waits until the
 * record covers it; the next block is written before one is used up, so few do. Thread-safe.
 *
 * <p>A message is named by its lane and sequence. One that is dispatched before it is stored has no
 * sequence yet, and is named by the broker's sequence number in a lane of its own.
 */
final class DeliveryMark {

  static final int MIN_BLOCK = 32;
  static final int MAX_BLOCK = 1_000;

  private static final int LANE_SHIFT = 56;
  private static final int NUMBER_LANE = 64;
  private static final int PRIORITIES = 10;

  /** A record with more ranges also covers the narrowest gaps between them. 128 KiB. */
  private static final int MAX_RANGES = 8_192;

  private static final int PRUNE_AFTER_RANGES = 64;

  /** Some listeners open a consumer for each message, so closes are written at a limited rate. */
  private static final long CLOSE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int CLOSE_BURST = 5;

  private static final CompletableFuture<?> WRITTEN = CompletableFuture.completedFuture(null);

  private final DeliveryMarks marks;
  private final DeliveryMarks.Owner owner;
  private final long sequenceAtStart;
  private final RangeSet earlier; // from before the broker's start
  private final RangeSet dispatched = new RangeSet();
  private final List<Dispatch> unstored = new ArrayList<>();
  private final Set<Consumer> consumers = new HashSet<>();
  private int block; // the sum of the consumers' shares
  private long numbersFrom;
  private long numbersTo;
  private long numbersKey; // the dispatch at which that block began
  private long numbersUsed; // dispatches since then
  private int pruneAt = PRUNE_AFTER_RANGES;

  private RangeSet record; // as last submitted
  private RangeSet previous = new RangeSet(); // is stored until the commit ends; or empty
  private CompletableFuture<?> commit = WRITTEN;
  private MessageStore writtenTo;
  private long closesPaidAt = System.nanoTime();
  private boolean closeIsPending;
  private boolean dropped;

  /** One consumer's use of the mark. It has a block for each priority, which may be far apart. */
  final class Consumer {
    private final int share;
    private final long[] from = new long[PRIORITIES];
    private final long[] to = new long[PRIORITIES];

    private Consumer(int share) {
      this.share = share;
    }

    DeliveryMark mark() {
      return DeliveryMark.this;
    }
  }

  /** One dispatch of a message. */
  static final class Dispatch {
    final Consumer consumer;
    final MessageId id;
    final long number;
    boolean isRedelivery; // of a delivery before the broker's start
    private PendingSend send;
    private long key; // 0 while the message is not stored
    private boolean isFirst;
    private boolean isWithdrawn;

    private Dispatch(Consumer consumer, MessageId id) {
      this.consumer = consumer;
      this.id = id;
      this.number = id.getBrokerSequenceId();
    }

    /** Waits until a message that was dispatched first has its position, or is consumed. */
    void awaitPosition() {
      if (send != null) {
        send.awaitPosition();
      }
    }
  }

  /** {@code stored} is the record at the broker's start, when {@code info} was current. */
  DeliveryMark(DeliveryMarks marks, DeliveryMarks.Owner owner, Bytes stored, DestinationInfo info) {
    this(marks, owner, RangeSet.fromBytes(stored), info.lastSequence());
    for (int lane = 0; lane < owner.lanes(); lane++) {
      earlier.remove(key(lane, sequenceAtStart + 1), key(lane + 1, 0)); // reserved, never sent
    }
  }

  /** A mark without a record. */
  DeliveryMark(DeliveryMarks marks, DeliveryMarks.Owner owner) {
    this(marks, owner, new RangeSet(), 0);
  }

  private DeliveryMark(
      DeliveryMarks marks, DeliveryMarks.Owner owner, RangeSet stored, long sequenceAtStart) {
    this.marks = marks;
    this.owner = owner;
    this.sequenceAtStart = sequenceAtStart;
    this.earlier = stored.copy();
    this.record = stored;
    this.writtenTo = marks.store();
  }

  private static long key(int lane, long sequence) {
    return ((long) lane << LANE_SHIFT) + sequence;
  }

  private static long key(Position position) {
    return key(position.lane(), position.sequence());
  }

  synchronized Consumer attach(int prefetch) {
    Consumer consumer = new Consumer(Math.max(MIN_BLOCK, Math.min(prefetch, MAX_BLOCK)));
    consumers.add(consumer);
    block += consumer.share;
    return consumer;
  }

  /** Whether the stored message may have been delivered before the broker's start. */
  synchronized boolean isRedelivery(Position position, MessageId id) {
    return position.sequence() <= sequenceAtStart
        && (earlier.contains(key(position))
            || earlier.contains(key(NUMBER_LANE, id.getBrokerSequenceId())));
  }

  /** Returns when the store has a record that covers the stored message. */
  Dispatch cover(Consumer consumer, Message message, Position position) throws IOException {
    Dispatch dispatch = new Dispatch(consumer, message.getMessageId());
    long key = key(position);
    CompletableFuture<?> awaited;
    synchronized (this) {
      dispatch.isRedelivery = isRedelivery(position, dispatch.id);
      note(dispatch, key);
      if (needsBlock(key, blockSize())) {
        int priority = Math.floorMod(message.getPriority(), PRIORITIES);
        consumer.from[priority] = key;
        consumer.to[priority] = key + blockSize();
        write();
      }
      awaited = commitOf(key);
    }
    marks.await(awaited);
    return dispatch;
  }

  /** The same for a message whose send is still under way. */
  Dispatch cover(Consumer consumer, Message message, PendingSend send) throws IOException {
    Dispatch dispatch = new Dispatch(consumer, message.getMessageId());
    dispatch.send = send;
    long key = key(NUMBER_LANE, dispatch.number);
    CompletableFuture<?> awaited;
    synchronized (this) {
      unstored.add(dispatch);
      numbersUsed++;
      if (needsBlock(key, numbersTo - numbersFrom)) {
        beginNumbers(key);
        write();
      }
      awaited = commitOf(key);
    }
    marks.await(awaited);
    return dispatch;
  }

  /**
   * All destinations share the broker's numbers, so the block grows with the gaps between this
   * queue's, unless no block would span them.
   */
  private void beginNumbers(long key) {
    long gap = Math.max(1, (key - numbersKey) / numbersUsed);
    long size = gap > MAX_BLOCK / 3 ? blockSize() : Math.min(gap * blockSize(), MAX_BLOCK);
    numbersKey = key;
    numbersUsed = 0;
    numbersFrom = key - size / 4; // the threads of several consumers arrive a little out of order
    numbersTo = numbersFrom + size;
  }

  private int blockSize() {
    return Math.max(MIN_BLOCK, Math.min(block, MAX_BLOCK));
  }

  private void note(Dispatch dispatch, long key) {
    dispatch.key = key;
    dispatch.isFirst = !dispatched.contains(key);
    dispatched.add(key, key + 1);
  }

  private boolean needsBlock(long key, long size) {
    return !isRecordKnown() || !record.contains(key) || !record.contains(key + size / 3);
  }

  /** A refused commit changes nothing, and a reopened store may have lost one. */
  private boolean isRecordKnown() {
    return !commit.isCompletedExceptionally() && marks.isCurrent(writtenTo);
  }

  private CompletableFuture<?> commitOf(long key) {
    return previous.contains(key) && !commit.isDone() ? WRITTEN : commit;
  }

  /** Ends a consumer that has left {@code prefetched} undelivered. */
  synchronized void detach(Consumer consumer, List<Dispatch> prefetched) {
    for (Dispatch dispatch : prefetched) {
      dispatch.isWithdrawn = true;
      if (dispatch.isFirst) {
        dispatched.remove(dispatch.key, dispatch.key + 1);
      }
    }
    notePositions(); // before another consumer gets these messages
    consumers.remove(consumer);
    block -= consumer.share;
    if (closeIsPending) {
      return;
    }
    long now = System.nanoTime();
    long owed = Math.max(0, closesPaidAt - now);
    closesPaidAt = now + owed + CLOSE_INTERVAL_NANOS;
    long delay = owed - (CLOSE_BURST - 1) * CLOSE_INTERVAL_NANOS;
    if (delay <= 0) {
      writeClose();
    } else {
      closeIsPending = true;
      CompletableFuture.delayedExecutor(delay, TimeUnit.NANOSECONDS).execute(this::writeClose);
    }
  }

  private synchronized void writeClose() {
    closeIsPending = false;
    if (consumers.isEmpty()) {
      writeExact();
    } else {
      write();
    }
  }

  /** Submits a record without blocks and without consumed messages, if that is a change. */
  synchronized void writeExact() {
    consumers.clear();
    numbersTo = numbersFrom;
    notePositions();
    prune();
    write();
  }

  /** Deletes the record of a queue or subscription that was removed. */
  synchronized void drop() {
    dropped = true;
    write();
  }

  private void write() {
    notePositions();
    if (dispatched.countRanges() > pruneAt) {
      prune();
    }
    RangeSet next = dropped ? new RangeSet() : nextRecord();
    if (!isRecordKnown() || !next.isSame(record)) {
      previous = commit.isDone() && isRecordKnown() ? record : new RangeSet();
      record = next;
      writtenTo = marks.store();
      commit = marks.submit(writtenTo, owner.key(), next.toBytes());
    }
  }

  private RangeSet nextRecord() {
    RangeSet next = dispatched.copy();
    next.addAll(earlier);
    for (Consumer consumer : consumers) {
      for (int priority = 0; priority < PRIORITIES; priority++) {
        next.add(consumer.from[priority], consumer.to[priority]);
      }
    }
    next.add(numbersFrom, numbersTo);
    for (Dispatch dispatch : unstored) {
      next.add(key(NUMBER_LANE, dispatch.number), key(NUMBER_LANE, dispatch.number + 1));
    }
    next.coarsen(MAX_RANGES);
    return next;
  }

  /** Names by position the messages that were stored after their dispatch. */
  private void notePositions() {
    unstored.removeIf(dispatch -> {
      CompletableFuture<Position> position = dispatch.send.position();
      boolean ended = position.isDone();
      if (ended && !position.isCompletedExceptionally() && !dispatch.isWithdrawn) {
        note(dispatch, key(position.join()));
      }
      return ended || dispatch.isWithdrawn;
    });
  }

  /** Forgets the messages of each lane up to the first one that is marked and still pending. */
  private void prune() {
    if (!earlier.isEmpty() || !dispatched.isEmpty()) {
      marks.attempt(this::prune);
    }
    dispatched.coarsen(MAX_RANGES);
    pruneAt = dispatched.countRanges() + PRUNE_AFTER_RANGES;
  }

  private void prune(MessageStore store) {
    boolean usesNumbers = earlier.ceiling(key(NUMBER_LANE, 0)) != Long.MAX_VALUE;
    boolean hasEarlier = false;
    for (int lane = 0; lane < owner.lanes(); lane++) {
      prune(store, earlier, lane);
      prune(store, dispatched, lane);
      hasEarlier |= usesNumbers && owner.firstPending(store, lane, 1) <= sequenceAtStart;
    }
    if (!hasEarlier) {
      earlier.remove(key(NUMBER_LANE, 0), Long.MAX_VALUE);
    }
  }

  private void prune(MessageStore store, RangeSet set, int lane) {
    long start = key(lane, 0);
    for (long first = set.ceiling(start); first < key(lane + 1, 0); first = set.ceiling(start)) {
      long pending = start + owner.firstPending(store, lane, first - start);
      if (pending <= first) {
        return;
      }
      set.remove(first, pending);
    }
  }
}
