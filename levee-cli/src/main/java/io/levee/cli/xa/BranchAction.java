package io.levee.cli.xa;

import io.levee.activemq.schema.BranchParts;
import io.levee.activemq.schema.PartIndex;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.Operation;
import io.levee.leveldb.edit.Subject;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.BranchInfo.State;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;

/** What an operator can do to a branch whose transaction manager does not. */
enum BranchAction {
  COMMIT("Commit", "committed", Operation.Action.COMMIT),
  ROLLBACK("Roll back", "rolled back", Operation.Action.ROLLBACK),
  FORGET("Forget", "forgotten", Operation.Action.FORGET);

  private final String verb;
  private final String done;
  private final Operation.Action action;

  BranchAction(String verb, String done, Operation.Action action) {
    this.verb = verb;
    this.done = done;
    this.action = action;
  }

  Edit on(BranchId id) {
    return new Edit(Operation.of(action, new Subject.Branch(id)));
  }

  String verb() {
    return verb;
  }

  String done() {
    return done;
  }

  /** Whether {@code --all} selects a branch. Parts in doubt follow their owner instead. */
  boolean isFor(BranchInfo branch, PartIndex index) {
    return fitsState(branch)
        && (this == FORGET
            ? index.ownerOf(branch.id()).isEmpty()
            : !BranchParts.isPart(branch.id()));
  }

  private boolean fitsState(BranchInfo branch) {
    return (branch.state() == State.PREPARED) == (this != FORGET);
  }

  /** Throws unless this can be done to {@code branch}. */
  void requirePossible(BranchInfo branch, PartIndex index) {
    if (this == FORGET && fitsState(branch)) {
      index.requireForgettable(branch.id());
    } else {
      index.requireNotAPart(branch.id());
    }
    if (!fitsState(branch)) {
      throw refusal(branch);
    }
    if (this == COMMIT) {
      index.requireComplete(branch.id());
    }
  }

  /** What the branches are that this is for. */
  String subject() {
    return this == FORGET ? "heuristically completed" : "in-doubt";
  }

  /** Says why this is not for {@code branch}, and what is. */
  private StoreException refusal(BranchInfo branch) {
    return this == FORGET
        ? new StoreException(
            Code.BRANCH_IN_DOUBT,
            "Branch %s is still in doubt. Commit it or roll it back first.".formatted(branch.id()))
        : new StoreException(
            Code.BRANCH_FORCED,
            "Branch %s was %s at %s. Forget it once its transaction manager knows the outcome."
                .formatted(
                    branch.id(),
                    BranchLine.state(branch.state()),
                    BranchLine.iso(branch.endedAtMillis().orElseThrow())));
  }
}
