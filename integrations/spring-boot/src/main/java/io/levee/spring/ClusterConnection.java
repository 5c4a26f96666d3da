package io.levee.spring;

import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.management.JMSStatsImpl;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.failover.FailoverTransport;
import org.apache.activemq.util.IdGenerator;
import org.apache.activemq.util.JMSExceptionSupport;
import org.apache.activemq.util.ServiceSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@code failover:} connection whose {@link #start} and {@link #setClientID} do not wait for a
 * leader. Spring calls them while the context starts, and in the JMS health check. They take effect
 * with the handshake, which {@code createSession} waits for, so no consumer can tell.
 */
final class ClusterConnection extends ActiveMQConnection {

  private static final Logger LOG = LoggerFactory.getLogger(ClusterConnection.class);

  /** Below the 5 s after which Spring Boot's health check closes the connection. */
  private static final Duration HANDSHAKE_WAIT = Duration.ofSeconds(3);

  private static final long POLL_MILLIS = 20;

  private final ClusterConnections owner;
  private final Object startLock = new Object();
  private boolean accepted; // guarded by startLock, as are the next two
  private boolean startPending;
  private CompletableFuture<Void> handshake = CompletableFuture.completedFuture(null);
  private volatile Optional<Long> disconnectedNanos = Optional.of(System.nanoTime());
  private volatile boolean aborted;

  ClusterConnection(
      Transport transport,
      IdGenerator clientIds,
      IdGenerator connectionIds,
      JMSStatsImpl stats,
      ClusterConnections owner)
      throws Exception {
    super(transport, clientIds, connectionIds, stats);
    this.owner = owner;
  }

  @Override
  public void start() throws JMSException {
    checkClosedOrFailed();
    if (deferStart()) {
      awaitReachableBroker();
    } else {
      super.start();
    }
  }

  private boolean deferStart() {
    synchronized (startLock) {
      startPending = !accepted;
      return startPending;
    }
  }

  @Override
  public void stop() throws JMSException {
    synchronized (startLock) {
      startPending = false;
    }
    super.stop();
  }

  @Override
  public void setClientID(String id) throws JMSException {
    checkClosedOrFailed();
    synchronized (startLock) {
      if (accepted || !handshake.isDone()) {
        throw new IllegalStateException("Set the client ID before the connection is used.");
      }
      setDefaultClientID(id);
    }
    awaitReachableBroker();
  }

  @Override
  protected void ensureConnectionInfoSent() throws JMSException {
    super.ensureConnectionInfoSent();
    synchronized (startLock) {
      accepted = true;
      if (startPending && !isClosed()) {
        startPending = false;
        super.start();
      }
    }
  }

  /** Throws a broker's refusal, such as of a password. A later one fails {@code createSession}. */
  private void awaitReachableBroker() throws JMSException {
    CompletableFuture<Void> answer = beginHandshake();
    FailoverTransport failover = getTransport().narrow(FailoverTransport.class);
    // A client that limits its attempts expects their failure here.
    boolean givesUp =
        failover.getMaxReconnectAttempts() >= 0 || failover.getStartupMaxReconnectAttempts() >= 0;
    long begin = System.nanoTime();
    do {
      try {
        answer.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
        return;
      } catch (TimeoutException e) {
        LOG.trace("No broker has answered {} yet", this, e);
      } catch (ExecutionException e) {
        throw e.getCause() instanceof JMSException refusal
            ? refusal
            : JMSExceptionSupport.create(e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw JMSExceptionSupport.create(e);
      }
    } while (givesUp
        || (failover.getConnectFailures() == 0 // it counts rounds over all addresses
            && System.nanoTime() - begin < HANDSHAKE_WAIT.toNanos()));
  }

  private CompletableFuture<Void> beginHandshake() {
    synchronized (startLock) {
      if (handshake.isDone()) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        handshake = answer;
        Thread.ofPlatform().daemon().name("levee-jms-connect").start(() -> shakeHands(answer));
      }
      return handshake;
    }
  }

  private void shakeHands(CompletableFuture<Void> answer) {
    try {
      ensureConnectionInfoSent();
      answer.complete(null);
    } catch (JMSException | RuntimeException e) {
      LOG.debug("The handshake of {} failed", this, e);
      answer.completeExceptionally(e);
    }
  }

  @Override
  public void transportInterupted() {
    disconnectedNanos = Optional.of(System.nanoTime());
    owner.check(this);
    super.transportInterupted();
  }

  @Override
  public void transportResumed() {
    disconnectedNanos = Optional.empty();
    super.transportResumed();
  }

  /** Empty while the connection has a broker. */
  Optional<Duration> timeWithoutBroker() {
    return disconnectedNanos.map(since -> Duration.ofNanos(System.nanoTime() - since));
  }

  /** Makes waiting and later calls throw. */
  void abort() {
    if (aborted || isClosed()) {
      return;
    }
    aborted = true;
    String reason = "The application is stopping, and no broker of the cluster is reachable.";
    LOG.warn("{} Calls on JMS connection {} fail.", reason, getConnectionInfo().getConnectionId());
    IOException failure = new IOException(reason);
    transportFailed(failure);
    // Not onException first: its listeners may call close, which waits for the blocked calls.
    ServiceSupport.dispose(getTransport());
    try {
      onException(failure);
    } catch (RejectedExecutionException e) {
      LOG.debug("{} was closed meanwhile", this, e);
    }
  }

  @Override
  public void close() throws JMSException {
    try {
      super.close();
    } catch (JMSException e) {
      if (!aborted) {
        throw e;
      }
      LOG.debug("There was no broker to tell that {} is closed", this, e);
    } finally {
      owner.remove(this);
    }
  }
}
