package io.levee.activemq.admin;

import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.jmx.AnnotatedMBean;
import org.apache.activemq.broker.jmx.BrokerMBeanSupport;
import org.apache.activemq.broker.jmx.ManagementContext;

/** The broker's management view of the adapter, from its registration to its removal. */
public final class AdapterMBean {

  private final BrokerService broker;
  private final ObjectName name;

  private AdapterMBean(BrokerService broker, ObjectName name) {
    this.broker = broker;
    this.name = name;
  }

  public static AdapterMBean register(
      BrokerService broker, String adapterName, StoreMetricsReader view) throws Exception {
    ObjectName name =
        BrokerMBeanSupport.createPersistenceAdapterName(
            broker.getBrokerObjectName().toString(), adapterName);
    AnnotatedMBean.registerMBean(broker.getManagementContext(), view, name);
    return new AdapterMBean(broker, name);
  }

  /** Registers the view of a replicated store's node, which a standby has too. */
  public static AdapterMBean registerReplication(BrokerService broker, Object view)
      throws Exception {
    ObjectName name = new ObjectName(broker.getBrokerObjectName() + ",service=Replication");
    AnnotatedMBean.registerMBean(broker.getManagementContext(), view, name);
    return new AdapterMBean(broker, name);
  }

  public void unregister() throws JMException {
    broker.getManagementContext().unregisterMBean(name);
  }

  /**
   * Removes ActiveMQ's {@code RecoveredXaTransaction} MBeans, with which JMX can complete XA
   * branches. The broker registers them only while it starts.
   */
  public static void unregisterRecoveredBranches(BrokerService broker) throws Exception {
    if (broker.isUseJmx()) {
      ManagementContext jmx = broker.getManagementContext();
      String recovered = broker.getBrokerObjectName() + ",transactionType=RecoveredXaTransaction,*";
      for (ObjectName name : jmx.queryNames(new ObjectName(recovered), null)) {
        jmx.unregisterMBean(name);
      }
    }
  }
}
