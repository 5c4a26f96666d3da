package io.levee.micrometer;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A broker's store quotas, as the gauges {@code levee.quota.used} and {@code levee.quota.limit} and
 * the counter {@code levee.quota.dropped}, with the tag {@code quota}. For a {@code
 * LeveePersistenceAdapter} in the same process:
 *
 * <pre>{@code
 * new QuotaMeters(adapter.quotaLimits(), adapter::quotaUsage, adapter::quotaDrops, Tags.empty())
 *     .bindTo(registry);
 * }</pre>
 */
public final class QuotaMeters implements MeterBinder {

  private final Map<String, Long> limits;
  private final Supplier<Map<String, Long>> usage;
  private final Supplier<Map<String, Long>> drops;
  private final Tags tags;

  /** Creates only the gauges, for a broker whose quotas drop no messages. */
  public QuotaMeters(
      Map<String, Long> limits, Supplier<Map<String, Long>> usage, Iterable<Tag> tags) {
    this(limits, usage, Map::of, tags);
  }

  /**
   * Creates meters that get the used bytes from {@code usage} each time they are read.
   *
   * @param limits the limit of each quota in bytes, by its name
   * @param usage supplies the used bytes by name; while it leaves a quota out, both of that quota's
   *     gauges are {@code NaN}
   * @param drops supplies the dropped messages by name; each quota that it has when the meters are
   *     bound gets a counter
   * @param tags distinguish this broker from others in the same registry
   */
  public QuotaMeters(
      Map<String, Long> limits,
      Supplier<Map<String, Long>> usage,
      Supplier<Map<String, Long>> drops,
      Iterable<Tag> tags) {
    this.drops = drops;
    this.limits = Map.copyOf(limits);
    this.usage = usage;
    this.tags = Tags.of(tags);
  }

  /** Registers the meters, replacing any with the same names and tags. */
  @Override
  public void bindTo(MeterRegistry registry) {
    limits.forEach((quota, limit) ->
        new Binding<>(
                registry,
                () -> Optional.ofNullable(usage.get().get(quota)),
                tags.and("quota", quota))
            .about("Bytes stored under the quota, or in its fullest destination")
            .byteGauge("quota.used", Long::doubleValue)
            .about("The size at which the quota blocks or refuses producers")
            .byteGauge("quota.limit", used -> limit.doubleValue()));
    for (String quota : drops.get().keySet()) {
      new Binding<>(
              registry, () -> Optional.ofNullable(drops.get().get(quota)), tags.and("quota", quota))
          .about("Messages that the quota has dropped or dead-lettered")
          .counter("quota.dropped", Long::doubleValue);
    }
  }
}
