package io.levee.leveldb.tools.check;

import static io.levee.leveldb.tools.check.findings.CheckFindings.destinationName;

import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.key.BranchRecord;
import io.levee.leveldb.key.HoldRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyText;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PreparedRecord;
import io.levee.leveldb.key.PromiseRecord;
import io.levee.leveldb.tools.check.findings.CheckFindings;
import io.levee.store.BranchInfo.State;
import io.levee.store.BranchOperation.Kind;
import io.levee.store.Position;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Checks XA branches, their prepared operations and the messages that they hold. */
final class BranchCheck {

  private final SurvivingRecords records;
  private final CheckFindings findings;
  private final BodyCheck bodies;
  private final Map<Long, BranchRecord> branches = new HashMap<>();
  private final Set<Long> promising = new HashSet<>();
  private final Set<Position> held = new HashSet<>();

  BranchCheck(SurvivingRecords records, CheckFindings findings, BodyCheck bodies) {
    this.records = records;
    this.findings = findings;
    this.bodies = bodies;
  }

  /** Checks every branch, and notes the bodies that it owns in {@code bodies}. */
  void run() {
    Keys.branchFences().stream()
        .filter(fence -> records.isMissing(fence))
        .forEach(fence -> findings.add("the fence %s is missing", KeyText.key(fence)));
    records.forEach(
        Keys.branches(KeyFamily.BRANCH),
        (key, value) -> branches.put(Keys.branchOf(key), BranchRecord.fromBytes(key, value)));
    records.forEach(
        Keys.branches(KeyFamily.PREPARED),
        (key, value) -> {
          checkOwner(key);
          checkPrepared(key, PreparedRecord.fromBytes(key, value));
        });
    records.forEach(
        Keys.branches(KeyFamily.HOLD),
        (key, value) -> {
          checkOwner(key);
          checkHold(key, HoldRecord.fromBytes(key, value));
        });
    records.forEach(
        Keys.branches(KeyFamily.PROMISE),
        (key, value) -> {
          checkOwner(key);
          checkPlace(key, PromiseRecord.fromBytes(key, value));
        });
    branches.forEach(this::checkPromise);
  }

  private void checkOwner(byte[] key) {
    BranchRecord branch = branches.get(Keys.branchOf(key));
    promising.add(Keys.branchOf(key));
    if (branch == null && findings.isDamaged(KeyFamily.BRANCH)) {
      return; // the branch's record may be among the damaged ones
    }
    if (branch == null || branch.state() != State.PREPARED) {
      findings.add("%s belongs to no prepared branch", key);
    } else if (Keys.ordinalOfOperation(key) >= branch.operations()) {
      findings.add("%s is beyond the %d operations of its branch", key, branch.operations());
    }
  }

  private void checkPrepared(byte[] key, PreparedRecord message) {
    bodies.noteOwner(message.entry());
    checkNeeds(key, message.destinationId());
  }

  private void checkHold(byte[] key, HoldRecord hold) {
    checkNeeds(key, hold.position().destinationId());
    if (hold.targetId() != 0) {
      checkNeeds(key, hold.targetId());
    }
    if (hold.kind() == Kind.SETTLE) {
      return; // a held acknowledgement neither excludes others nor keeps the message
    }
    if (!held.add(hold.position())) {
      findings.add("%s holds %s, which is already held", key, hold.position());
    }
    if (records.isMissing(Keys.entry(hold.position())) && !findings.isDamaged(KeyFamily.ENTRY)) {
      findings.add("%s holds %s, which is missing", key, hold.position());
    }
  }

  private void checkPlace(byte[] key, PromiseRecord promise) {
    byte[] place =
        switch (promise.kind()) {
          case PUT, DELETE, EXPECT -> Keys.collection(promise.placeId());
          default -> Keys.topic(promise.placeId());
        };
    if (records.isMissing(place)) {
      findings.add("%s needs %s, which is missing", key, place);
    }
  }

  private void checkNeeds(byte[] key, int destinationId) {
    BranchRecord branch = branches.get(Keys.branchOf(key));
    if (branch != null && !branch.destinations().contains(destinationId)) {
      findings.add(
          "%s needs %s, which its branch record does not list",
          key, destinationName(destinationId));
    }
  }

  private void checkPromise(long number, BranchRecord branch) {
    if (branch.state() == State.PREPARED && !promising.contains(number) && arePromisesKnown()) {
      findings.add("the prepared branch %s has no operations", branch.id());
    }
    for (int destinationId : branch.destinations()) {
      if (records.isMissing(Keys.counters(destinationId))) {
        findings.add(
            "the branch %s needs %s, which is missing",
            branch.id(), destinationName(destinationId));
      }
    }
  }

  private boolean arePromisesKnown() {
    return !findings.isDamaged(KeyFamily.PREPARED)
        && !findings.isDamaged(KeyFamily.HOLD)
        && !findings.isDamaged(KeyFamily.PROMISE);
  }
}
