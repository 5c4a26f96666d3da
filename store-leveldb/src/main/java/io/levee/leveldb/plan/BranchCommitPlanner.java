package io.levee.leveldb.plan;

import io.levee.leveldb.change.BranchChange.BranchEnded;
import io.levee.leveldb.change.BranchChange.PreparedBodyErased;
import io.levee.leveldb.change.BranchImage;
import io.levee.leveldb.change.BranchImage.Held;
import io.levee.leveldb.change.DestinationImage;
import io.levee.leveldb.change.EntryChange.EntryAdded;
import io.levee.leveldb.change.EntryOutline;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.SubscriptionImage;
import io.levee.leveldb.key.DelayedEntryRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PreparedRecord;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.plan.IdentityPlanner.Original;
import io.levee.leveldb.plan.draft.CorruptionErrors;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo.State;
import io.levee.store.Position;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.time.Instant;
import java.util.Optional;

/** Commits or rolls back a prepared XA branch, atomically. */
final class BranchCommitPlanner {

  private BranchCommitPlanner() {}

  static void commit(Intent.CommitBranch intent, Draft draft) {
    BranchImage branch = requirePrepared(intent.branch(), draft);
    draft.keepPromise();
    for (int ordinal = 0; ordinal < branch.record().operations(); ordinal++) {
      if (branch.prepared().contains(ordinal)) {
        store(prepared(branch, ordinal, draft), draft);
      } else if (branch.holds().containsKey(ordinal)) {
        take(branch.holds().get(ordinal), draft);
      } else if (branch.promises().containsKey(ordinal)) {
        PromisePlanner.keep(branch, ordinal, draft);
      } else {
        draft.outcome(Status.ABSENT, null);
      }
    }
    end(branch, intent.forced(), State.FORCED_COMMIT, draft);
  }

  private static PreparedRecord prepared(BranchImage branch, int ordinal, Draft draft) {
    return draft
        .image()
        .branches()
        .prepared()
        .find(branch, ordinal)
        .orElseGet(() -> read(Keys.prepared(branch.number(), ordinal), draft));
  }

  private static PreparedRecord read(byte[] key, Draft draft) {
    return draft
        .get(key)
        .map(stored -> PreparedRecord.fromBytes(key, stored))
        .orElseThrow(() -> Seal.corrupt(key, "it is missing"));
  }

  /** If the identity was stored since the prepare, it is the same message: a duplicate. */
  private static void store(PreparedRecord message, Draft draft) {
    DestinationImage destination = destination(message.destinationId(), draft);
    EntryRecord entry = message.entry();
    Optional<Original> stored = IdentityPlanner.stored(entry.identity(), destination, draft);
    if (stored.isPresent()) {
      draft.add(new PreparedBodyErased(message));
      draft.outcome(Status.DUPLICATE, stored.get().position());
      return;
    }
    if (message.dueAtMillis() > draft.nowMillis()) {
      DelayedEntryRecord job = new DelayedEntryRecord(message.lane(), entry);
      QueueDelayPlanner.delay(destination.id(), job, message.dueAtMillis(), draft);
      return;
    }
    Position position = draft.nextPosition(destination, message.lane());
    long link = draft.linkToPrevious(destination, position);
    EntryRecord placed = entry.stored(draft.nowMillis(), link);
    draft.add(new EntryAdded(position, placed, destination.expiryIndexed()));
    IdentityPlanner.advance(entry.identity(), draft);
    draft.outcome(Status.APPLIED, position);
  }

  private static void take(Held held, Draft draft) {
    Position position = held.record().position();
    boolean there =
        switch (held.record().kind()) {
          case ACKNOWLEDGE, SETTLE -> remove(held, position, draft);
          default -> relocate(held, position, draft);
        };
    if (!there) {
      draft.outcome(Status.ABSENT, position); // a JMS topic drops unneeded messages
    }
  }

  private static boolean remove(Held held, Position position, Draft draft) {
    // An unreadable message that is set aside stays, and no consumer gets it again.
    Optional<EntryOutline> outline =
        CorruptionErrors.isSetAside(Keys.entry(position), draft)
            ? CorruptionErrors.readUnlessCorrupt(() -> draft.outline(position))
                .orElse(Optional.empty())
            : draft.outline(position);
    if (outline.isEmpty()) {
      return false;
    }
    if (held.subscription().isPresent()) {
      return settle(held.subscription().get(), position, outline.get(), draft);
    }
    QueuePlanner.remove(position, outline.get(), false, draft);
    draft.outcome(Status.APPLIED, position);
    return true;
  }

  private static boolean settle(
      SubscriptionImage subscription, Position position, EntryOutline outline, Draft draft) {
    if (draft.isSettled(subscription, position.sequence())) {
      return false;
    }
    SubscriptionPlanner.settle(subscription, position, outline, draft);
    SubscriptionPlanner.removeWhenUnneeded(position, outline, draft);
    draft.outcome(Status.APPLIED, position);
    return true;
  }

  private static boolean relocate(Held held, Position position, Draft draft) {
    Optional<EntryRecord> entry = draft.entry(position);
    if (entry.isEmpty()) {
      return false;
    }
    DestinationImage target = destination(held.record().targetId(), draft);
    switch (held.record().kind()) {
      case MOVE -> QueuePlanner.move(position, entry.get(), target, draft);
      case DEAD_LETTER ->
          DeadLetterPlanner.giveUp(position, entry.get(), target, held.record().reason(), draft);
      case RESTORE -> DeadLetterPlanner.putBack(position, entry.get(), target, draft);
      default -> throw new IllegalStateException("Not a hold that moves a message: " + held);
    }
    return true;
  }

  /** The destination must exist, because one that a branch needs cannot be removed. */
  private static DestinationImage destination(int id, Draft draft) {
    return draft
        .image()
        .destination(id)
        .orElseThrow(() ->
            Seal.corrupt(
                Keys.counters(id), "it is missing, but a prepared XA branch refers to it"));
  }

  /**
   * The body of an unreadable message may be left on disk. Otherwise the branch could never end.
   */
  static void rollback(Intent.RollbackBranch intent, Draft draft) {
    BranchImage branch = requirePrepared(intent.branch(), draft);
    draft.keepPromise();
    for (int ordinal : branch.prepared()) {
      CorruptionErrors.readUnlessCorrupt(() -> prepared(branch, ordinal, draft))
          .ifPresent(message -> draft.add(new PreparedBodyErased(message)));
    }
    PromisePlanner.giveBack(branch, intent.forced(), draft);
    end(branch, intent.forced(), State.FORCED_ROLLBACK, draft);
    draft.outcome(Status.APPLIED, null);
  }

  static void forget(Intent.ForgetBranch intent, Draft draft) {
    BranchImage branch = require(intent.branch(), draft);
    if (branch.record().state() == State.PREPARED) {
      throw new StoreException(
          Code.BRANCH_IN_DOUBT,
          "Cannot forget XA branch %s: it is still in doubt. Commit it or roll it back."
              .formatted(intent.branch()));
    }
    draft.add(new BranchEnded(branch, Optional.empty()));
    draft.outcome(Status.APPLIED, null);
  }

  private static void end(BranchImage branch, boolean forced, State outcome, Draft draft) {
    draft.add(
        new BranchEnded(
            branch,
            forced
                ? Optional.of(branch.record().forced(outcome, draft.nowMillis()))
                : Optional.empty()));
  }

  private static BranchImage requirePrepared(BranchId id, Draft draft) {
    BranchImage branch = require(id, draft);
    if (branch.record().state() != State.PREPARED) {
      throw new StoreException(
          Code.BRANCH_FORCED,
          ("XA branch %s was already %s heuristically by an operator at %s. Forget the"
                  + " branch to remove its record.")
              .formatted(
                  id,
                  branch.record().state() == State.FORCED_COMMIT ? "committed" : "rolled back",
                  Instant.ofEpochMilli(branch.record().endedAtMillis())));
    }
    return branch;
  }

  private static BranchImage require(BranchId id, Draft draft) {
    return draft
        .image()
        .branches()
        .find(id)
        .orElseThrow(() ->
            new StoreException(
                Code.UNKNOWN_BRANCH,
                ("Unknown XA branch %s: it was never prepared in this store, or is already"
                        + " completed.")
                    .formatted(id)));
  }
}
