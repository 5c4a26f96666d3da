package io.levee.leveldb.change;

import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.SettledRecord;
import io.levee.leveldb.key.SubscriptionRecord;
import io.levee.store.Bytes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The mutable state of a subscription, changed under the writer lock. It includes unconfirmed
 * commits, so reads use {@link #confirmed}. The sweep may look at it, because it only proposes.
 */
public final class SubscriptionImage {

  private final int topicId;
  private final int id;
  private final Bytes name;
  private final Bytes data;
  private final SequenceRanges settledAhead = new SequenceRanges();
  private final Map<Long, Long> heldBytesBySequence = new HashMap<>();
  private Set<Long> touchedFirsts = new HashSet<>();
  private final ConfirmedSettlements confirmed = new ConfirmedSettlements();
  private Set<Long> unpublishedFirsts = new HashSet<>();
  private Map<Long, Boolean> unpublishedHolds = new HashMap<>();
  private long settledThrough;
  private long settledCount;
  private long settledBytes;
  private long heldBytes;
  private boolean ended;

  SubscriptionImage(int topicId, int id, SubscriptionRecord record) {
    this.topicId = topicId;
    this.id = id;
    this.name = record.name();
    this.data = record.data();
    this.settledThrough = record.settledThrough();
    this.settledCount = record.settledCount();
    this.settledBytes = record.settledBytes();
  }

  /** The number of its topic. */
  public int topicId() {
    return topicId;
  }

  /** Its number. */
  public int id() {
    return id;
  }

  /** Its name. */
  public Bytes name() {
    return name;
  }

  /** Whether {@code other} is a subscription of the same name of the same topic. */
  public boolean hasNameOf(SubscriptionImage other) {
    return topicId == other.topicId && name.equals(other.name);
  }

  /** Every message up to this sequence is settled. */
  public synchronized long settledThrough() {
    return settledThrough;
  }

  /** Whether the subscription has settled this message, or never needed it. */
  public synchronized boolean isSettled(long sequence) {
    return ended || sequence <= settledThrough || settledAhead.contains(sequence);
  }

  /** Gives the ranges up to {@code last} that it has not settled to {@code visitor}. */
  public synchronized void forEachUnsettled(long last, BiConsumer<Long, Long> visitor) {
    long[] next = {settledThrough + 1};
    settledAhead.forEachRange((first, through) -> {
      if (first > next[0]) {
        visitor.accept(next[0], first - 1);
      }
      next[0] = Math.max(next[0], through + 1);
    });
    if (next[0] <= last) {
      visitor.accept(next[0], last);
    }
  }

  /** Returns what readers see. */
  public ConfirmedSettlements confirmed() {
    return confirmed;
  }

  /** Returns what was restored or written since the last call. */
  public synchronized ConfirmedSettlements.Delta takeDelta() {
    Map<Long, Long> ranges = new HashMap<>();
    for (Long first : unpublishedFirsts) {
      ranges.put(first, settledAhead.lastOf(first));
    }
    Map<Long, Boolean> holds = unpublishedHolds;
    unpublishedFirsts = BatchBuffers.of(unpublishedFirsts);
    unpublishedHolds = new HashMap<>();
    return new ConfirmedSettlements.Delta(confirmed, settledThrough, ranges, holds);
  }

  /** Whether a prepared branch will settle the message of that sequence. */
  public synchronized boolean isHeld(long sequence) {
    return heldBytesBySequence.containsKey(sequence);
  }

  /** How many messages prepared branches will settle. */
  public synchronized long heldCount() {
    return heldBytesBySequence.size();
  }

  /** The bytes of the messages that prepared branches will settle. */
  public synchronized long heldBytes() {
    return heldBytes;
  }

  /**
   * Locks a message that a prepared branch will settle, unless it was since removed for all
   * subscriptions.
   */
  synchronized void hold(long sequence, long bytes) {
    if (isSettled(sequence)) {
      return;
    }
    heldBytesBySequence.put(sequence, bytes);
    heldBytes += bytes;
    unpublishedHolds.put(sequence, true);
  }

  /** Unlocks a message, because its branch has ended. */
  synchronized void release(long sequence) {
    Long bytes = heldBytesBySequence.remove(sequence);
    if (bytes != null) {
      heldBytes -= bytes;
      unpublishedHolds.put(sequence, false);
    }
  }

  /** Adds a range that was read from disk. */
  public synchronized void restoreSettled(long first, long last) {
    settledAhead.add(first, last, unpublishedFirsts::add);
  }

  /**
   * Settles one message. Everything below the topic's low watermark is gone for all subscriptions.
   */
  synchronized void settle(long sequence, long bytes, long topicLow) {
    release(sequence); // a message removed for all subscriptions is not locked
    settledCount++;
    settledBytes += bytes;
    if (topicLow - 1 > settledThrough) {
      settledThrough = settledAhead.skipFrom(topicLow, touchedFirsts::add) - 1;
    }
    if (sequence <= settledThrough) {
      return;
    }
    if (sequence == settledThrough + 1) {
      settledThrough = settledAhead.skipFrom(sequence + 1, touchedFirsts::add) - 1;
    } else {
      settledAhead.add(sequence, sequence, touchedFirsts::add);
    }
  }

  synchronized void settleEverything(DestinationImage topic) {
    settledThrough = topic.lastSequence();
    settledCount = topic.addedCount();
    settledBytes = topic.addedBytes();
    settledAhead.forEachFirst(touchedFirsts::add);
    settledAhead.clear();
  }

  synchronized void adjustSettledBytes(long delta) {
    settledBytes += delta;
  }

  /** Marks it as removed, so that a sweep that still has it sees no pending messages. */
  synchronized void end() {
    ended = true;
  }

  /** Writes the record and the ranges that changed since this was called last. */
  synchronized void writeTo(WriteSet out) {
    byte[] key = Keys.subscription(topicId, id);
    out.put(key, toRecord().toBytes(key));
    for (long first : touchedFirsts) {
      byte[] rangeKey = Keys.settled(topicId, id, first);
      long last = settledAhead.lastOf(first);
      if (last == 0) {
        out.delete(rangeKey);
      } else {
        out.put(rangeKey, new SettledRecord(last).toBytes(rangeKey));
      }
    }
    unpublishedFirsts.addAll(touchedFirsts);
    touchedFirsts = BatchBuffers.of(touchedFirsts);
  }

  /** Deletes the record and every range. */
  synchronized void deleteFrom(WriteSet out) {
    out.delete(Keys.subscription(topicId, id));
    settledAhead.forEachFirst(first -> out.delete(Keys.settled(topicId, id, first)));
    // Also the ranges that this batch removed or merged: nothing else will write them.
    touchedFirsts.forEach(first -> out.delete(Keys.settled(topicId, id, first)));
  }

  /** The state as it is written and as readers see it. */
  public synchronized SubscriptionRecord toRecord() {
    return new SubscriptionRecord(name, data, settledThrough, settledCount, settledBytes);
  }
}
