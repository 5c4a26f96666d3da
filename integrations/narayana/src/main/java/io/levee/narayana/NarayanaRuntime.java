package io.levee.narayana;

import com.arjuna.ats.arjuna.AtomicAction;
import com.arjuna.ats.arjuna.common.CoordinatorEnvironmentBean;
import com.arjuna.ats.arjuna.common.CoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.CoreEnvironmentBeanException;
import com.arjuna.ats.arjuna.common.RecoveryEnvironmentBean;
import com.arjuna.ats.arjuna.coordinator.ActionManager;
import com.arjuna.ats.arjuna.coordinator.ActionStatus;
import com.arjuna.ats.arjuna.coordinator.TransactionReaper;
import com.arjuna.ats.arjuna.coordinator.TxControl;
import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import com.arjuna.ats.internal.arjuna.utils.UuidProcessId;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTAActionStatusServiceXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTANodeNameXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTATransactionLogXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.RecoveryXids;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionImple;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionManagerImple;
import com.arjuna.ats.jta.common.JTAEnvironmentBean;
import com.arjuna.ats.jta.common.jtaPropertyManager;
import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import io.levee.narayana.jdbc.DatabasePool;
import io.levee.narayana.recovery.LocationLogger;
import io.levee.narayana.recovery.ResourceScan;
import io.levee.narayana.recovery.TransactionRecovery;
import jakarta.transaction.Transaction;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;

/**
 * One instance's share of Narayana's static state: a file-based log, background recovery and no
 * sockets. The first instance starts Narayana's threads, and the last one stops them.
 */
final class NarayanaRuntime {

  private static final List<NarayanaRuntime> RUNNING = new CopyOnWriteArrayList<>(); // oldest first
  private static final Object SAFETY_INTERVAL = new Object();
  private static volatile boolean scanning;

  private final Path directory;
  private final String node;
  private final TransactionLog log;
  private final RecoveryManager recovery;
  private final TransactionRecovery decisions;
  private final ResourceScan resources;
  private final List<XAResourceRecoveryHelper> helpers = new ArrayList<>();
  private volatile boolean stopping;

  /** {@code directory} is a real path. */
  static synchronized NarayanaRuntime start(
      Path directory, String node, Collection<DatabasePool> pools) {
    for (NarayanaRuntime other : RUNNING) {
      if (other.directory.equals(directory) || other.node.equals(node)) {
        throw new IllegalStateException(
            ("Narayana was already started in this process with the log %s and the node identifier"
                    + " '%s'. Close that instance, or give this one its own log and identifier.")
                .formatted(other.directory, other.node));
      }
    }
    OwnershipCheck.require(!RUNNING.isEmpty());
    try {
      return join(directory, node, pools);
    } finally {
      OwnershipCheck.recordOwnSettings();
    }
  }

  private static NarayanaRuntime join(Path directory, String node, Collection<DatabasePool> pools) {
    if (RUNNING.isEmpty()) {
      configure(node);
    }
    TransactionLog log = TransactionLog.open(directory);
    try {
      NarayanaRuntime runtime = new NarayanaRuntime(directory, node, log, pools);
      RUNNING.add(runtime);
      runtime.publishNodes();
      return runtime;
    } catch (RuntimeException | Error e) {
      log.close();
      throw e;
    }
  }

  private NarayanaRuntime(
      Path directory, String node, TransactionLog log, Collection<DatabasePool> pools) {
    this.directory = directory;
    this.node = node;
    this.log = log;
    decisions = new TransactionRecovery(directory, log.store(), node, pools);
    resources = ResourceScan.instance();
    configureRecovery(BeanPopulator.getDefaultInstance(RecoveryEnvironmentBean.class));
    RecoveryManager.delayRecoveryManagerThread();
    recovery = RecoveryManager.manager(RecoveryManager.INDIRECT_MANAGEMENT);
  }

  private static void configure(String node) {
    CoreEnvironmentBean core = BeanPopulator.getDefaultInstance(CoreEnvironmentBean.class);
    try {
      core.setNodeIdentifier(node);
    } catch (CoreEnvironmentBeanException e) {
      throw new IllegalArgumentException("Narayana refuses the node identifier " + node, e);
    }
    core.setProcessImplementationClassName(UuidProcessId.class.getName()); // needs no port
    configureCoordinator(BeanPopulator.getDefaultInstance(CoordinatorEnvironmentBean.class));
    JTAEnvironmentBean jta = BeanPopulator.getDefaultInstance(JTAEnvironmentBean.class);
    configureOrphans(jta);
    if (TransactionManagerImple.class.getName().equals(jta.getTransactionManagerClassName())) {
      jta.setTransactionManager(new SuspendingManager());
    }
  }

  /** A node's orphans may be rolled back only while its log is open. The lock excludes a scan. */
  private void publishNodes() {
    synchronized (resources) {
      List<String> nodes = RUNNING.stream().map(NarayanaRuntime::node).toList();
      jtaPropertyManager.getJTAEnvironmentBean().setXaRecoveryNodes(nodes);
      TxControl.setXANodeName(nodes.get(0)); // it reads the node identifier only once
      resources.setShared(nodes.size() > 1);
    }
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
    settings.setRecoveryModules(List.of(resources.decisions(), resources));
  }

  /**
   * A prepared branch with no entry in the log is an orphan. It is rolled back if this node started
   * it and its transaction is no longer running. The log is asked last, because a transaction
   * writes its entry before it stops running.
   */
  private static void configureOrphans(JTAEnvironmentBean jta) {
    jta.setXAResourceRecordWrappingPlugin(
        new LocationLogger(() ->
            ownerOf(TransactionImple.getTransaction()).map(owner -> owner.decisions.stores())));
    jta.setXaResourceOrphanFilterClassNames(
        List.of(
            JTANodeNameXAResourceOrphanFilter.class.getName(),
            JTAActionStatusServiceXAResourceOrphanFilter.class.getName(),
            JTATransactionLogXAResourceOrphanFilter.class.getName()));
  }

  String node() {
    return node;
  }

  TransactionLog log() {
    return log;
  }

  boolean isStopping() {
    return stopping;
  }

  boolean isRunning() {
    return RUNNING.contains(this);
  }

  /** Returns whether this instance's log gets the decision of {@code transaction}. */
  boolean owns(Transaction transaction) {
    return ownerOf(transaction).filter(this::equals).isPresent();
  }

  private static Optional<NarayanaRuntime> ownerOf(Transaction transaction) {
    return transaction instanceof NodeTransaction own
        ? Optional.of(own.runtime)
        : RUNNING.stream().findFirst();
  }

  TransactionRecovery decisions() {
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
    resources.add(decisions);
    if (scanning || RUNNING.size() > 1) {
      recoverNow();
    } else {
      scan();
    }
    decisions.start();
    startPeriodicScans(recovery);
  }

  private static synchronized void startPeriodicScans(RecoveryManager recovery) {
    if (!scanning) {
      recovery.startRecoveryManagerThread();
      scanning = true;
    }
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
    synchronized (SAFETY_INTERVAL) {
      RecoveryXids.setSafetyIntervalMillis(900); // less than the pause between the passes
      try {
        recovery.scan();
      } finally {
        RecoveryXids.setSafetyIntervalMillis(usualMillis);
      }
    }
  }

  /** Waits for the running transactions and for a running recovery scan. */
  void stop() {
    try {
      awaitTransactions(); // these may still begin nested ones
      stopping = true;
      awaitTransactions();
      decisions.close();
      resources.remove(decisions);
      helpers.forEach(resources::removeXAResourceRecoveryHelper);
    } finally {
      leave(this);
    }
  }

  /**
   * Admits no more work, and rolls back as a timeout does. Each rollback can block, so it is a task
   * for {@code threads}. Returns their number.
   */
  int cancelTransactions(Executor threads) {
    stopping = true;
    int count = 0;
    for (var each : Map.copyOf(TransactionImple.getTransactions()).entrySet()) {
      if (owns(each.getValue())
          && ActionManager.manager().get(each.getKey()) instanceof AtomicAction action
          && (action.status() == ActionStatus.RUNNING
              || action.status() == ActionStatus.ABORT_ONLY)) {
        threads.execute(action::cancel);
        count++;
      }
    }
    return count;
  }

  /** Waits for those that are running now. */
  private void awaitTransactions() {
    Map.copyOf(TransactionImple.getTransactions())
        .forEach((id, transaction) -> {
          while (owns(transaction) && ActionManager.manager().get(id) != null) {
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
          }
        });
  }

  private static synchronized void leave(NarayanaRuntime runtime) {
    RUNNING.remove(runtime);
    try {
      if (RUNNING.isEmpty()) {
        scanning = false;
        runtime.recovery.terminate();
        TransactionReaper.terminate(true);
      } else {
        runtime.publishNodes();
      }
    } finally {
      runtime.log.close();
      if (!RUNNING.isEmpty()) {
        OwnershipCheck.recordOwnSettings();
      }
    }
  }
}
