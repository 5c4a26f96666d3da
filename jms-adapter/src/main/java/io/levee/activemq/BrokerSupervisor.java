package io.levee.activemq;

import io.levee.activemq.admin.MonitorEndpoint;
import io.levee.store.cluster.ReplicaStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.BrokerStoppedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an embedded broker on a replicated store, as {@code bin/activemq} runs a standalone one.
 *
 * <p>A broker stops when its node loses the leadership, and a stopped {@link BrokerService} has
 * dropped part of its configuration. So the supervisor asks a factory for a new broker, which waits
 * as a standby. The Raft node keeps running in between. Thread-safe.
 */
public final class BrokerSupervisor implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(BrokerSupervisor.class);

  private final Callable<BrokerService> factory;
  private final CompletableFuture<Void> running = new CompletableFuture<>();
  private final CompletableFuture<Void> terminated = new CompletableFuture<>();
  private final Thread thread = new Thread(this::run, "levee-broker-supervisor");
  private volatile Optional<BrokerNode> node = Optional.empty();
  private volatile CompletableFuture<Void> stopNow = new CompletableFuture<>();
  private volatile boolean closed;
  private Optional<MonitorEndpoint> monitor = Optional.empty(); // left open for a restart
  private BrokerService active; // guarded by this

  private BrokerSupervisor(Callable<BrokerService> factory) {
    this.factory = factory;
  }

  /**
   * Starts the first broker on a new thread, and returns once its node is running. It does not wait
   * for the other nodes or for the leadership.
   *
   * @param factory returns a new, unstarted broker with a {@link LeveePersistenceAdapter}, which
   *     may be the adapter of the previous broker
   * @throws Exception what the factory or the broker's start threw; nothing is left running
   */
  public static BrokerSupervisor start(Callable<BrokerService> factory) throws Exception {
    BrokerSupervisor supervisor = new BrokerSupervisor(factory);
    supervisor.thread.setDaemon(false);
    supervisor.thread.start();
    try {
      await(supervisor.running);
    } catch (InterruptedException e) {
      supervisor.close();
      throw e;
    }
    return supervisor;
  }

  /** Returns the broker while it serves clients; empty on a standby. */
  public synchronized Optional<BrokerService> activeBroker() {
    return Optional.ofNullable(active).filter(broker -> !broker.isStopping());
  }

  /** Waits until the broker serves clients. Empty after {@code timeout}, or after termination. */
  public synchronized Optional<BrokerService> awaitActive(Duration timeout)
      throws InterruptedException {
    long left = TimeUnit.NANOSECONDS.convert(timeout);
    while (activeBroker().isEmpty() && !terminated.isDone() && left > 0) {
      long before = System.nanoTime();
      TimeUnit.NANOSECONDS.timedWait(this, left);
      left -= System.nanoTime() - before;
    }
    return activeBroker();
  }

  /** Returns the node's status, also after termination. Empty without replication. */
  public Optional<ReplicaStatus> replicaStatus() {
    return node.flatMap(BrokerNode::status);
  }

  /**
   * Waits until the supervisor is closed, or a broker has stopped without requesting a restart.
   *
   * @throws Exception the cause, if the node has failed or a broker could not be started
   */
  public void awaitTermination() throws Exception {
    await(terminated);
  }

  /** Returns what {@link #awaitTermination} would throw, without waiting. */
  public Optional<Throwable> failure() {
    return Optional.ofNullable(terminated.handle((done, failure) -> failure).getNow(null));
  }

  /** Stops the broker, hands the leadership over, stops the node, and waits for all that. */
  @Override
  public void close() {
    closed = true;
    stopNow.complete(null);
    node.ifPresent(BrokerNode::cancelWait);
    if (!thread.equals(Thread.currentThread())) {
      terminated.exceptionally(logged -> null).join();
    }
  }

  private void run() {
    try {
      runBrokers();
      terminated.complete(null);
      running.complete(null);
    } catch (Exception | Error e) {
      terminated.completeExceptionally(e);
      if (!running.completeExceptionally(e)) {
        LOG.error("The broker has stopped and will not be restarted", e);
      }
    } finally {
      publish(null);
    }
  }

  private void runBrokers() throws Exception {
    try {
      boolean restart = true;
      while (restart && !closed) {
        BrokerService broker = factory.call();
        runUntilStopped(broker);
        restart = broker.isRestartRequested();
      }
    } finally {
      node.ifPresent(BrokerNode::cancelRestart);
      monitor.ifPresent(MonitorEndpoint::cancelRestart);
    }
  }

  /** Only this thread starts and stops a broker: ActiveMQ's start and stop must not overlap. */
  private void runUntilStopped(BrokerService broker) throws Exception {
    MonitorEndpoint endpoint = watchNode(broker).monitor();
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    CompletableFuture<Void> wake = new CompletableFuture<>();
    stopNow = wake;
    broker.addShutdownHook(() -> {
      stopped.complete(null);
      wake.complete(null);
    });
    broker.setStartAsync(false);
    try {
      broker.start();
      publish(broker);
      running.complete(null);
      if (!closed) {
        wake.join();
      }
    } catch (Exception e) {
      if (!broker.isRestartRequested() && !(e instanceof BrokerStoppedException)) {
        throw e;
      }
    } finally {
      publish(null);
      broker.stop();
      stopped.join(); // another thread may still be stopping it
      if (broker.isRestartRequested()) {
        monitor = Optional.of(endpoint);
      }
    }
  }

  private LeveePersistenceAdapter watchNode(BrokerService broker) throws Exception {
    if (broker == null
        || broker.isStarted()
        || broker.isStopping()
        || !(broker.getPersistenceAdapter() instanceof LeveePersistenceAdapter adapter)) {
      throw new IllegalArgumentException(
          "The factory must return a new, unstarted broker with a LeveePersistenceAdapter.");
    }
    adapter.cancelWaitWhen(() -> closed);
    BrokerNode next = adapter.node();
    next.whenStarted(() -> {
      node = Optional.of(next);
      running.complete(null);
      if (closed) {
        next.cancelWait();
      }
    });
    return adapter;
  }

  private synchronized void publish(BrokerService broker) {
    active = broker;
    notifyAll();
  }

  private static void await(CompletableFuture<Void> event) throws Exception {
    try {
      event.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }
}
