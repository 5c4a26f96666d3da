package io.levee.narayana;

import com.arjuna.ats.arjuna.common.CoordinatorEnvironmentBean;
import com.arjuna.ats.arjuna.common.CoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.CoreEnvironmentBeanException;
import com.arjuna.ats.arjuna.common.RecoveryEnvironmentBean;
import com.arjuna.ats.arjuna.coordinator.TransactionReaper;
import com.arjuna.ats.arjuna.coordinator.TxControl;
import com.arjuna.ats.arjuna.recovery.RecoveryManager;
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
import io.levee.narayana.jdbc.DatabasePool;
import io.levee.narayana.recovery.LocationLogger;
import io.levee.narayana.recovery.Recovery;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Configures Narayana's static state: a file-based log, background recovery and no sockets. */
final class NarayanaRuntime {

  private static final AtomicBoolean RUNNING = new AtomicBoolean();

  private final RecoveryManager recovery;
  private final Recovery decisions;
  private final XARecoveryModule resources;
  private final List<XAResourceRecoveryHelper> helpers = new ArrayList<>();

  static NarayanaRuntime start(Path log, String node, Collection<DatabasePool> pools) {
    if (RUNNING.getAndSet(true)) {
      throw new IllegalStateException(
          "Narayana was already started in this process, and is still running."
              + " Register every store and database with that instance, or close it first.");
    }
    try {
      return new NarayanaRuntime(log, node, pools);
    } catch (RuntimeException | Error e) {
      RUNNING.set(false);
      throw e;
    }
  }

  private NarayanaRuntime(Path log, String node, Collection<DatabasePool> pools) {
    CoreEnvironmentBean core = BeanPopulator.getDefaultInstance(CoreEnvironmentBean.class);
    try {
      core.setNodeIdentifier(node);
    } catch (CoreEnvironmentBeanException e) {
      throw new IllegalArgumentException("Narayana refuses the node identifier " + node, e);
    }
    core.setProcessImplementationClassName(UuidProcessId.class.getName()); // needs no port
    configureCoordinator(BeanPopulator.getDefaultInstance(CoordinatorEnvironmentBean.class));
    configureOrphans(BeanPopulator.getDefaultInstance(JTAEnvironmentBean.class), node);

    TransactionLog.open(log);
    TxControl.setXANodeName(node); // it reads the node identifier only once

    decisions = new Recovery(log, node, pools);
    resources = decisions.resourceScan();
    configureRecovery(BeanPopulator.getDefaultInstance(RecoveryEnvironmentBean.class));
    RecoveryManager.delayRecoveryManagerThread();
    recovery = RecoveryManager.manager(RecoveryManager.INDIRECT_MANAGEMENT);
  }

  /**
   * By default Narayana interrupts the rollback after a timeout within half a second. That breaks
   * the connection of an ActiveMQ client that is waiting for a failover.
   */
  private static void configureCoordinator(CoordinatorEnvironmentBean coordinator) {
    coordinator.setTransactionStatusManagerEnable(false);
    if (coordinator.getTxReaperCancelWaitPeriod() == TransactionReaper.defaultCancelWaitPeriod) {
      coordinator.setTxReaperCancelWaitPeriod(Duration.ofMinutes(1).toMillis());
    }
  }

  private void configureRecovery(RecoveryEnvironmentBean settings) {
    settings.setRecoveryListener(false);
    settings.setRecoveryBackoffPeriod(1); // seconds between the two passes of a scan
    settings.setRecoveryModules(List.of(decisions, resources));
  }

  /**
   * A prepared branch with no entry in the log is an orphan. It is rolled back if this node started
   * it and its transaction is no longer running.
   */
  private static void configureOrphans(JTAEnvironmentBean jta, String node) {
    jta.setXAResourceRecordWrappingPlugin(new LocationLogger());
    jta.setXaRecoveryNodes(List.of(node));
    jta.setXaResourceOrphanFilterClassNames(
        List.of(
            JTATransactionLogXAResourceOrphanFilter.class.getName(),
            JTANodeNameXAResourceOrphanFilter.class.getName(),
            JTAActionStatusServiceXAResourceOrphanFilter.class.getName()));
  }

  Recovery decisions() {
    return decisions;
  }

  void recoverWith(XAResourceRecoveryHelper helper) {
    helpers.add(helper);
    resources.addXAResourceRecoveryHelper(helper);
  }

  /** Waits for a scan that is using {@code helper}. */
  void stopRecoveringWith(XAResourceRecoveryHelper helper) {
    resources.removeXAResourceRecoveryHelper(helper);
    helpers.remove(helper);
  }

  /** Resolves the branches that an earlier run left in doubt, then scans every two minutes. */
  void startRecovery() {
    scan();
    decisions.start();
    recovery.startRecoveryManagerThread();
  }

  /** Resolves the branches of a resource that was registered after {@link #startRecovery}. */
  void recoverNow() {
    scan(); // may only join a periodic scan, which began without that resource
    scan();
  }

  /**
   * Rolls back orphans immediately; the orphan filters protect running transactions. Periodic scans
   * wait for Narayana's default safety interval of 20 seconds.
   */
  private void scan() {
    int usualMillis = jtaPropertyManager.getJTAEnvironmentBean().getOrphanSafetyInterval();
    RecoveryXids.setSafetyIntervalMillis(900); // less than the pause between the passes
    try {
      recovery.scan();
    } finally {
      RecoveryXids.setSafetyIntervalMillis(usualMillis);
    }
  }

  /** Waits for the running transactions and for a running recovery scan. */
  void stop() {
    try {
      decisions.close();
      helpers.forEach(resources::removeXAResourceRecoveryHelper);
      recovery.terminate();
      TransactionReaper.terminate(true);
      TransactionLog.close();
    } finally {
      RUNNING.set(false);
    }
  }
}
