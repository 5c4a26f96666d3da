package io.levee.perf.peer;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.XAConnectionFactory;
import java.io.IOException;

/** A broker that JMS clients connect to. */
public interface BrokerPeer extends AutoCloseable {

  /** Returns the URL for {@link BrokerPeers#connect}. */
  String address();

  /** Returns a factory for clients, which connect over loopback TCP. */
  ConnectionFactory clients();

  /** Returns a factory for XA clients. */
  XAConnectionFactory xaClients();

  /**
   * Moves all messages of a queue through JMX, in {@link BrokerMode#JMX}.
   *
   * @return how many were moved
   * @throws UnsupportedOperationException when the broker is not ActiveMQ Classic
   */
  default int moveAll(String fromQueue, String toQueue) throws Exception {
    throw new UnsupportedOperationException("only ActiveMQ Classic has a QueueView");
  }

  /**
   * Reads its counters, in the broker's own process.
   *
   * @throws UnsupportedOperationException when the broker is not ActiveMQ Classic
   */
  default BrokerStatus status() throws Exception {
    throw new UnsupportedOperationException("only ActiveMQ Classic reports its status");
  }

  /** Stops the broker. Its store can be opened again. */
  @Override
  void close() throws IOException;
}
