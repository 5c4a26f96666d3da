package io.levee.faults.cluster.exactlyonce.worker;

import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import javax.transaction.xa.XAResource;

/** Gives Narayana's recovery a resource of the broker. */
public record BrokerRecovery(XAResource resource) implements XAResourceRecoveryHelper {

  @Override
  public boolean initialise(String parameter) {
    return true;
  }

  @Override
  public XAResource[] getXAResources() {
    return new XAResource[] {resource};
  }
}
