package io.levee.activemq;

import java.util.concurrent.CompletableFuture;
import org.apache.activemq.broker.BrokerContext;
import org.apache.activemq.broker.BrokerService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes {@code bin/activemq} restart a replicated broker that loses the leadership while it starts.
 *
 * <p>ActiveMQ's launcher honours a request for a restart only after a successful start. It runs the
 * bean named {@code broker}, so give this bean that name, and the {@code broker} element another.
 * This class forwards only the launcher's calls: other beans must refer to the real broker.
 */
public final class LauncherBroker extends BrokerService {

  private static final Logger LOG = LoggerFactory.getLogger(LauncherBroker.class);

  private final BrokerService delegate;
  private final CompletableFuture<Void> terminated = new CompletableFuture<>();

  /** Wraps a broker that is configured with {@code start="false"}. */
  public LauncherBroker(BrokerService broker) {
    delegate = broker;
    broker.addShutdownHook(() -> terminated.complete(null));
  }

  /** Starts the broker, and throws only if it has failed without requesting a restart. */
  @Override
  public void start() throws Exception {
    try {
      delegate.start();
    } catch (Exception e) {
      if (!delegate.isRestartRequested()) {
        throw e;
      }
      // The broker has logged the exception.
      LOG.info("The broker lost the leadership while it was starting. Restarting it as a standby.");
    }
  }

  @Override
  public boolean waitUntilStarted(long timeout) {
    return delegate.waitUntilStarted(timeout) || delegate.isRestartRequested();
  }

  /** Runs {@code hook} at once if the broker has stopped, or the launcher would wait for ever. */
  @Override
  public void addShutdownHook(Runnable hook) {
    terminated
        .thenRun(hook)
        .exceptionally(e -> {
          LOG.warn("A shutdown hook of the broker has failed", e);
          return null;
        });
  }

  @Override
  public void stop() throws Exception {
    delegate.stop();
  }

  @Override
  public boolean isRestartRequested() {
    return delegate.isRestartRequested();
  }

  @Override
  public synchronized Throwable getStartException() {
    return delegate.getStartException();
  }

  @Override
  public void setBrokerContext(BrokerContext context) {
    delegate.setBrokerContext(context);
  }

  /** Annotation processing in Spring would otherwise start the broker before the launcher does. */
  @Override
  protected boolean shouldAutostart() {
    return false;
  }
}
