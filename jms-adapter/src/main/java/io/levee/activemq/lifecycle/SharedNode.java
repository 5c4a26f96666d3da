package io.levee.activemq.lifecycle;

import io.levee.activemq.access.AdapterLog;
import io.levee.leveldb.cluster.Leadership;
import io.levee.leveldb.cluster.Replica;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Raft node that successive brokers of one JVM share. A deposed broker parks its node, and the
 * next broker on that directory takes it over. The node keeps voting and storing in between, so a
 * cluster that has one node down keeps its majority.
 */
final class SharedNode {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  /** A program that never restarts its broker must not keep the port and the threads for ever. */
  private static final long PARK_SECONDS = 60;

  private static final Map<Path, Parking> PARKED = new ConcurrentHashMap<>();

  /** Compared by identity, so that the timer of an earlier stop cannot end a later one. */
  private static final class Parking {
    final SharedNode node;

    Parking(SharedNode node) {
      this.node = node;
    }
  }

  private final NodeSettings settings;
  private final Replica replica;
  private volatile IOException failure;

  private SharedNode(NodeSettings settings, Replica replica) {
    this.settings = settings;
    this.replica = replica;
  }

  /** Takes over the parked node of the directory, or starts one. */
  static SharedNode acquire(NodeSettings settings) throws IOException {
    Parking parked = PARKED.remove(settings.directory());
    if (parked != null) {
      if (parked.node.settings.isSameAs(settings)) {
        return parked.node;
      }
      LOG.info("Restarting {}, because its settings have changed", parked.node);
      parked.node.close();
    }
    try {
      return new SharedNode(
          settings, Replica.start(settings.directory(), settings.replica(), settings.store()));
    } catch (StoreException e) {
      throw new IOException("Cannot start " + name(settings) + ": " + e.getMessage(), e);
    }
  }

  /** As {@link Replica#awaitLeadership}. {@link #close} ends the wait with an exception. */
  Optional<Leadership> awaitLeadership(Duration timeout, Runnable elected)
      throws IOException, InterruptedException {
    if (failure != null) {
      throw stopped(failure);
    }
    try {
      return replica.awaitLeadership(timeout, elected);
    } catch (StoreException e) {
      throw stopped(e);
    }
  }

  private IOException stopped(Exception cause) {
    return new IOException("Cannot run the broker on " + this + ": " + cause.getMessage(), cause);
  }

  /**
   * Makes the next broker's start fail with {@code cause}, which ends a launcher's restart loop.
   */
  void fail(IOException cause) {
    failure = cause;
  }

  /** Leaves the node for the next broker on its directory. A failed node is left closed. */
  void park() {
    if (failure != null) {
      replica.close();
    }
    Parking parking = new Parking(this);
    PARKED.put(settings.directory(), parking);
    CompletableFuture.delayedExecutor(PARK_SECONDS, TimeUnit.SECONDS)
        .execute(() -> closeIfAbandoned(parking));
  }

  private void closeIfAbandoned(Parking parking) {
    if (PARKED.remove(settings.directory(), parking)) {
      LOG.warn(
          "Stopping {}: its broker was not restarted within {} s. Run an embedded broker with"
              + " io.levee.activemq.BrokerSupervisor, which restarts it as a standby.",
          this,
          PARK_SECONDS);
      replica.close();
    }
  }

  /** Closes the node unless another broker has taken it over. */
  void closeIfParked() {
    Parking parking = PARKED.get(settings.directory());
    if (parking != null
        && parking.node.equals(this)
        && PARKED.remove(settings.directory(), parking)) {
      replica.close();
    }
  }

  /** Hands the leadership over if this node has it, and stops the node. */
  void close() {
    replica.close();
  }

  Replica replica() {
    return replica;
  }

  private static String name(NodeSettings settings) {
    return "node " + settings.replica().self().id() + " in " + settings.directory();
  }

  @Override
  public String toString() {
    return name(settings);
  }
}
