package io.levee.narayana;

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
import io.levee.dtx.narayana.ResourceNames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Configures Narayana's static state: a file-based log, background recovery and no sockets. */
final class NarayanaRuntime {

  private static final AtomicBoolean STARTED = new AtomicBoolean();

  private final RecoveryManager recovery;
  private final XARecoveryModule resources;
  private final List<XAResourceRecoveryHelper> helpers = new ArrayList<>();

  NarayanaRuntime(Path log, String node) {
    if (STARTED.getAndSet(true)) {
      throw new IllegalStateException(
          "Narayana was already started in this process, and cannot be started twice."
              + " Register every store and database with one instance, and keep it open.");
    }
    // Set all three object stores, or Narayana writes some files to the working directory.
    for (String store : new String[] {null, "communicationStore", "stateStore"}) {
      BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, store)
          .setObjectStoreDir(log.toString());
    }
    CoreEnvironmentBean core = BeanPopulator.getDefaultInstance(CoreEnvironmentBean.class);
    try {
      core.setNodeIdentifier(node);
    } catch (CoreEnvironmentBeanException e) {
      throw new IllegalArgumentException("Narayana refuses the node identifier " + node, e);
    }
    core.setProcessImplementationClassName(UuidProcessId.class.getName()); // needs no port
    BeanPopulator.getDefaultInstance(CoordinatorEnvironmentBean.class)
        .setTransactionStatusManagerEnable(false);
    configureRecovery(BeanPopulator.getDefaultInstance(RecoveryEnvironmentBean.class));
    configureOrphans(BeanPopulator.getDefaultInstance(JTAEnvironmentBean.class), node);

    RecoveryManager.delayRecoveryManagerThread();
    recovery = RecoveryManager.manager(RecoveryManager.INDIRECT_MANAGEMENT);
    resources = XARecoveryModule.getRegisteredXARecoveryModule();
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

  /** Waits for a running recovery scan. */
  void stop() {
    helpers.forEach(resources::removeXAResourceRecoveryHelper);
    recovery.terminate();
    TransactionReaper.terminate(true);
    StoreManager.shutdown();
  }
}
