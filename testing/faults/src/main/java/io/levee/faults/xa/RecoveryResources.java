package io.levee.faults.xa;

import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import java.util.function.Supplier;
import javax.transaction.xa.XAResource;

/** Gives Narayana's recovery the resources for its next scan. */
public record RecoveryResources(Supplier<XAResource[]> resources)
    implements XAResourceRecoveryHelper {

  public static RecoveryResources of(XAResource resource) {
    return new RecoveryResources(() -> new XAResource[] {resource});
  }

  @Override
  public boolean initialise(String parameter) {
    return true;
  }

  @Override
  public XAResource[] getXAResources() {
    return resources.get();
  }
}
