package io.levee.monitor;

import io.levee.monitor.Backlogs.Backlog;
import io.levee.store.DestinationInfo;
import io.levee.store.PlainText;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The series of the destinations. They come and go, so they are not registered as meters. */
final class BacklogCollector implements MultiCollector {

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
