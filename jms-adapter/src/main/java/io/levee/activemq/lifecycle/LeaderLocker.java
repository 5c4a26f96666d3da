package io.levee.activemq.lifecycle;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.host.PrivateMembers;
import io.levee.leveldb.AdapterHooks;
import io.levee.leveldb.cluster.Leadership;
import io.levee.leveldb.cluster.Replica;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.activemq.broker.AbstractLocker;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.BrokerStoppedException;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.transport.tcp.TcpTransportServer;
import org.apache.activemq.util.ServiceStopper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker's lock is the Raft leadership: {@link #start} blocks while the node is a standby. Each
 * start of the adapter has its own locker. {@link StepDown} reacts to the loss of the lock, so
 * there is nothing for {@link #keepAlive} to poll.
 */
public final class LeaderLocker extends AbstractLocker {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final Duration PORT_CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Pattern OPENWIRE = Pattern.compile("(?i)(tcp|ssl|nio|auto)(\\+\\w+)*:.*");

  private final SharedNode node;
  private final BrokerService broker;
  private volatile Leadership leadership;
  private volatile StepDown stepDown;
  private boolean released;
  private boolean portsOpen; // used by the starting thread only

  /**
   * Starts the node, or takes over the one that a deposed broker has left running.
   *
   * @param broker the adapter's broker, or null
   */
  public LeaderLocker(NodeSettings settings, BrokerService broker) throws IOException {
    if (broker != null) {
      unbindPorts(broker);
    }
    this.node = SharedNode.acquire(settings);
    this.broker = broker;
  }

  @Override
  public void configure(PersistenceAdapter adapter) {}

  @Override
  protected void doStart() throws Exception {
    if (lockable.isStopped() || (broker != null && broker.isStopping())) {
      cancelWait(); // the broker stopped its adapter before there was a locker to stop
    }
    LOG.info("The broker is a standby until {} becomes the leader", node);
    Thread hook = JvmShutdown.addStandbyHook(broker, this::cancelWait);
    try {
      lead(awaitLeadership());
    } catch (IOException | InterruptedException | RuntimeException e) {
      closePorts();
      if (!release(false)) {
        throw new BrokerStoppedException("The broker was stopped while it was a standby", e);
      }
      throw e;
    } finally {
      JvmShutdown.removeHook(hook);
    }
  }

  /** Binds the client ports at the election, and closes them if the store then does not open. */
  private Leadership awaitLeadership() throws IOException, InterruptedException {
    while (true) {
      Optional<Leadership> won = node.awaitLeadership(PORT_CHECK_INTERVAL, this::openPorts);
      if (won.isPresent()) {
        return won.get();
      }
      closePorts();
    }
  }

  private void closePorts() {
    if (portsOpen) {
      unbindPorts(broker);
      portsOpen = false;
    }
  }

  private synchronized void openPorts() {
    if (broker != null && !released) {
      bindPorts(broker);
      portsOpen = true;
    }
  }

  /**
   * Binds the OpenWire ports of a new leader before its broker has started. A client then waits for
   * the greeting. If it were refused, it would double its reconnect delay.
   */
  private static void bindPorts(BrokerService broker) {
    for (TransportConnector connector : broker.getTransportConnectors()) {
      try {
        if (PrivateMembers.boundServer(connector) == null
            && OPENWIRE.matcher(String.valueOf(connector.getUri())).matches()) {
          connector.setBrokerService(broker);
          connector.getServer();
        }
      } catch (Exception e) {
        LOG.debug(
            "Cannot bind {} yet. Its start tries again, and reports a failure.", connector, e);
      }
    }
  }

  /**
   * Keeps the client ports closed on a standby. {@link BrokerService#addConnector(String)} binds
   * its port at once, so a {@code failover:} client would connect to the standby and wait 10 s for
   * a greeting.
   *
   * <p>The connectors bind their URIs again when they start. A port that the system chose stays.
   */
  private static void unbindPorts(BrokerService broker) {
    for (TransportConnector connector : broker.getTransportConnectors()) {
      try {
        if (PrivateMembers.boundServer(connector) instanceof TcpTransportServer server
            && server.getBindLocation().getPort() > 0) {
          server.stop();
          connector.setServer(null);
          connector.setUri(server.getBindLocation());
        }
      } catch (Exception e) {
        LOG.warn(
            "Cannot close {} on the standby. Clients may hang when they try it.", connector, e);
      }
    }
  }

  private synchronized void lead(Leadership won) throws IOException {
    if (released) {
      won.close();
      throw new IOException("The node became the leader while it was being closed.");
    }
    AdapterHooks.makeWritesUninterruptible(
        won.store()); // the broker treats any exception as "not stored"
    leadership = won;
    if (broker != null) {
      stepDown = StepDown.watch(broker, node, won);
    }
    LOG.info("Starting the broker: {} is the leader in term {}", node, won.term());
  }

  /** The leader's store, once {@link #start} has returned. */
  public MessageStore store() {
    return leadership.store();
  }

  /** Stops the broker after a failure of the store. See {@link StepDown#report}. */
  public void report(IOException failure) {
    if (stepDown != null) {
      stepDown.report(failure);
    }
  }

  /** Whether the broker has led and may no longer answer its clients. */
  public boolean isDeposed() {
    StepDown current = stepDown;
    return current != null && current.isDeposed();
  }

  /** As {@link Leadership#confirm}; does nothing on a standby. */
  public void confirm() {
    if (leadership != null) {
      leadership.confirm();
    }
  }

  /** The node, for reading its state. Only this locker may close it. */
  public Replica replica() {
    return node.replica();
  }

  /** Closes the node of a standby, which makes {@link #start} throw. A leader is not affected. */
  public synchronized void cancelWait() {
    if (leadership == null) {
      release(false);
    }
  }

  /** Closes the node if it was left running for a restart that will not come. */
  public void cancelRestart() {
    node.closeIfParked();
  }

  /** Call before closing the store. See {@link StepDown#beforeStop}. */
  public void beforeStop() {
    if (stepDown != null) {
      stepDown.beforeStop();
    }
  }

  @Override
  protected void doStop(ServiceStopper stopper) {
    release(broker != null && broker.isRestartRequested());
  }

  /** Returns false if the node was released before. */
  private synchronized boolean release(boolean restart) {
    if (released) {
      return false;
    }
    released = true;
    if (restart && leadership != null) {
      leadership.close();
      node.park();
    } else {
      node.close();
    }
    return true;
  }
}
