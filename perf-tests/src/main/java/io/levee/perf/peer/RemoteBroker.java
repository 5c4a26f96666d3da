package io.levee.perf.peer;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.XAConnectionFactory;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;

/** The client side of a broker that runs elsewhere. Closing it leaves the broker running. */
record RemoteBroker(
    String address, ConnectionFactory clients, XAConnectionFactory xaClients, Runnable release)
    implements BrokerPeer {

  static RemoteBroker activeMq(String address) {
    ActiveMQConnectionFactory clients = new ActiveMQConnectionFactory(address);
    clients.setWatchTopicAdvisories(false);
    clients.getRedeliveryPolicy().setMaximumRedeliveries(0); // dead-letter at once
    ActiveMQXAConnectionFactory xaClients = new ActiveMQXAConnectionFactory(address);
    xaClients.setWatchTopicAdvisories(false);
    return new RemoteBroker(address, clients, xaClients, () -> {});
  }

  static RemoteBroker artemis(String address) {
    var clients = new org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory(address);
    return new RemoteBroker(address, clients, clients, clients::close);
  }

  @Override
  public void close() {
    release.run();
  }
}
