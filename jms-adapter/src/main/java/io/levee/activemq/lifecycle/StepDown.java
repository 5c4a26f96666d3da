package io.levee.activemq.lifecycle;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.host.PrivateMembers;
import io.levee.leveldb.cluster.Leadership;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.SuppressReplyException;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.transport.tcp.TcpTransportServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a broker whose leadership has ended or whose store has failed, and requests its restart.
 * The broker's I/O exception handler is not asked, because it could keep the broker running.
 */
final class StepDown {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private final BrokerService broker;
  private final SharedNode node;
  private final Leadership leadership;
  private final AtomicBoolean begun = new AtomicBoolean();
  private volatile boolean writeFailed;
  private volatile boolean stopCalled;

  private StepDown(BrokerService broker, SharedNode node, Leadership leadership) {
    this.broker = broker;
    this.node = node;
    this.leadership = leadership;
  }

  static StepDown watch(BrokerService broker, SharedNode node, Leadership leadership) {
    StepDown stepDown = new StepDown(broker, node, leadership);
    broker.addPreShutdownHook(stepDown::beforeStop);
    var _ = leadership.ended().thenAccept(stepDown::begin);
    return stepDown;
  }

  /** Whether a commit may have failed with an unknown outcome. */
  boolean isDeposed() {
    return writeFailed || !leadership.isValid();
  }

  /**
   * Handles a lasting failure of the store. A node that can heal damage has ended its leadership by
   * now; on one that still leads, the failure stops the node.
   *
   * @throws SuppressReplyException unless the broker is stopping, when it sends no replies anyway
   */
  void report(IOException failure) {
    StoreException cause = failure.getCause() instanceof StoreException e ? e : null;
    if (cause != null && cause.code() != Code.CORRUPT) {
      writeFailed = true;
    }
    if (cause != null && (cause.code() == Code.TAKEN_OVER || !leadership.isValid())) {
      begin(cause.getMessage());
    } else if (!begun.get()) {
      IOException damage = damage(failure);
      LOG.error("The store of {} has failed", node, damage);
      node.fail(damage);
      begin(damage.getMessage());
    }
    if (!broker.isStopping()) {
      throw new SuppressReplyException("This broker is stepping down.", failure);
    }
  }

  private static IOException damage(IOException failure) {
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    return new IOException(
        "Its store has failed, and no healthy node could take over. Start the other nodes and then"
            + " this one. If it is the only member, see 'levee repair'. Cause: "
            + cause.getMessage(),
        failure);
  }

  /**
   * Requests a restart if the broker is deposed, so that a start that has failed for this reason is
   * repeated. Only the first call counts, because the stop itself ends the leadership.
   */
  synchronized void beforeStop() {
    if (!stopCalled && isDeposed()) {
      requestRestart();
    }
    stopCalled = true;
  }

  private void begin(String reason) {
    if (!stopCalled && begun.compareAndSet(false, true)) {
      Thread.ofPlatform().daemon(false).name("levee-step-down").start(() -> stopBroker(reason));
    }
  }

  private void stopBroker(String reason) {
    // The log file may be on a disk that hangs, so the clients go first.
    List<Exception> failures =
        broker.isStarted() && !leadership.isValid() ? disconnect() : List.of();
    LOG.warn("Stopping the broker on {}: {}", node, reason);
    failures.forEach(e -> LOG.debug("Could not close a client port or connection", e));
    broker.waitUntilStarted(); // a stop during the start could leave connectors open
    if (stopCalled) {
      return;
    }
    requestRestart();
    try {
      broker.stop();
    } catch (Exception e) {
      LOG.warn("The broker on {} did not stop cleanly", node, e);
    }
  }

  /** Closes the client ports and sockets without logging. The broker's stop does the rest. */
  private List<Exception> disconnect() {
    List<Exception> failures = new ArrayList<>();
    for (TransportConnector connector : broker.getTransportConnectors()) {
      try {
        if (PrivateMembers.boundServer(connector) instanceof TcpTransportServer server) {
          server.stop();
        }
      } catch (Exception e) {
        failures.add(e);
      }
      for (TransportConnection connection : connector.getConnections()) {
        try (Socket socket = connection.getTransport().narrow(Socket.class)) {
          if (socket != null) {
            socket.setSoLinger(true, 0); // a TLS socket would otherwise wait for a blocked writer
          }
        } catch (IOException e) {
          failures.add(e);
        }
      }
    }
    return failures;
  }

  private void requestRestart() {
    if (broker.isRestartAllowed()) {
      broker.requestRestart();
    }
  }
}
