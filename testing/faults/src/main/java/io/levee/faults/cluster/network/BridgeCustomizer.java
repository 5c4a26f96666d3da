package io.levee.faults.cluster.network;

import io.levee.faults.cluster.BrokerCustomizer;
import io.levee.faults.cluster.load.DuplicatesToDeadLetters;
import org.apache.activemq.broker.BrokerService;

/** Gives a broker its end of the bridge between two groups. */
public final class BridgeCustomizer implements BrokerCustomizer {

  /** On the forwarding group: the client URLs of the other group. */
  static final String TARGET_PROPERTY = "levee.faults.bridge.target";

  /** On the receiving group: {@code auditNetworkProducers}. */
  static final String AUDIT_PROPERTY = "levee.faults.bridge.audit";

  @Override
  public void customize(BrokerService broker) throws Exception {
    new DuplicatesToDeadLetters().customize(broker);
    String target = System.getProperty(TARGET_PROPERTY);
    if (target != null) {
      String discovery =
          target.contains(",") ? "masterslave" : "static"; // the first needs two URLs
      broker.addNetworkConnector(discovery + ":(" + target + ")?useExponentialBackOff=false");
    }
    broker
        .getTransportConnectors()
        .forEach(clients -> clients.setAuditNetworkProducers(Boolean.getBoolean(AUDIT_PROPERTY)));
  }
}
