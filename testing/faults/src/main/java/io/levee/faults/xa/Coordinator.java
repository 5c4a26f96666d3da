package io.levee.faults.xa;

import com.arjuna.ats.arjuna.common.CoordinatorEnvironmentBean;
import com.arjuna.ats.arjuna.common.CoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.CoreEnvironmentBeanException;
import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.RecoveryEnvironmentBean;
import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import com.arjuna.ats.arjuna.recovery.RecoveryModule;
import com.arjuna.ats.internal.arjuna.recovery.AtomicActionRecoveryModule;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTANodeNameXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTATransactionLogXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.XARecoveryModule;
import com.arjuna.ats.jta.common.JTAEnvironmentBean;
import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import io.levee.dtx.narayana.ResourceNames;
import jakarta.transaction.TransactionManager;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import javax.transaction.xa.XAResource;

/**
 * Narayana, with its log on disk. A process has one, and settles everything before its first use.
 */
public final class Coordinator {

  private static final String NODE = "crash";

  /** Branches that no log knows may belong to a transaction at work; here none is. */
  private static final int ORPHAN_AGE_MILLIS = 500;

  private Coordinator() {}

  /** Makes this process the coordinator with the log in {@code directory}. */
  public static void open(Path directory) throws CoreEnvironmentBeanException {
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

  public static TransactionManager transactions() {
    return com.arjuna.ats.jta.TransactionManager.transactionManager();
  }

  /** Its recovery, over the resources that it may ask; each {@code scan} is one pass. */
  static RecoveryManager recovery(XAResource... resources) {
    return recovery(() -> resources);
  }

  /** As {@link #recovery(XAResource...)}, for resources that are replaced between scans. */
  public static RecoveryManager recovery(Supplier<XAResource[]> resources) {
    RecoveryManager recovery = RecoveryManager.manager(RecoveryManager.DIRECT_MANAGEMENT);
    for (RecoveryModule module : recovery.getModules()) {
      if (module instanceof XARecoveryModule xa) {
        xa.addXAResourceRecoveryHelper(helper(resources));
      }
    }
    return recovery;
  }

  private static XAResourceRecoveryHelper helper(Supplier<XAResource[]> resources) {
    return new XAResourceRecoveryHelper() {
      @Override
      public boolean initialise(String configuration) {
        return true;
      }

      @Override
      public XAResource[] getXAResources() {
        return resources.get();
      }
    };
  }
}
