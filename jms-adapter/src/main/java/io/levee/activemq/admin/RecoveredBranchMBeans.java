package io.levee.activemq.admin;

import java.util.function.BooleanSupplier;
import javax.management.ObjectName;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.jmx.ManagementContext;

/**
 * Removes ActiveMQ's {@code RecoveredXaTransaction} MBeans unless JMX may complete XA branches. The
 * broker registers them only while it starts.
 */
public final class RecoveredBranchMBeans extends BrokerFilter {

  private final BooleanSupplier allowed;

  public RecoveredBranchMBeans(Broker next, BooleanSupplier allowed) {
    super(next);
    this.allowed = allowed;
  }

  @Override
  public void start() throws Exception {
    super.start();
    if (getBrokerService().isUseJmx() && !allowed.getAsBoolean()) {
      ManagementContext jmx = getBrokerService().getManagementContext();
      ObjectName recovered =
          new ObjectName(
              getBrokerService().getBrokerObjectName()
                  + ",transactionType=RecoveredXaTransaction,*");
      for (ObjectName name : jmx.queryNames(recovered, null)) {
        jmx.unregisterMBean(name);
      }
    }
  }
}
