package io.levee.activemq.migration;

import io.levee.activemq.access.AdapterLog;
import java.io.IOException;
import java.util.Set;
import org.apache.activemq.store.PersistenceAdapter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the limits and the archiving in {@code copyFrom}, which end with the migration. */
public final class FormerLimits {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final String MULTI =
      "org.apache.activemq.store.kahadb.MultiKahaDBPersistenceAdapter";

  private FormerLimits() {}

  /** Whether {@code former} is a KahaDB or mKahaDB in which a store has {@code archiveDataLogs}. */
  public static boolean archivesDataLogs(PersistenceAdapter former) throws IOException {
    return StoreCopy.isKahaDb(former) && OutsideStores.archivesDataLogs(former);
  }

  /** Warns if {@code former} is an mKahaDB in which a filter has a {@code usage}. */
  public static void warnIfAny(PersistenceAdapter former) throws IOException {
    // By name, because KahaDB's jar may be missing.
    if (StoreCopy.isA(former, Set.of(MULTI)) && OutsideStores.hasLimits(former)) {
      LOG.warn(
          "The usage limits of the mKahaDB in copyFrom do not apply to Levee. Carry them over as"
              + " storeQuotas: see 'Store quotas' in configure.md.");
    }
  }
}
