package io.levee.examples;

import com.arjuna.ats.arjuna.common.CoordinatorEnvironmentBean;
import com.arjuna.ats.arjuna.common.CoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.CoreEnvironmentBeanException;
import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.RecoveryEnvironmentBean;
import com.arjuna.ats.arjuna.coordinator.TransactionReaper;
import com.arjuna.ats.arjuna.objectstore.StoreManager;
import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import com.arjuna.ats.internal.arjuna.recovery.AtomicActionRecoveryModule;
import com.arjuna.ats.internal.arjuna.utils.UuidProcessId;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTAActionStatusServiceXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTANodeNameXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTATransactionLogXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.RecoveryXids;
import com.arjuna.ats.internal.jta.recovery.arjunacore.XARecoveryModule;
import com.arjuna.ats.jta.common.JTAEnvironmentBean;
import com.arjuna.ats.jta.common.jtaPropertyManager;
import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import io.levee.dtx.narayana.NamedResource;
import io.levee.dtx.narayana.ResourceNames;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionManager;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAResource;

/**
 * Sets up Narayana with a file-based transaction log, background recovery and no sockets.
 *
 * <p>Narayana keeps its state in static fields. Create one instance per process, before any other
 * use of Narayana. It cannot be restarted after {@link #close}.
 */
final class Narayana implements AutoCloseable {

  private final TransactionManager transactions;
  private final RecoveryManager recovery;
  private final XARecoveryModule resources;
  private final List<XAResourceRecoveryHelper> helpers = new ArrayList<>();

  /**
   * Configures and starts Narayana.
   *
   * @param log the directory of the transaction log. Protect it like the data, and use it from one
   *     process at a time
   * @param node the node identifier, at most 28 bytes, which becomes part of each XID. Processes
   *     that share a resource need different identifiers, or they roll back each other's branches.
   *     Do not change it while a branch is in doubt.
   */
  Narayana(Path log, String node) throws CoreEnvironmentBeanException {
    // Set all three object stores, or Narayana writes some files to the working directory.
    for (String store : new String[] {null, "communicationStore", "stateStore"}) {
      BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, store)
          .setObjectStoreDir(log.toString());
    }
    CoreEnvironmentBean core = BeanPopulator.getDefaultInstance(CoreEnvironmentBean.class);
    core.setNodeIdentifier(node);
    core.setProcessImplementationClassName(UuidProcessId.class.getName()); // needs no port
    BeanPopulator.getDefaultInstance(CoordinatorEnvironmentBean.class)
        .setTransactionStatusManagerEnable(false);
    configureRecovery(BeanPopulator.getDefaultInstance(RecoveryEnvironmentBean.class));
    configureOrphans(BeanPopulator.getDefaultInstance(JTAEnvironmentBean.class), node);

    RecoveryManager.delayRecoveryManagerThread();
    recovery = RecoveryManager.manager(RecoveryManager.INDIRECT_MANAGEMENT);
    resources = XARecoveryModule.getRegisteredXARecoveryModule();
    transactions = com.arjuna.ats.jta.TransactionManager.transactionManager();
  }

  private static void configureRecovery(RecoveryEnvironmentBean recovery) {
    recovery.setRecoveryListener(false);
    recovery.setRecoveryBackoffPeriod(1); // seconds between the two passes of a scan
    recovery.setRecoveryModuleClassNames(
        List.of(AtomicActionRecoveryModule.class.getName(), XARecoveryModule.class.getName()));
  }

  /**
   * A prepared branch with no entry in the log is an orphan. It is rolled back if this node started
   * it and its transaction is no longer running.
   */
  private static void configureOrphans(JTAEnvironmentBean jta, String node) {
    jta.setXAResourceRecordWrappingPlugin(new ResourceNames());
    jta.setXaRecoveryNodes(List.of(node));
    jta.setXaResourceOrphanFilterClassNames(
        List.of(
            JTATransactionLogXAResourceOrphanFilter.class.getName(),
            JTANodeNameXAResourceOrphanFilter.class.getName(),
            JTAActionStatusServiceXAResourceOrphanFilter.class.getName()));
  }

  /** Registers a resource for recovery. Call this before {@link #startRecovery}. */
  void recoverWith(XAResourceRecoveryHelper helper) {
    helpers.add(helper);
    resources.addXAResourceRecoveryHelper(helper);
  }

  /**
   * Resolves the branches that an earlier run left in doubt, then scans every two minutes. The
   * first scan rolls back orphans immediately, because no transaction is running yet. Later scans
   * wait for Narayana's default safety interval of 20 seconds.
   */
  void startRecovery() {
    int usualMillis = jtaPropertyManager.getJTAEnvironmentBean().getOrphanSafetyInterval();
    RecoveryXids.setSafetyIntervalMillis(900); // less than the pause between the passes
    recovery.scan();
    RecoveryXids.setSafetyIntervalMillis(usualMillis);
    recovery.startRecoveryManagerThread();
  }

  TransactionManager transactions() {
    return transactions;
  }

  /**
   * Enlists a resource in this thread's transaction.
   *
   * @param name the name under which the resource is registered for recovery
   */
  void enlist(String name, XAResource resource) throws RollbackException, SystemException {
    if (!transactions.getTransaction().enlistResource(new NamedResource(name, resource))) {
      throw new RollbackException("Cannot enlist " + name + ". See Narayana's log for the cause.");
    }
  }

  /** Rolls back. A failure to do so is added to {@code reason} as a suppressed exception. */
  void rollback(Throwable reason) {
    try {
      transactions.rollback();
    } catch (SystemException | RuntimeException e) {
      reason.addSuppressed(e);
    }
  }

  /** Waits for a running recovery scan. The resources must still be open. */
  @Override
  public void close() {
    helpers.forEach(resources::removeXAResourceRecoveryHelper);
    recovery.terminate();
    TransactionReaper.terminate(true);
    StoreManager.shutdown();
  }
}
