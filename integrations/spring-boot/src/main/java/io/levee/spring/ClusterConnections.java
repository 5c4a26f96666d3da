package io.levee.spring;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/**
 * The context's open connections to the cluster. While the context stops, it fails those that have
 * no broker. A call that waits for a leader holds its connection's lock, so not even {@code close}
 * would return. All other connections keep working until their owners close them.
 */
final class ClusterConnections
    implements SmartLifecycle, ApplicationListener<ContextClosedEvent>, Ordered {

  /** Lets a call outlast an ordinary failover, also during a stop. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final Set<ClusterConnection> open = ConcurrentHashMap.newKeySet();
  private final ApplicationContext context;
  private volatile boolean running;
  private volatile boolean stopping;

  ClusterConnections(ApplicationContext context) {
    this.context = context;
  }

  void add(ClusterConnection connection) {
    open.add(connection);
    check(connection);
  }

  void remove(ClusterConnection connection) {
    open.remove(connection);
  }

  /** Whether a connection has had no broker for longer than an ordinary failover. */
  boolean hasStranded() {
    return open.stream()
        .filter(connection -> !connection.isTransportFailed())
        .flatMap(connection -> connection.timeWithoutBroker().stream())
        .anyMatch(time -> time.compareTo(GRACE) >= 0);
  }

  /** During a stop, fails {@code connection} unless it finds a broker within the grace period. */
  void check(ClusterConnection connection) {
    if (stopping) {
      connection.timeWithoutBroker().ifPresent(time -> checkAfter(GRACE.minus(time), connection));
    }
  }

  /** The caller may be a transport's thread, which must not wait for its own end. */
  private void checkAfter(Duration delay, ClusterConnection connection) {
    CompletableFuture.delayedExecutor(
            delay.toNanos(),
            TimeUnit.NANOSECONDS,
            task -> Thread.ofPlatform().daemon().name("levee-jms-stop").start(task))
        .execute(() -> {
          if (stopping
              && connection
                  .timeWithoutBroker()
                  .filter(time -> time.compareTo(GRACE) >= 0)
                  .isPresent()) {
            connection.abort();
          }
        });
  }

  /** Comes before the lifecycle's stop, and before the application's listeners, which may send. */
  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (event.getApplicationContext().equals(context)) {
      stop();
    }
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public void start() {
    stopping = false;
    running = true;
  }

  @Override
  public void stop() {
    running = false;
    stopping = true;
    open.forEach(this::check);
  }

  @Override
  public boolean isRunning() {
    return running;
  }
}
