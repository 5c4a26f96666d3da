package io.levee.monitor;

import io.levee.activemq.admin.MonitorServer;
import io.levee.activemq.admin.MonitoredBroker;
import io.levee.activemq.admin.MonitoredBroker.Phase;
import io.levee.monitor.HttpListener.Page;
import io.levee.store.StoreException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Samples a broker in the background, and answers requests from the latest samples. */
final class Endpoint implements MonitorServer {

  private static final Duration STATUS_INTERVAL = Duration.ofMillis(250);
  private static final Duration BACKLOG_INTERVAL = Duration.ofSeconds(5);
  private static final Duration MAX_BACKLOG_DELAY = Duration.ofMinutes(1);
  private static final Duration REQUEST_TIME = Duration.ofSeconds(10);

  private final ProblemLog problems = new ProblemLog();
  private final MetricsPage metrics = new MetricsPage(this::failures, this::sampledBroker);
  private final Sampler<StoreSample> store;
  private final Sampler<NodeSample> node;
  private final Sampler<Backlogs> backlogs;
  private final HttpListener listener;
  private volatile Optional<MonitoredBroker> broker = Optional.empty();
  private long earlierFailures;

  Endpoint(InetSocketAddress address) throws IOException {
    store = new Sampler<>("store", STATUS_INTERVAL, StoreSample.NONE, this::readStore, problems);
    node = new Sampler<>("node", STATUS_INTERVAL, NodeSample.NONE, this::readNode, problems);
    backlogs =
        new Sampler<>("backlog", BACKLOG_INTERVAL, Backlogs.NONE, this::readBacklogs, problems);
    try {
      // Loads their classes now, so that a request does not read a jar from a disk that hangs.
      Stream.of("/ready", "/metrics").forEach(this::page);
      listener = new HttpListener(address, this::page, problems, REQUEST_TIME);
    } catch (IOException | RuntimeException e) {
      closeSamplers();
      throw e;
    }
  }

  @Override
  public synchronized void watch(MonitoredBroker next) {
    earlierFailures = failures();
    broker = Optional.of(next);
  }

  /** A broker restarts within seconds of a failure, so a gauge would rarely show it. */
  private synchronized long failures() {
    return earlierFailures + (broker.flatMap(MonitoredBroker::firstFailure).isPresent() ? 1 : 0);
  }

  private StoreSample readStore(StoreSample last) {
    return last.next(
        broker.flatMap(MonitoredBroker::metrics),
        broker.flatMap(MonitoredBroker::disk),
        System.nanoTime());
  }

  private NodeSample readNode(NodeSample last) {
    return broker
        .map(it -> last.next(it.replicaStatus(), it.leaderCommitIndex(), System.nanoTime()))
        .orElse(last);
  }

  private Backlogs readBacklogs(Backlogs last) {
    try {
      return broker
          .flatMap(it -> it.store().map(open -> last.next(open, it.maxDestinations())))
          .orElse(Backlogs.NONE);
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.FATAL) {
        throw e;
      }
      return Backlogs.NONE; // the store is closed, or the probes report its failure
    }
  }

  /** Empty before a node's first sample, without which it would pass for a single broker. */
  private Optional<MonitoredBroker> sampledBroker(NodeSample sample) {
    return broker.filter(it -> !it.isReplicated() || sample.status().isPresent());
  }

  private Health health() {
    NodeSample sample = node.latest();
    return new Health(
        sampledBroker(sample).map(MonitoredBroker::phase).orElse(Phase.STARTING),
        broker.flatMap(MonitoredBroker::firstFailure),
        store.latest(),
        sample,
        Collections.max(List.of(store.overdue(), node.overdue())));
  }

  private Page page(String path) {
    return switch (path) {
      case "/live" -> probe(Health::notLive);
      case "/ready" -> probe(Health::notReady);
      case "/active" -> probe(Health::notActive);
      case "/metrics" -> metrics.render(health(), recentBacklogs());
      default -> Page.text(404, "Use /live, /ready, /active or /metrics.");
    };
  }

  private Backlogs recentBacklogs() {
    return backlogs.overdue().compareTo(MAX_BACKLOG_DELAY) < 0 ? backlogs.latest() : Backlogs.NONE;
  }

  private Page probe(Function<Health, Optional<String>> failure) {
    Health health = health();
    return failure
        .apply(health)
        .map(reason -> Page.text(503, reason))
        .orElseGet(() -> Page.text(200, health.describe()));
  }

  @Override
  public void close() {
    listener.close();
    closeSamplers();
  }

  private void closeSamplers() {
    store.close();
    node.close();
    backlogs.close();
  }

  /**
   * Logs at most one problem a minute, on another thread: the log's disk may be the one that hangs.
   */
  private static final class ProblemLog implements Consumer<Throwable> {

    private static final Logger LOG = LoggerFactory.getLogger(ProblemLog.class.getPackageName());

    private Thread writer;
    private long loggedNanos;

    @Override
    public synchronized void accept(Throwable problem) {
      long now = System.nanoTime();
      if (writer != null && (writer.isAlive() || now - loggedNanos < TimeUnit.MINUTES.toNanos(1))) {
        return;
      }
      loggedNanos = now;
      try {
        writer =
            new Thread(
                () -> LOG.warn("The HTTP endpoint has met an error, and tries again", problem),
                "levee-monitor-log");
        writer.setDaemon(true);
        writer.start();
      } catch (OutOfMemoryError noThread) {
        writer = null; // the caller must survive; its next problem is logged
      }
    }
  }
}
