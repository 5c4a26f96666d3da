package io.levee.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.activemq.admin.MonitoredBroker;
import io.levee.activemq.admin.MonitoredBroker.Disk;
import io.levee.activemq.admin.MonitoredBroker.Phase;
import io.levee.micrometer.ArchiveMeters;
import io.levee.micrometer.FlowControlMeters;
import io.levee.micrometer.PauseMeters;
import io.levee.micrometer.QuotaMeters;
import io.levee.micrometer.ReplicaMeters;
import io.levee.micrometer.StoreMeters;
import io.levee.monitor.HttpListener.Page;
import io.levee.store.ArchiveStatus;
import io.levee.store.MessageStore;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Renders the samples in Prometheus's text format. Thread-safe. */
final class MetricsPage {

  private static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  /** Bounds the processor time and the memory that a flood of scrapes can take. */
  private static final Duration REUSE_TIME = Duration.ofMillis(500);

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Function<NodeSample, Optional<MonitoredBroker>> brokerOf;
  private Optional<MonitoredBroker> broker = Optional.empty();
  private final PauseMeters pauses =
      new PauseMeters(() -> broker.flatMap(MonitoredBroker::pausedDestinations), Tags.empty());
  private Health health;
  private Backlogs backlogs;
  private boolean replicated;
  private boolean archived;
  private Map<String, Long> quotaLimits = Map.of();
  private Map<String, Long> quotaUsage = Map.of();
  private Page page;
  private long renderedNanos;

  MetricsPage(Supplier<Long> failures, Function<NodeSample, Optional<MonitoredBroker>> brokerOf) {
    this.brokerOf = brokerOf;
    new StoreMeters(() -> health.store().metrics(), Tags.empty()).bindTo(registry);
    new FlowControlMeters(() -> broker.flatMap(MonitoredBroker::flowControlReasons), Tags.empty())
        .bindTo(registry);
    pauses.bindTo(registry);
    bindProbe("live", Health::notLive);
    bindProbe("ready", Health::notReady);
    bindProbe("active", Health::notActive);
    Gauge.builder("levee.standby", () -> health.phase() == Phase.STANDBY ? 1 : 0)
        .description("1 while the broker waits for the store's lock or for the leadership")
        .register(registry);
    Gauge.builder("levee.disk.stall", () -> health.diskStall().toMillis() / 1000.0)
        .description("How long the store has waited without progress")
        .baseUnit("seconds")
        .register(registry);
    FunctionCounter.builder("levee.failures", this, page -> failures.get())
        .description("Starts of the broker in which its store has failed")
        .register(registry);
    bindDisk("free", "Free space on this broker's own disk, also on a standby", Disk::freeBytes);
    bindDisk("limit", "The free space below which producers are blocked", Disk::limitBytes);
    registry.getPrometheusRegistry().register(new BacklogCollector(this::backlogOfOpenStore));
    registry
        .getPrometheusRegistry()
        .register(
            new IdentityCollector(
                () -> broker.flatMap(MonitoredBroker::brokerName), () -> health.node().status()));
  }

  private void bindProbe(String name, Function<Health, Optional<String>> failure) {
    Gauge.builder("levee." + name, () -> failure.apply(health).isEmpty() ? 1 : 0)
        .description("1 if /" + name + " returns 200")
        .register(registry);
  }

  private void bindDisk(String name, String description, ToDoubleFunction<Disk> value) {
    Gauge.builder(
            "levee.local.disk." + name,
            () -> health.store().disk().map(value::applyAsDouble).orElse(Double.NaN))
        .description(description)
        .baseUnit("bytes")
        .register(registry);
  }

  private Optional<Backlogs> backlogOfOpenStore() {
    return health.store().metrics().map(open -> backlogs).filter(taken -> taken.takenMillis() > 0);
  }

  /** A broker that restarts in this process can have other quotas. */
  private void sampleQuotas() {
    quotaUsage = broker.map(MonitoredBroker::quotaUsage).orElse(Map.of());
    Map<String, Long> limits = broker.map(MonitoredBroker::quotaLimits).orElse(Map.of());
    if (!limits.equals(quotaLimits)) {
      new QuotaMeters(limits, () -> quotaUsage, Tags.empty()).bindTo(registry);
      quotaLimits = limits;
    }
  }

  /** Reads only memory, so it needs no sampler. */
  private Optional<ArchiveStatus> archiveStatus() {
    return broker.flatMap(MonitoredBroker::store).flatMap(MessageStore::archiveStatus);
  }

  synchronized Page render(Health currentHealth, Backlogs currentBacklogs) {
    if (page != null && System.nanoTime() - renderedNanos < REUSE_TIME.toNanos()) {
      return page;
    }
    health = currentHealth;
    broker = brokerOf.apply(health.node());
    backlogs = currentBacklogs;
    sampleQuotas();
    pauses.refresh();
    if (!replicated && health.node().status().isPresent()) {
      new ReplicaMeters(() -> health.node().status(), Tags.empty()).bindTo(registry);
      replicated = true;
    }
    if (!archived && archiveStatus().isPresent()) {
      new ArchiveMeters(this::archiveStatus, Tags.empty()).bindTo(registry);
      archived = true;
    }
    page = new Page(200, CONTENT_TYPE, registry.scrape().getBytes(UTF_8));
    renderedNanos = System.nanoTime();
    return page;
  }
}
