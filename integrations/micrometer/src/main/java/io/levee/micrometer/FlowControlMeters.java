package io.levee.micrometer;

import io.levee.store.FlowControlReason;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Why a broker blocks producers, as the gauge {@code levee.producers.blocked} with the tag {@code
 * reason}. For a {@code LeveePersistenceAdapter} in the same process:
 *
 * <pre>{@code
 * new FlowControlMeters(adapter::flowControlReasons, Tags.empty()).bindTo(registry);
 * }</pre>
 */
public final class FlowControlMeters implements MeterBinder {

  private final Supplier<Optional<Set<FlowControlReason>>> source;
  private final Tags tags;

  /**
   * Creates meters that get the reasons from {@code source} each time they are read.
   *
   * @param source supplies the reasons; while it returns no set, the gauges are {@code NaN}
   * @param tags distinguish this broker from others in the same registry
   */
  public FlowControlMeters(Supplier<Optional<Set<FlowControlReason>>> source, Iterable<Tag> tags) {
    this.source = source;
    this.tags = Tags.of(tags);
  }

  /** Registers the meters, replacing any with the same names and tags. */
  @Override
  public void bindTo(MeterRegistry registry) {
    Binding<Set<FlowControlReason>> levee = new Binding<>(registry, source, tags);
    levee.about("1 while the broker blocks or refuses producers for this reason");
    for (FlowControlReason reason : FlowControlReason.values()) {
      levee.gauge(
          "producers.blocked", found -> found.contains(reason) ? 1 : 0, "reason", reason.label());
    }
  }
}
