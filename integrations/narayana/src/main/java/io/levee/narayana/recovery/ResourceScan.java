package io.levee.narayana.recovery;

import com.arjuna.ats.internal.jta.recovery.arjunacore.XARecoveryModule;
import com.arjuna.ats.internal.jta.resources.arjunacore.XAResourceRecord;
import java.util.Optional;
import javax.transaction.xa.XAResource;

/** Narayana's scan of resources, except that {@link Recovery} answers for the databases. */
public final class ResourceScan extends XARecoveryModule {

  private static ResourceScan instance; // one per process, because Narayana caches the first

  private volatile Recovery recovery;

  private ResourceScan() {}

  /** The transaction log must be open, and the orphan filters set. */
  static synchronized ResourceScan of(Recovery recovery) {
    if (instance == null) {
      instance = new ResourceScan();
    }
    instance.recovery = recovery;
    return instance;
  }

  @Override
  public XAResource getNewXAResource(XAResourceRecord logged) {
    XAResource database = recovery.databaseBranch(logged).orElse(null);
    if (database != null) {
      return database;
    }
    synchronized (this) {
      XAResource listing = super.getNewXAResource(logged);
      return listing != null ? listing : recovery.branchOfAnotherStore(logged).orElse(null);
    }
  }

  /** Returns the stores of the Narayana that was started last. */
  static synchronized Optional<StoreIds> stores() {
    return Optional.ofNullable(instance).map(scan -> scan.recovery.stores());
  }
}
