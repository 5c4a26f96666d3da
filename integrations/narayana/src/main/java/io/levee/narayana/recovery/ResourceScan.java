package io.levee.narayana.recovery;

import com.arjuna.ats.arjuna.recovery.RecoveryModule;
import com.arjuna.ats.internal.jta.recovery.arjunacore.XARecoveryModule;
import com.arjuna.ats.internal.jta.resources.arjunacore.XAResourceRecord;
import com.arjuna.ats.internal.jta.utils.XAUtils;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.transaction.xa.XAResource;

/**
 * Narayana's scan of the resources of all running instances, except that each {@link
 * TransactionRecovery} answers for its databases.
 */
public final class ResourceScan extends XARecoveryModule {

  private static ResourceScan instance; // one per process, because Narayana caches the first

  private final List<TransactionRecovery> recoveries = new CopyOnWriteArrayList<>();
  private boolean shared;
  private boolean scannedAlone = true;

  private ResourceScan() {}

  /** A transaction log must be open, and the orphan filters set. */
  public static synchronized ResourceScan instance() {
    if (instance == null) {
      instance = new ResourceScan();
    }
    return instance;
  }

  /** Call it once the instance's resources are registered. */
  public void add(TransactionRecovery recovery) {
    recoveries.add(recovery);
  }

  public void remove(TransactionRecovery recovery) {
    recoveries.remove(recovery);
  }

  /** Returns the module that replays the logs. It must precede this one in Narayana's scans. */
  public RecoveryModule decisions() {
    return new RecoveryModule() {
      @Override
      public void periodicWorkFirstPass() {}

      @Override
      public void periodicWorkSecondPass() {
        recoveries.forEach(TransactionRecovery::scan);
      }
    };
  }

  /** Sets whether several instances are running. */
  public synchronized void setShared(boolean several) {
    shared = several;
    scannedAlone &= !several;
  }

  @Override
  public synchronized void periodicWorkFirstPass() {
    super.periodicWorkFirstPass();
    scannedAlone = !shared;
  }

  /** Narayana drops an unlisted branch if its name is here, but two instances may share a name. */
  @Override
  public synchronized Set<String> getContactedJndiNames() {
    return scannedAlone ? super.getContactedJndiNames() : Set.of();
  }

  @Override
  public XAResource getNewXAResource(XAResourceRecord logged) {
    Optional<TransactionRecovery> owner = ownerOf(logged);
    XAResource database = owner.flatMap(own -> own.databaseBranch(logged)).orElse(null);
    if (database != null) {
      return database;
    }
    synchronized (this) {
      XAResource listing = super.getNewXAResource(logged);
      return listing != null
          ? listing
          : owner.flatMap(own -> own.unlistedStoreBranch(logged)).orElse(null);
    }
  }

  /** Narayana's log browser reads entries too, outside a replay. */
  private Optional<TransactionRecovery> ownerOf(XAResourceRecord logged) {
    String node = XAUtils.getXANodeName(logged.getXid());
    return recoveries.stream()
        .filter(TransactionRecovery::isReplaying)
        .findAny()
        .or(() -> recoveries.stream().filter(each -> each.node().equals(node)).findAny());
  }
}
