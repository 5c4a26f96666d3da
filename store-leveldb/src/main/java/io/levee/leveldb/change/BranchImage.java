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
 * A branch, as it was prepared or as an operator left it. Immutable, so that readers are shown it
 * as it is.
 *
 * @param number its place in the order of the prepares
 * @param record what is written of it
 * @param prepared the ordinals of the messages that it will store
 * @param holds the messages that it holds, by ordinal
 * @param promises what it will do in collections and topics, by ordinal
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
   * A message that a branch holds.
   *
   * @param record where it lies, and what the commit does with it
   * @param subscription the subscription that settles it, if it is held for one only
   */
  public record Held(HoldRecord record, Optional<SubscriptionImage> subscription) {}

  /**
   * What a branch will do in a collection or in a topic that keeps its messages; the rest of it is
   * read when it does.
   *
   * @param kind what
   * @param placeId the collection or the topic
   * @param heldKeys the keys of the store that nobody else may write meanwhile; nor decide from,
   *     unless this one only reads them as well
   */
  public record Promised(BranchOperation.Kind kind, int placeId, List<Bytes> heldKeys) {

    /** Of what is written for it. */
    public static Promised of(PromiseRecord record) {
      return new Promised(record.kind(), record.placeId(), record.heldKeys());
    }

    /** Whether it holds what it has decided from, and writes nothing. */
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

  /** The same after an operator ended it: it holds nothing. */
  BranchImage forced(BranchRecord outcome) {
    return new BranchImage(number, outcome, Collections.emptySortedSet(), Map.of(), Map.of());
  }

  /** Whether it will do something in a collection, or else in a topic that keeps its messages. */
  boolean needs(boolean collection, int placeId) {
    return promises.values().stream()
        .anyMatch(each -> each.placeId() == placeId && each.inCollection() == collection);
  }

  /** Whether it has promised to settle something for a subscription. */
  public boolean settlesFor(SubscriptionImage subscription) {
    return holds.values().stream()
        .flatMap(held -> held.subscription().stream())
        .anyMatch(settling -> settling.id() == subscription.id());
  }

  /** Those messages that are held for everybody. */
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
