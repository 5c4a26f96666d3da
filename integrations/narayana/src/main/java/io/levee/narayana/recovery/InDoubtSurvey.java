package io.levee.narayana.recovery;

import com.arjuna.ats.arjuna.common.Uid;
import com.arjuna.ats.internal.jta.utils.XAUtils;
import com.arjuna.ats.jta.xa.XATxConverter;
import com.arjuna.ats.jta.xa.XidImple;
import io.levee.narayana.jdbc.PreparedBranch;
import io.levee.narayana.jdbc.RecoveryConnection;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;

/**
 * What one reachable database holds in doubt.
 *
 * @param branches those of this node or of a logged decision, whose transaction is not running
 * @param foreign those of other Narayana nodes
 */
record InDoubtSurvey(
    DatabaseWatch database,
    RecoveryConnection connection,
    Map<BranchId, PreparedBranch> branches,
    List<Xid> foreign) {

  /** Returns empty if the database cannot be asked. */
  static Optional<InDoubtSurvey> take(DatabaseWatch database, String node, Set<Uid> decisions) {
    RecoveryConnection connection = database.connection().orElse(null);
    if (connection == null) {
      return Optional.empty();
    }
    try {
      connection.terminateAbandoned();
      List<PreparedBranch> all = connection.list();
      Map<BranchId, PreparedBranch> branches = own(all, node, decisions);
      List<Xid> foreign =
          all.stream()
              .filter(branch -> !branch.inOtherDatabase())
              .map(PreparedBranch::xid)
              .filter(xid -> isNarayanas(xid) && !branches.containsKey(idOf(xid)))
              .toList();
      branches.values().removeIf(branch -> Decision.isRunning(transactionOf(branch.xid())));
      if (!branches.isEmpty()) { // a transaction may have ended since the first list
        branches.keySet().retainAll(own(connection.list(), node, decisions).keySet());
      }
      database.succeeded();
      return Optional.of(new InDoubtSurvey(database, connection, branches, foreign));
    } catch (SQLException | XAException | RuntimeException e) {
      database.failed(e);
      return Optional.empty();
    }
  }

  private static Map<BranchId, PreparedBranch> own(
      List<PreparedBranch> all, String node, Set<Uid> decisions) {
    Map<BranchId, PreparedBranch> branches = new LinkedHashMap<>();
    for (PreparedBranch branch : all) {
      Xid xid = branch.xid();
      if (isNarayanas(xid)
          && (decisions.contains(transactionOf(xid))
              || (!branch.inOtherDatabase() && node.equals(XAUtils.getXANodeName(xid))))) {
        branches.put(idOf(xid), branch);
      }
    }
    return branches;
  }

  private static boolean isNarayanas(Xid xid) {
    return xid.getFormatId() == XATxConverter.FORMAT_ID;
  }

  static Uid transactionOf(Xid xid) {
    return new XidImple(xid).getTransactionUid();
  }

  static BranchId idOf(Xid xid) {
    return new BranchId(
        xid.getFormatId(),
        Bytes.copyOf(xid.getGlobalTransactionId()),
        Bytes.copyOf(xid.getBranchQualifier()));
  }
}
