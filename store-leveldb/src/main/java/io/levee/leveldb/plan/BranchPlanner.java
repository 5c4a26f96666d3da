package io.levee.leveldb.plan;

import io.levee.leveldb.change.BranchChange.BranchPrepared;
import io.levee.leveldb.change.BranchImage;
import io.levee.leveldb.change.BranchImage.Held;
import io.levee.leveldb.change.BranchImage.Promised;
import io.levee.leveldb.change.DestinationImage;
import io.levee.leveldb.change.EntryOutline;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.SubscriptionImage;
import io.levee.leveldb.key.BranchRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.HoldRecord;
import io.levee.leveldb.key.PreparedRecord;
import io.levee.leveldb.key.PromiseRecord;
import io.levee.leveldb.plan.IdentityPlanner.Original;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.store.BranchInfo.State;
import io.levee.store.BranchOperation.Kind;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction.OnDuplicate;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Prepares an XA branch. Makes every check that can fail, writes bodies to their final keys, and
 * locks the messages that the commit will remove or move.
 */
final class BranchPlanner {

  private record Identified(int destinationId, MessageIdentity identity) {}

  private record Settled(SubscriptionImage subscription, long sequence) {}

  private final Draft draft;
  private final Map<Integer, PreparedRecord> messages = new TreeMap<>();
  private final Map<Integer, Held> holds = new TreeMap<>();
  private final Map<Integer, PromiseRecord> promises = new TreeMap<>();
  private final PromisePlanner others;
  private final Set<Integer> destinations = new TreeSet<>();
  private final Set<Identified> identities = new HashSet<>();
  private final Set<Position> taken = new HashSet<>();
  private final Set<Settled> settled = new HashSet<>();
  private int ordinal;
  private long commitBytes = 512;

  private BranchPlanner(Draft draft) {
    this.draft = draft;
    this.others = new PromisePlanner(draft);
  }

  /** The outcome is {@link Status#ABSENT} if the branch has nothing to commit. */
  static void prepare(Intent.Prepare intent, Draft draft) {
    draft
        .image()
        .branches()
        .find(intent.branch())
        .ifPresent(branch -> {
          throw new StoreException(
              Code.BRANCH_EXISTS,
              "Cannot prepare XA branch %s: it already exists in state %s. Use a new branch id."
                  .formatted(intent.branch(), branch.record().state()));
        });
    BranchPlanner planner = new BranchPlanner(draft);
    intent.work().forEach(planner::promise);
    planner.finish(intent);
  }

  private void finish(Intent.Prepare intent) {
    if (messages.isEmpty() && holds.isEmpty() && promisesNothing()) {
      draft.outcome(Status.ABSENT, null);
      return;
    }
    draft.requireWithinLimit(commitBytes);
    draft.promiseBytes(commitBytes);
    BranchRecord record =
        new BranchRecord(
            intent.branch(),
            State.PREPARED,
            draft.nowMillis(),
            0,
            intent.work().size(),
            commitBytes,
            List.copyOf(destinations),
            intent.owner());
    Map<Integer, Promised> promised = new TreeMap<>();
    promises.forEach((ordinal, promise) -> promised.put(ordinal, Promised.of(promise)));
    BranchImage branch =
        new BranchImage(
            draft.image().branches().nextNumber(),
            record,
            new TreeSet<>(messages.keySet()),
            holds,
            promised,
            others.appends());
    draft.add(new BranchPrepared(branch, messages, promises));
    draft.outcome(Status.APPLIED, null);
  }

  /** A branch that has only read values and writes nothing need not lock them. */
  private boolean promisesNothing() {
    return promises.values().stream().allMatch(promise -> promise.kind() == Kind.EXPECT);
  }

  /**
   * Counts the bytes that the commit will write for a message. A message that gets a new position
   * is rewritten, except for its chunks. For a removed message, only its keys are deleted.
   */
  private void countCommit(EntryOutline message, boolean placed) {
    EntryRecord entry = message.entry();
    commitBytes += 2L * entry.identity().map(identity -> identity.producer().size()).orElse(0);
    commitBytes += placed ? 256L + message.bytesInPlace() : 128L + 16L * entry.chunkCount();
  }

  private void promise(Intent intent) {
    switch (intent) {
      case Intent.Enqueue enqueue -> enqueue(enqueue, 0);
      case Intent.EnqueueDelayed delayed -> {
        long dueAtMillis = QueueDelayPlanner.dueAtMillis(delayed, draft);
        enqueue(
            new Intent.Enqueue(delayed.queue(), delayed.message(), OnDuplicate.REFUSE),
            dueAtMillis > draft.nowMillis() ? dueAtMillis : 0);
      }
      case Intent.Acknowledge acknowledge -> {
        if (!hold(Kind.ACKNOWLEDGE, acknowledge.position(), Optional.empty(), "")) {
          QueuePlanner.requireOptional(acknowledge);
        }
      }
      case Intent.AcknowledgeLease leased -> acknowledge(leased);
      case Intent.Move move -> {
        DestinationImage target = QueuePlanner.target(move, draft);
        hold(Kind.MOVE, move.position(), Optional.of(target), "");
      }
      case Intent.DeadLetter letter -> {
        DestinationImage channel = draft.require(Destination.deadLetterChannel(letter.channel()));
        hold(Kind.DEAD_LETTER, letter.position(), Optional.of(channel), letter.reason());
      }
      case Intent.Restore restore ->
          draft
              .entry(restore.position())
              .map(entry -> DeadLetterPlanner.target(restore, entry, draft))
              .ifPresent(target -> hold(Kind.RESTORE, restore.position(), Optional.of(target), ""));
      case Intent.Settle settle -> settle(settle);
      default -> {
        promises.put(
            ordinal, others.promise(ordinal, intent).orElseThrow(() -> notInBranch(intent)));
        commitBytes += 256 + 2 * intent.weightBytes();
      }
    }
    ordinal++;
  }

  private void acknowledge(Intent.AcknowledgeLease intent) {
    QueuePlanner.requireLeased(intent, draft);
    if (taken.contains(intent.position())) {
      throw QueuePlanner.lapsed(intent);
    }
    if (intent.removes()) {
      hold(Kind.ACKNOWLEDGE, intent.position(), Optional.empty(), "");
    }
  }

  private static StoreException notInBranch(Intent intent) {
    return new StoreException(
        Code.NOT_IN_BRANCH,
        ("The operation %s is not supported in an XA branch. Commit it in a local"
                + " transaction.")
            .formatted(intent.getClass().getSimpleName()));
  }

  private void enqueue(Intent.Enqueue intent, long dueAtMillis) {
    DestinationImage destination = draft.require(intent.destination());
    Message message = intent.message();
    QueuePlanner.check(destination, message, draft);
    Optional<Original> stored =
        IdentityPlanner.stored(message.identity(), destination, draft)
            .filter(original -> !taken.contains(original.position())); // removed earlier
    boolean first =
        message
            .identity()
            .map(identity -> identities.add(new Identified(destination.id(), identity)))
            .orElse(true);
    if (stored.isPresent() || !first) {
      if (intent.onDuplicate() == OnDuplicate.REFUSE) {
        throw QueuePlanner.duplicate(
            intent, stored.map(Original::toString).orElse("an earlier message of this XA branch"));
      }
      ContentPlanner.abandon(message.body(), draft);
      return;
    }
    destinations.add(destination.id());
    ContentPlanner.Placed body = ContentPlanner.placeApart(message.body(), draft);
    EntryRecord entry = QueuePlanner.entry(message, body, EntryRecord.DENSE, draft);
    countCommit(EntryOutline.of(entry), true);
    messages.put(ordinal, new PreparedRecord(destination.id(), message.lane(), entry, dueAtMillis));
  }

  /** Locks a message for the branch. Returns false if it does not exist. */
  private boolean hold(
      Kind kind, Position position, Optional<DestinationImage> target, String reason) {
    Optional<EntryOutline> message = draft.outline(position);
    if (message.isEmpty() || taken.contains(position)) {
      return false;
    }
    requireNoTopic(position);
    draft.requireFree(position);
    if (target.isPresent()) { // The commit rewrites the whole message, so it must be readable.
      var _ = draft.entry(position);
    }
    taken.add(position);
    countCommit(message.get(), target.isPresent());
    destinations.add(position.destinationId());
    target.ifPresent(image -> destinations.add(image.id()));
    int targetId = target.map(DestinationImage::id).orElse(0);
    HoldRecord record =
        new HoldRecord(kind, position, message.get().countedBytes(), 0, targetId, reason);
    holds.put(ordinal, new Held(record, Optional.empty()));
    return true;
  }

  /** Rejects a JMS topic's message: each subscription settles it separately. */
  private void requireNoTopic(Position position) {
    Destination place =
        draft.image().destination(position.destinationId()).orElseThrow().destination();
    if (place.kind() == Destination.Kind.TOPIC) {
      throw new StoreException(
          Code.WRONG_KIND,
          ("Cannot remove the message at %s from JMS topic %s in an XA branch. Settle it"
                  + " for a subscription instead.")
              .formatted(position, place));
    }
  }

  private void settle(Intent.Settle intent) {
    DestinationImage topic = SubscriptionPlanner.requireTopic(intent.topic(), draft);
    Optional<SubscriptionImage> found =
        draft.image().subscription(topic.id(), intent.subscription());
    if (found.isEmpty() || intent.sequence() < 1 || found.get().isSettled(intent.sequence())) {
      return;
    }
    Position position = new Position(topic.id(), 0, intent.sequence());
    Optional<EntryOutline> message = draft.outline(position);
    if (message.isEmpty()
        || taken.contains(position)
        || !settled.add(new Settled(found.get(), intent.sequence()))) {
      return;
    }
    SubscriptionPlanner.requireFree(found.get(), position, draft);
    countCommit(message.get(), false);
    destinations.add(topic.id());
    HoldRecord record =
        new HoldRecord(
            Kind.SETTLE, position, message.get().countedBytes(), found.get().id(), 0, "");
    holds.put(ordinal, new Held(record, found));
  }
}
