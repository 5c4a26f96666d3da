package io.levee.spring;

import java.net.URI;
import org.apache.activemq.broker.BrokerRegistry;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.transport.vm.VMTransportFactory;
import org.apache.activemq.util.ServiceStopper;

/**
 * A broker with a private {@code vm://} address. ActiveMQ's own address is the broker's name, which
 * several contexts can share. The name itself cannot be made unique, because the store records it.
 */
final class EmbeddedBroker extends BrokerService {

  private final String vmHost;

  EmbeddedBroker(String vmHost) {
    this.vmHost = vmHost;
    setVmConnectorURI(URI.create("vm://" + vmHost));
  }

  @Override
  public void start() throws Exception {
    if (!isStopped()) { // ActiveMQ ignores the start of a stopped broker
      BrokerRegistry.getInstance().bind(vmHost, this);
    }
    super.start();
  }

  /** Gives up the address at the point of a stop where ActiveMQ gives up the name. */
  @Override
  public void stopAllConnectors(ServiceStopper stopper) {
    super.stopAllConnectors(stopper);
    if (isStopping()) {
      BrokerRegistry.getInstance().unbind(vmHost);
      VMTransportFactory.stopped(vmHost);
    }
  }
}
