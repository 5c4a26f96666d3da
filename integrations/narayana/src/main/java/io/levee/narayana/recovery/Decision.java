package io.levee.narayana.recovery;

import com.arjuna.ats.arjuna.AtomicAction;
import com.arjuna.ats.arjuna.common.Uid;
import com.arjuna.ats.arjuna.coordinator.AbstractRecord;
import com.arjuna.ats.arjuna.coordinator.ActionManager;
import com.arjuna.ats.arjuna.coordinator.ActionStatus;
import com.arjuna.ats.arjuna.coordinator.TwoPhaseOutcome;
import com.arjuna.ats.arjuna.exceptions.ObjectStoreException;
import com.arjuna.ats.arjuna.objectstore.RecoveryStore;
import com.arjuna.ats.arjuna.objectstore.StateStatus;
import com.arjuna.ats.arjuna.objectstore.StoreManager;
import com.arjuna.ats.arjuna.recovery.RecoverAtomicAction;
import com.arjuna.ats.arjuna.state.InputObjectState;
import com.arjuna.ats.internal.arjuna.common.UidHelper;
import com.arjuna.ats.internal.jta.resources.arjunacore.XAResourceRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** An entry of the transaction log: the decision to commit, and the branches that it awaits. */
final class Decision extends RecoverAtomicAction {

  private static final String TYPE = new AtomicAction().type();

  /** Reads the entry. That asks {@link ResourceScan} for the resource of each branch. */
  Decision(Uid transaction) {
    super(transaction, ActionStatus.COMMITTED);
  }

  /** Lists the entries of transactions that are not running. */
  static Set<Uid> list(RecoveryStore log) throws ObjectStoreException, IOException {
    InputObjectState listed = new InputObjectState();
    if (!log.allObjUids(TYPE, listed)) {
      throw new IOException("Narayana cannot list its transaction log.");
    }
    Set<Uid> transactions = new LinkedHashSet<>();
    for (Uid next = UidHelper.unpackFrom(listed);
        next.notEquals(Uid.nullUid());
        next = UidHelper.unpackFrom(listed)) {
      if (!isRunning(next) && exists(next)) {
        transactions.add(next);
      }
    }
    return transactions;
  }

  /** Ask this before {@link #exists}: a transaction updates its entry before it stops running. */
  static boolean isRunning(Uid transaction) {
    return ActionManager.manager().get(transaction) != null;
  }

  static boolean exists(Uid transaction) throws ObjectStoreException {
    return StoreManager.getRecoveryStore().currentState(transaction, TYPE)
        != StateStatus.OS_UNKNOWN;
  }

  /** Returns how many branches have yet to commit. One with a heuristic outcome never will. */
  int awaitedCount() {
    return preparedList == null ? 0 : preparedList.size();
  }

  /** Returns those of the awaited branches that are in a database. */
  List<LoggedBranch> databaseBranches() {
    List<LoggedBranch> branches = new ArrayList<>();
    for (XAResourceRecord logged : awaited()) {
      if (logged.value() instanceof LoggedBranch branch) {
        branches.add(branch);
      }
    }
    return branches;
  }

  /**
   * Makes the replay commit the stores after the other resources. With {@code withhold}, a store
   * that would publish something is left out, and stays in the entry like a failed resource.
   */
  void orderStoresLast(StoreIds stores, boolean withhold) {
    for (XAResourceRecord logged : awaited()) {
      if (!(logged.value() instanceof LoggedBranch)
          && stores.publishes(logged.getJndiName(), logged.getXid())) {
        preparedList.remove(logged);
        (withhold ? failedList : preparedList).putRear(logged);
      }
    }
  }

  private List<XAResourceRecord> awaited() {
    List<XAResourceRecord> records = new ArrayList<>();
    for (AbstractRecord next = preparedList == null ? null : preparedList.peekFront();
        next != null;
        next = preparedList.peekNext(next)) {
      if (next instanceof XAResourceRecord logged
          && logged.getHeuristic() == TwoPhaseOutcome.FINISH_OK) {
        records.add(logged);
      }
    }
    return records;
  }
}
