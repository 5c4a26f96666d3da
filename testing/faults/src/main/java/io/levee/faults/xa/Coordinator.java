package io.levee.faults.xa;

import com.arjuna.ats.arjuna.common.CoordinatorEnvironmentBean;
import com.arjuna.ats.arjuna.common.CoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.CoreEnvironmentBeanException;
import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.RecoveryEnvironmentBean;
import com.arjuna.ats.arjuna.common.Uid;
import com.arjuna.ats.arjuna.exceptions.ObjectStoreException;
import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import com.arjuna.ats.arjuna.recovery.RecoveryModule;
import com.arjuna.ats.arjuna.state.OutputObjectState;
import com.arjuna.ats.internal.arjuna.objectstore.ShadowNoFileLockStore;
import com.arjuna.ats.internal.arjuna.recovery.AtomicActionRecoveryModule;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTANodeNameXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTATransactionLogXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.XARecoveryModule;
import com.arjuna.ats.jta.common.JTAEnvironmentBean;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import io.levee.dtx.narayana.NamedResource;
import io.levee.dtx.narayana.ResourceNames;
import io.levee.faults.system.Child;
import io.levee.faults.xa.Moment.Step;
import io.levee.faults.xa.OrderTransaction.Manager;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Supplier;
import javax.sql.XAConnection;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** Plain Narayana and H2, without levee-narayana. An instance serves one thread. */
final class Coordinator implements Manager {

  private static final String NODE = "crash";
  private static final String DATABASE = "database";

  /** Branches that no log knows may belong to a transaction at work; here none is. */
  private static final int ORPHAN_AGE_MILLIS = 500;

  private final TransactionManager transactions =
      com.arjuna.ats.jta.TransactionManager.transactionManager();
  private final XAConnection database;
  private final Connection connection;
  private final XAResource resource;

  /** Connects to the database. */
  Coordinator(String url) throws SQLException {
    database = Database.dataSource(url).getXAConnection();
    connection = database.getConnection();
    resource =
        ObservedResource.named(DATABASE, database.getXAResource(), Halt.probe(DATABASE, false));
  }

  /** Makes this process the coordinator with the log in {@code directory}. Call it first. */
  static void open(Path directory) throws CoreEnvironmentBeanException {
    for (String store : new String[] {null, "communicationStore", "stateStore"}) {
      BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, store)
          .setObjectStoreDir(directory.toString());
    }
    BeanPopulator.getDefaultInstance(ObjectStoreEnvironmentBean.class)
        .setObjectStoreType(HaltingLog.class.getName());
    BeanPopulator.getDefaultInstance(CoreEnvironmentBean.class).setNodeIdentifier(NODE);
    BeanPopulator.getDefaultInstance(CoordinatorEnvironmentBean.class)
        .setTransactionStatusManagerEnable(false);
    JTAEnvironmentBean jta = BeanPopulator.getDefaultInstance(JTAEnvironmentBean.class);
    jta.setXaRecoveryNodes(List.of(NODE));
    jta.setOrphanSafetyInterval(ORPHAN_AGE_MILLIS);
    jta.setXAResourceRecordWrappingPlugin(new ResourceNames());
    jta.setXaResourceOrphanFilterClassNames(
        List.of(
            JTATransactionLogXAResourceOrphanFilter.class.getName(),
            JTANodeNameXAResourceOrphanFilter.class.getName()));
    RecoveryEnvironmentBean recovery =
        BeanPopulator.getDefaultInstance(RecoveryEnvironmentBean.class);
    recovery.setRecoveryListener(false);
    recovery.setRecoveryBackoffPeriod(1);
    recovery.setExpiryScannerClassNames(List.of());
    recovery.setRecoveryModuleClassNames(
        List.of(AtomicActionRecoveryModule.class.getName(), XARecoveryModule.class.getName()));
  }

  @Override
  public void transact(int timeoutSeconds, Child.Task task) throws Exception {
    transactions.setTransactionTimeout(timeoutSeconds);
    transactions.begin();
    try {
      task.run();
    } catch (Exception e) {
      transactions.rollback();
      throw e;
    }
    transactions.commit();
  }

  @Override
  public Transaction transaction() throws SystemException {
    return transactions.getTransaction();
  }

  @Override
  public Connection connect() throws RollbackException, SystemException {
    transaction().enlistResource(resource);
    return connection;
  }

  void disconnect() throws SQLException {
    database.close();
  }

  /**
   * After a scan, H2 rolls back the first branch that it is told to. For the next ones it silently
   * rolls back its own connection instead. So this resource scans before each rollback.
   */
  static XAResource recoveryResource(String url) throws SQLException {
    XAResource h2 = Database.dataSource(url).getXAConnection().getXAResource();
    return new NamedResource(DATABASE, new ObservedResource(h2, Halt.probe(DATABASE, false))) {
      @Override
      public void rollback(Xid xid) throws XAException {
        recover(TMSTARTRSCAN | TMENDRSCAN);
        super.rollback(xid);
      }
    };
  }

  /** Returns Narayana's recovery, which runs only when it is asked to scan. */
  static RecoveryManager recovery(Supplier<XAResource[]> resources) {
    RecoveryManager recovery = RecoveryManager.manager(RecoveryManager.DIRECT_MANAGEMENT);
    for (RecoveryModule module : recovery.getModules()) {
      if (module instanceof XARecoveryModule xa) {
        xa.addXAResourceRecoveryHelper(new RecoveryResources(resources));
      }
    }
    return recovery;
  }

  /**
   * The coordinator's log on disk, which tells before and after it notes or removes a decision.
   * Public because Narayana makes it from its name.
   */
  public static final class HaltingLog extends ShadowNoFileLockStore {

    /** Called by Narayana. */
    public HaltingLog(ObjectStoreEnvironmentBean settings) throws ObjectStoreException {
      super(settings);
    }

    @Override
    public boolean write_committed(Uid id, String type, OutputObjectState state)
        throws ObjectStoreException {
      Halt.at(Moment.before(Step.LOG_WRITE));
      boolean written = super.write_committed(id, type, state);
      Halt.at(Moment.after(Step.LOG_WRITE));
      return written;
    }

    @Override
    public boolean remove_committed(Uid id, String type) throws ObjectStoreException {
      Halt.at(Moment.before(Step.LOG_REMOVAL));
      boolean removed = super.remove_committed(id, type);
      Halt.at(Moment.after(Step.LOG_REMOVAL));
      return removed;
    }
  }
}
