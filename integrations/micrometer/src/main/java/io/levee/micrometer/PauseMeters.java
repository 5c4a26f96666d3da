package io.levee.micrometer;

import io.levee.store.PlainText;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * The destinations that a damaged message has paused: their number as the gauge {@code
 * levee.paused.destinations}, and a gauge {@code levee.paused} with the tag {@code address} for
 * each. For a {@code LeveePersistenceAdapter} in the same process:
 *
 * <pre>{@code
 * new PauseMeters(adapter::pausedDestinations, Tags.empty()).bindTo(registry);
 * }</pre>
 */
public final class PauseMeters implements MeterBinder {

  private static final int MAX_SERIES = 100;

  /** Clients choose the names, which can have 64 KiB. */
  private static final int MAX_ADDRESS_CODE_POINTS = 200;

  private final Supplier<Optional<Set<String>>> source;
  private final Tags tags;
  private final List<MultiGauge> gauges = new CopyOnWriteArrayList<>();

  /**
   * Creates meters that get the addresses from {@code source} each time their number is read.
   *
   * @param source supplies the addresses; while it returns no set, the number is {@code NaN}
   * @param tags distinguish this broker from others in the same registry
   */
  public PauseMeters(Supplier<Optional<Set<String>>> source, Iterable<Tag> tags) {
    this.source = source;
    this.tags = Tags.of(tags);
  }

  /** Registers the meters, replacing any with the same names and tags. */
  @Override
  public void bindTo(MeterRegistry registry) {
    gauges.add(
        MultiGauge.builder("levee.paused")
            .description("1 for a destination that a damaged message has paused")
            .tags(tags)
            .register(registry));
    new Binding<>(registry, this::refresh, tags)
        .about("Destinations that a damaged message has paused")
        .gauge("paused.destinations", Set::size);
  }

  /**
   * Adds and removes the gauges of single destinations, and returns their addresses. Reading their
   * number does that too, so without this call they can be one scrape late.
   */
  public Optional<Set<String>> refresh() {
    Optional<Set<String>> paused = source.get();
    List<MultiGauge.Row<?>> rows =
        paused.orElse(Set.of()).stream()
            .map(PauseMeters::label)
            .distinct()
            .limit(MAX_SERIES)
            .<MultiGauge.Row<?>>map(label -> MultiGauge.Row.of(Tags.of("address", label), 1))
            .toList();
    gauges.forEach(gauge -> gauge.register(rows));
    return paused;
  }

  private static String label(String address) {
    int[] shown = address.codePoints().limit(MAX_ADDRESS_CODE_POINTS).toArray();
    return PlainText.of(new String(shown, 0, shown.length));
  }
}
