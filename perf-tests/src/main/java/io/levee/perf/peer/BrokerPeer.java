package io.levee.perf.peer;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.XAConnectionFactory;
import java.io.IOException;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;

/** A broker that JMS clients connect to. A subclass also runs the broker, in this JVM. */
public class BrokerPeer implements AutoCloseable {
  /** The client library's side of the broker at {@code address}. */
  record Endpoint(
      String address, ConnectionFactory clients, XAConnectionFactory xaClients, Runnable release) {
    static Endpoint activeMq(String address) {
      ActiveMQConnectionFactory clients = new ActiveMQConnectionFactory(address);
      clients.setWatchTopicAdvisories(false);
      clients.getRedeliveryPolicy().setMaximumRedeliveries(0); // dead-letter at once
      ActiveMQXAConnectionFactory xaClients = new ActiveMQXAConnectionFactory(address);
      xaClients.setWatchTopicAdvisories(false);
      return new Endpoint(address, clients, xaClients, () -> {});
    }

    static Endpoint artemis(String address) {
      var clients = new org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory(address);
      return new Endpoint(address, clients, clients, clients::close);
    }
  }

  private final Endpoint endpoint;

  BrokerPeer(Endpoint endpoint) {
    this.endpoint = endpoint;
  }

  /** Returns the URL for {@link BrokerPeers#connect}. */
  public String address() {
    return endpoint.address();
  }

  /** Returns a factory for clients, which connect over loopback TCP. */
  public ConnectionFactory clients() {
    return endpoint.clients();
  }

  /** Returns a factory for XA clients. */
  public XAConnectionFactory xaClients() {
    return endpoint.xaClients();
  }

  /**
   * Reads its counters, in the broker's own process.
   *
   * @throws UnsupportedOperationException when the broker is not ActiveMQ Classic
   */
  public BrokerStatus status() throws Exception {
    throw new UnsupportedOperationException("only ActiveMQ Classic reports its status");
  }

  /** Stops a broker of this JVM. Its store can be opened again. */
  @Override
  public void close() throws IOException {
    endpoint.release().run();
  }
}
