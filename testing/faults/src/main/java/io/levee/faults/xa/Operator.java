package io.levee.faults.xa;

import io.levee.dtx.XaResourceManager;
import io.levee.dtx.XaSession;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.util.Set;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Ends what a store has in doubt as the coordinator decided it, which shows in its log; before the
 * coordinator is there again.
 */
final class Operator {

  private Operator() {}

  static void endAll(Plan plan) throws IOException, XAException {
    Set<String> decided = Decisions.in(plan.log());
    StoreOptions options = StoreOptions.DEFAULT.withDiskReserveBytes(0);
    try (MessageStore store =
            LevelDbMessageStore.open(plan.rig().storeIn(plan.directory()), options);
        XaSession session = new XaResourceManager(store).openSession()) {
      int all = XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN;
      for (Xid xid : session.resource().recover(all)) {
        if (decided.contains(Decisions.fileOf(xid))) {
          store.dtx().forceCommit(branch(xid), receipt -> {});
        } else {
          store.dtx().forceRollback(branch(xid));
        }
      }
    }
  }

  private static BranchId branch(Xid xid) {
    return new BranchId(
        xid.getFormatId(),
        Bytes.copyOf(xid.getGlobalTransactionId()),
        Bytes.copyOf(xid.getBranchQualifier()));
  }
}
