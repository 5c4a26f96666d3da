package io.levee.leveldb.tools.repair.context;

import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.Keys;
import java.util.Optional;

/**
 * The store's id counters. If the head record is lost or may be outdated, ids above the highest
 * surviving one may have been used, so the counters skip ahead.
 */
public final class HeadRebuilder {

  /** How far a 64-bit number skips ahead. */
  public static final long LONG_SKIP = 1_000_000_000_000L;

  private static final int INT_SKIP = 1_000_000;

  private final HeadRecord old;
  private boolean outdated;
  private boolean producersForgotten;
  private long commitNumber;
  private long nextContent;
  private int nextDestination;
  private int nextSubscription;

  public HeadRebuilder(SourceRecords source) {
    byte[] key = Keys.store(HeadRecord.NAME);
    Optional<HeadRecord> found = source.find(key, HeadRecord::fromBytes);
    old = found.orElse(HeadRecord.FIRST);
    outdated = found.isEmpty() || source.isUncertain(key);
    producersForgotten = old.producersForgotten();
    commitNumber = old.commitNumber();
    nextContent = old.nextContentId() + (outdated ? LONG_SKIP : 0);
    nextDestination = old.nextDestinationId();
    nextSubscription = old.nextSubscriptionId();
  }

  /** The source's last commit, as far as its head tells. */
  public long oldCommitNumber() {
    return old.commitNumber();
  }

  public void sawDestination(int id) {
    outdated |= id >= old.nextDestinationId();
    nextDestination = Math.max(nextDestination, id + 1);
  }

  /** Subscriptions and consumer groups share their ids. */
  public void sawSubscription(int id) {
    outdated |= id >= old.nextSubscriptionId();
    nextSubscription = Math.max(nextSubscription, id + 1);
  }

  /** Delayed messages are numbered like bodies. */
  public void sawContent(long id) {
    nextContent = Math.max(nextContent, id + 1);
  }

  public void sawCommit(long number) {
    commitNumber = Math.max(commitNumber, number);
  }

  public long takeContentId() {
    return nextContent++;
  }

  /** A new id; all subscriptions and groups must have been seen. */
  public int takeSubscriptionId() {
    return nextSubscription++ + (outdated ? INT_SKIP : 0);
  }

  /** Whether producers with stored messages were evicted, so that a missing record is no damage. */
  public boolean hadEvictedProducers() {
    return old.producersForgotten();
  }

  public void noteUnknownProducer() {
    producersForgotten = true;
  }

  public HeadRecord toRecord() {
    int skip = outdated ? INT_SKIP : 0;
    return new HeadRecord(
        commitNumber + (outdated ? LONG_SKIP : 0),
        nextDestination + skip,
        nextContent,
        nextSubscription + skip,
        producersForgotten);
  }
}
