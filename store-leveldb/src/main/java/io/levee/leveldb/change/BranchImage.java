package io.levee.leveldb.change;

import io.levee.leveldb.key.BranchRecord;
import io.levee.leveldb.key.HoldRecord;
import io.levee.leveldb.key.PromiseRecord;
import io.levee.store.BranchOperation;
import io.levee.store.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/**
 * An XA branch that is prepared, or that an operator has ended. Immutable, so readers can share it.
 *
 * @param number its rank in prepare order
 * @param record its stored record
 * @param prepared the ordinals of the messages that it will store
 * @param holds the messages that it has locked, by ordinal
 * @param promises its operations on collections and log topics, by ordinal
 * @param appends the callers that await positions, by ordinal; none after a restart
 */
public record BranchImage(
    long number,
    BranchRecord record,
    SortedSet<Integer> prepared,
    Map<Integer, Held> holds,
    Map<Integer, Promised> promises,
    Map<Integer, PromisedAppend> appends) {

  /**
   * A message that a branch has locked.
   *
   * @param record its position, and what the commit does with it
   * @param subscription the subscription that settles it, if it is locked for only one
   */
  public record Held(HoldRecord record, Optional<SubscriptionImage> subscription) {}

  /**
   * The summary of a prepared operation on a collection or log topic. The commit reads the rest
   * from disk.
   *
   * @param kind the kind of operation
   * @param placeId the collection or the topic
   * @param heldKeys the store keys that no other transaction may write meanwhile, nor read, unless
   *     this operation also only reads them
   */
  public record Promised(BranchOperation.Kind kind, int placeId, List<Bytes> heldKeys) {

    /** Summarizes a stored record. */
    public static Promised of(PromiseRecord record) {
      return new Promised(record.kind(), record.placeId(), record.heldKeys());
    }

    /** Whether it only locks what it has read, and writes nothing. */
    boolean onlyReads() {
      return kind == BranchOperation.Kind.EXPECT;
    }

    /** Whether it is about a collection; otherwise it is about a topic. */
    boolean inCollection() {
      return switch (kind) {
        case PUT, DELETE, EXPECT -> true;
        default -> false;
      };
    }
  }

  public BranchImage {
    holds = Map.copyOf(holds);
    promises = Map.copyOf(promises);
    appends = Map.copyOf(appends);
  }

  /** A branch whose positions no caller awaits. */
  public BranchImage(
      long number,
      BranchRecord record,
      SortedSet<Integer> prepared,
      Map<Integer, Held> holds,
      Map<Integer, Promised> promises) {
    this(number, record, prepared, holds, promises, Map.of());
  }

  /** Returns this branch after an operator has ended it, with no locks. */
  BranchImage forced(BranchRecord outcome) {
    return new BranchImage(number, outcome, Collections.emptySortedSet(), Map.of(), Map.of());
  }

  /** Whether it has an operation on the given collection or log topic. */
  boolean needs(boolean collection, int placeId) {
    return promises.values().stream()
        .anyMatch(each -> each.placeId() == placeId && each.inCollection() == collection);
  }

  /** Whether it will settle a message for the subscription. */
  public boolean settlesFor(SubscriptionImage subscription) {
    return holds.values().stream()
        .flatMap(held -> held.subscription().stream())
        .anyMatch(settling -> settling.id() == subscription.id());
  }

  /** Returns the messages that it has locked for all consumers. */
  public List<HoldRecord> heldInPlace() {
    List<HoldRecord> inPlace = new ArrayList<>(holds.size());
    for (Held held : holds.values()) {
      if (held.subscription().isEmpty()) {
        inPlace.add(held.record());
      }
    }
    return inPlace;
  }
}
