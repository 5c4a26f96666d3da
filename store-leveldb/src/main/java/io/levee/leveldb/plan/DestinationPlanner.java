package io.levee.leveldb.plan;

import io.levee.leveldb.change.BranchTable;
import io.levee.leveldb.change.CollectionChange.CollectionDeclared;
import io.levee.leveldb.change.CollectionChange.CollectionRemoved;
import io.levee.leveldb.change.DestinationChange.DestinationDeclared;
import io.levee.leveldb.change.DestinationChange.DestinationPurged;
import io.levee.leveldb.change.DestinationChange.DestinationRemoved;
import io.levee.leveldb.change.DestinationChange.LanesAdded;
import io.levee.leveldb.change.DestinationImage;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.SubscriptionChange.SubscriptionRemoved;
import io.levee.leveldb.key.CollectionRecord;
import io.levee.leveldb.key.DestinationRecord;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.leveldb.plan.draft.Limits;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.PriorityLanes;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.Optional;

/** Declares, removes and purges destinations. */
final class DestinationPlanner {

  private DestinationPlanner() {}

  static void declare(Intent.Declare intent, Draft draft) {
    Destination destination = intent.destination();
    Optional<DestinationImage> existing = draft.image().destination(destination);
    if (existing.isPresent()) {
      requireSame(existing.get(), intent.options(), draft);
      draft.outcome(Status.ABSENT, null);
      return;
    }
    check(destination, intent.options(), draft.limits());
    int id = draft.image().head().nextDestinationId();
    DestinationRecord record = new DestinationRecord(id, intent.options(), draft.nowMillis());
    draft.add(new DestinationDeclared(destination, record));
    draft.outcome(Status.APPLIED, null);
  }

  private static void requireSame(
      DestinationImage existing, DestinationOptions options, Draft draft) {
    boolean asBeforePriorities =
        marker(existing, draft).isPresent() && existing.options().withLanes(1).equals(options);
    if (!existing.options().equals(options) && !asBeforePriorities) {
      throw new StoreException(
          Code.OPTIONS_DIFFER,
          ("Cannot declare %s with %s: it already exists with %s. Use the same options,"
                  + " or remove it first.")
              .formatted(existing.destination(), options, existing.options()));
    }
  }

  private static void check(Destination destination, DestinationOptions options, Limits limits) {
    checkName(destination.name(), limits);
    options.deadLetterChannel().ifPresent(channel -> checkName(channel, limits));
    boolean singleLane = destination.kind() != Destination.Kind.QUEUE;
    if (singleLane && options.lanes() > 1) {
      throw new StoreException(
          Code.WRONG_KIND,
          "Cannot declare %s with %d lanes: only queues can have more than one lane."
              .formatted(destination, options.lanes()));
    }
  }

  private static void checkName(String name, Limits limits) {
    limits.checkLength("destination name", Bytes.utf8(name));
  }

  /** The messages of lane 0 stay as they are: an entry without a link covers only itself. */
  static void addPriorityLanes(Intent.AddPriorityLanes intent, Draft draft) {
    DestinationImage queue = draft.require(intent.queue());
    if (queue.laneCount() > 1) {
      draft.outcome(Status.ABSENT, null);
      return;
    }
    DestinationOptions options = queue.options().withLanes(PriorityLanes.COUNT);
    check(intent.queue(), options, draft.limits());
    draft.add(
        new LanesAdded(
            intent.queue(), new DestinationRecord(queue.id(), options, queue.createdAtMillis())));
    if (marker(queue, draft).isEmpty()) {
      draft.add(
          new CollectionDeclared(
              draft.image().collections().nextId(),
              CollectionRecord.empty(PriorityLanes.marker(intent.queue()), draft.nowMillis())));
    }
    draft.outcome(Status.APPLIED, null);
  }

  private static Optional<Integer> marker(DestinationImage queue, Draft draft) {
    return draft.image().collections().find(PriorityLanes.marker(queue.destination()));
  }

  static void remove(Intent.Remove intent, Draft draft) {
    Optional<DestinationImage> existing = draft.image().destination(intent.destination());
    if (existing.isEmpty() || (intent.onlyIfEmpty() && size(existing.get()) > 0)) {
      draft.outcome(Status.ABSENT, null);
      return;
    }
    requireNoBranch(existing.get(), draft);
    draft.keepPromise(); // no size limit, however many settled ranges there are
    draft
        .image()
        .subscriptions(existing.get().id())
        .forEach(subscription -> draft.add(new SubscriptionRemoved(subscription)));
    marker(existing.get(), draft).ifPresent(id -> draft.add(new CollectionRemoved(id)));
    draft.add(new DestinationRemoved(existing.get()));
    draft.outcome(Status.APPLIED, null);
  }

  /**
   * A prepared branch must be able to commit, so its messages and destinations cannot be removed.
   */
  private static void requireNoBranch(DestinationImage destination, Draft draft) {
    BranchTable branches = draft.image().branches();
    branches
        .firstNeeding(destination.id())
        .ifPresent(branch -> {
          throw new StoreException(
              Code.BRANCH_IN_DOUBT,
              ("Cannot remove or purge %s while prepared XA branches use it (%d in total,"
                      + " the first is %s). Commit them or roll them back first.")
                  .formatted(
                      destination.destination(),
                      branches.countNeeding(destination.id()),
                      branch.record().id()));
        });
  }

  static void purge(Intent.Purge intent, Draft draft) {
    DestinationImage destination = draft.require(intent.destination());
    if (intent.lastSequence().isPresent()
        && (destination.lastSequence() > intent.lastSequence().getAsLong()
            || destination.schedule().jobs() > 0
            || draft.image().branches().firstNeeding(destination.id()).isPresent())) {
      draft.outcome(Status.ABSENT, null);
      return;
    }
    requireNoBranch(destination, draft);
    intent.counted().accept(size(destination));
    draft.add(new DestinationPurged(destination.id()));
    draft.outcome(Status.APPLIED, null);
  }

  private static long size(DestinationImage destination) {
    return destination.toRecord().count() + destination.schedule().jobs();
  }
}
