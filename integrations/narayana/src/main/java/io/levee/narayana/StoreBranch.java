package io.levee.narayana;

import com.arjuna.ats.arjuna.common.Uid;
import com.arjuna.ats.arjuna.coordinator.AbstractRecord;
import com.arjuna.ats.arjuna.coordinator.BasicAction;
import com.arjuna.ats.internal.jta.resources.arjunacore.XAResourceRecord;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionImple;
import io.levee.dtx.narayana.NamedResource;
import io.levee.narayana.jdbc.DatabaseBranch;
import io.levee.narayana.recovery.StoreIds;
import io.levee.store.MessageStore;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** A store's branch. It commits last, so that a consumer finds the rows of the same transaction. */
class StoreBranch extends NamedResource {

  private static final AtomicInteger ORDER = new AtomicInteger();

  private final MessageStore store;
  private final List<DatabaseBranch> databases;
  private volatile Xid started;

  /** {@code databases} grows as the transaction enlists them. */
  StoreBranch(RegisteredStore store, XAResource resource, List<DatabaseBranch> databases) {
    super(store.name(), resource);
    this.store = store.store();
    this.databases = databases;
  }

  final List<DatabaseBranch> databases() {
    return databases;
  }

  @Override
  public void start(Xid xid, int flags) throws XAException {
    super.start(xid, flags);
    started = xid;
  }

  /** Call it after the enlistment. */
  final void orderLast() {
    BasicAction.Current().add(new LateRecord());
  }

  /** Narayana continues after a resource has failed to commit. Recovery then commits both. */
  @Override
  public void commit(Xid xid, boolean onePhase) throws XAException {
    for (DatabaseBranch database : databases) {
      if (database.awaitsRecovery() && StoreIds.publishes(store, xid)) {
        XAException retry =
            new XAException("Recovery commits %s after the database %s".formatted(this, database));
        retry.errorCode = XAException.XA_RETRY;
        throw retry;
      }
    }
    super.commit(xid, onePhase);
  }

  /**
   * Replaces Narayana's record of this branch, and sorts after the ordinary ones once it is
   * prepared. Narayana's {@code LastResource} allows only one resource per transaction.
   */
  private final class LateRecord extends XAResourceRecord {
    private Uid late; // null before the prepare

    LateRecord() {
      super(TransactionImple.getTransaction(), StoreBranch.this, started, null);
    }

    @Override
    public boolean shouldReplace(AbstractRecord other) {
      return StoreBranch.this.equals(other.value());
    }

    @Override
    public int topLevelPrepare() {
      late = new Uid(new long[] {Long.MAX_VALUE, Long.MAX_VALUE}, 0, 0, ORDER.incrementAndGet());
      return super.topLevelPrepare();
    }

    @Override
    public Uid order() {
      return late == null ? super.order() : late;
    }
  }
}
