package io.levee.faults.cluster.xa;

import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import io.levee.faults.cluster.BrokerInspector;
import io.levee.faults.xa.Coordinator;
import io.levee.faults.xa.Database;
import io.levee.faults.xa.Decisions;
import io.levee.system.TestCluster;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** Narayana's recovery over the database and the cluster. */
final class XaRecovery {

  /** A scan can be lost to the kill, and an orphaned branch must be seen twice. */
  private static final int MAX_SCANS = 4;

  private static final String IN_LOG = "in Narayana's log: ";

  private final TestCluster cluster;
  private final Database database;
  private final Path log;
  private final XAResource databaseResource;
  private final RecoveryManager manager;

  /** What is accepted, or has failed an earlier round. */
  private final Set<String> known = new HashSet<>();

  private volatile XAResource[] resources = {};

  XaRecovery(TestCluster cluster, Database database, Path log) throws SQLException {
    this.cluster = cluster;
    this.database = database;
    this.log = log;
    databaseResource = database.recoveryResource();
    manager = Coordinator.recovery(() -> resources);
  }

  /**
   * Narayana cannot learn the outcome of a one-phase commit that got no reply, and keeps a
   * heuristic record for the operator. No resource has a branch for it.
   */
  void acceptHeuristicRecord(Attempt onePhase) {
    known.add(IN_LOG + onePhase.id());
  }

  /** Scans until nothing is in doubt, and returns what is left. */
  List<String> run(Reconnect reconnect, Tripwire tripwire) throws Exception {
    List<String> left = inDoubt();
    for (int scan = 0; scan < MAX_SCANS && !left.isEmpty(); scan++) {
      try (BrokerConnection broker =
          new BrokerConnection("recovery", cluster, reconnect, tripwire)) {
        resources = new XAResource[] {databaseResource, broker.resource()};
        manager.scan();
      }
      left = inDoubt();
    }
    known.addAll(left);
    return left;
  }

  /** Describes the prepared branches of both resources, and the entries in Narayana's log. */
  private List<String> inDoubt() throws Exception {
    List<String> left = new ArrayList<>();
    for (Xid branch : new BrokerInspector(cluster).prepared()) {
      left.add("in doubt on the broker: " + branch);
    }
    database.inDoubt().forEach(name -> left.add("in doubt in the database: " + name));
    Decisions.in(log).forEach(name -> left.add(IN_LOG + name));
    left.removeAll(known);
    return left;
  }

  void terminate() {
    manager.terminate();
  }
}
