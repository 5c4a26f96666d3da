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
import io.levee.monitor.Backlogs.Backlog;
import io.levee.monitor.HttpListener.Page;
import io.levee.store.ArchiveStatus;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import io.levee.store.cluster.ReplicaStatus;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
  private Optional<Set<String>> paused = Optional.empty();
  private final PauseMeters pauses = new PauseMeters(() -> paused, Tags.empty());
  private Health health;
  private Backlogs backlogs;
  private boolean replicated;
  private boolean archived;
  private Map<String, Long> quotaLimits = Map.of();
  private Map<String, Long> quotaUsage = Map.of();
  private Map<String, Long> quotaDrops = Map.of();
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
    Set<String> caps = quotaDrops.keySet();
    quotaDrops = broker.map(MonitoredBroker::quotaDrops).orElse(Map.of());
    if (!limits.equals(quotaLimits) || !caps.equals(quotaDrops.keySet())) {
      new QuotaMeters(limits, () -> quotaUsage, () -> quotaDrops, Tags.empty()).bindTo(registry);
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
    paused = broker.flatMap(MonitoredBroker::pausedDestinations); // once, so that a page agrees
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

  /**
   * {@code levee_broker_info}, by which alerts tell brokers and clusters in one scrape job apart. A
   * pod's address changes, and these labels do not.
   */
  private static final class IdentityCollector implements Collector {

    private final Supplier<Optional<String>> brokerName;
    private final Supplier<Optional<ReplicaStatus>> node;

    IdentityCollector(
        Supplier<Optional<String>> brokerName, Supplier<Optional<ReplicaStatus>> node) {
      this.brokerName = brokerName;
      this.node = node;
    }

    @Override
    public InfoSnapshot collect() {
      InfoSnapshot.Builder info =
          InfoSnapshot.builder()
              .name("levee_broker")
              .help("The broker's name, and the id of its cluster if it is replicated");
      brokerName
          .get()
          .flatMap(this::labels)
          .ifPresent(labels -> info.dataPoint(new InfoDataPointSnapshot(labels)));
      return info.build();
    }

    /**
     * Empty for a node that does not know its cluster yet, which would count as a single broker.
     */
    private Optional<Labels> labels(String name) {
      Labels single = Labels.of("broker_name", PlainText.of(name));
      Optional<ReplicaStatus> status = node.get();
      return status.isEmpty()
          ? Optional.of(single)
          : status.get().clusterId().map(id -> single.add("cluster_id", id));
    }
  }

  /** The series of the destinations. They come and go, so they are not registered as meters. */
  private static final class BacklogCollector implements MultiCollector {

    /** Clients choose the names, which can have 64 KiB. */
    private static final int MAX_NAME_CODE_POINTS = 200;

    private final Supplier<Optional<Backlogs>> source;

    BacklogCollector(Supplier<Optional<Backlogs>> source) {
      this.source = source;
    }

    @Override
    public MetricSnapshots collect() {
      return source.get().map(BacklogCollector::series).orElseGet(MetricSnapshots::of);
    }

    private static MetricSnapshots series(Backlogs all) {
      Map<Labels, Backlog> shown = new LinkedHashMap<>();
      // A name may equal another's shortened name, and Prometheus refuses duplicate series.
      all.largest().forEach(each -> shown.putIfAbsent(labels(each.info()), each));
      return MetricSnapshots.of(
          total("levee_backlog_messages", "Messages in all destinations", all.messages()),
          total("levee_destinations", "Destinations in the store", all.destinations()),
          total(
              "levee_destinations_omitted",
              "Destinations without series of their own, because of monitorMaxDestinations",
              all.destinations() - shown.size()),
          each(
              "levee_destination_messages",
              "Messages in the destination",
              shown,
              backlog -> (double) backlog.info().messageCount()),
          each(
              "levee_destination_size_bytes",
              "Size of the headers and bodies in the destination",
              shown,
              backlog -> (double) backlog.info().messageBytes()),
          each(
              "levee_destination_oldest_message_age_seconds",
              "Time since the oldest message was stored; 0 without messages, NaN if it is unreadable",
              shown,
              backlog -> age(backlog, all.takenMillis())));
    }

    private static double age(Backlog backlog, long nowMillis) {
      if (backlog.oldestMillis().isEmpty()) {
        return Double.NaN;
      }
      return Math.max(0, nowMillis - backlog.oldestMillis().getAsLong()) / 1000.0;
    }

    private static Labels labels(DestinationInfo info) {
      String name = info.destination().name();
      String label =
          PlainText.of(
              name.codePointCount(0, name.length()) > MAX_NAME_CODE_POINTS
                  ? name.substring(0, name.offsetByCodePoints(0, MAX_NAME_CODE_POINTS))
                  : name);
      return Labels.of(
          "kind",
          info.destination().kind().name().toLowerCase(Locale.ROOT),
          "destination",
          label.equals(name) ? name : label + " #" + info.id());
    }

    private static GaugeSnapshot total(String name, String help, long value) {
      return GaugeSnapshot.builder()
          .name(name)
          .help(help)
          .dataPoint(GaugeDataPointSnapshot.builder().value((double) value).build())
          .build();
    }

    private static GaugeSnapshot each(
        String name, String help, Map<Labels, Backlog> shown, ToDoubleFunction<Backlog> value) {
      GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(help);
      shown.forEach((labels, backlog) ->
          gauge.dataPoint(
              GaugeDataPointSnapshot.builder()
                  .labels(labels)
                  .value(value.applyAsDouble(backlog))
                  .build()));
      return gauge.build();
    }
  }
}
