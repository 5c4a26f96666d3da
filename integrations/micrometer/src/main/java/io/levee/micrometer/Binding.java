package io.levee.micrometer;

import io.levee.store.Latency;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.BaseUnits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * Registers meters that read one store or node. A registry refers to what a meter reads weakly, but
 * to the function that reads it strongly; these functions hold the store.
 */
final class Binding<T> {

  private static final String PREFIX = "levee.";

  private final MeterRegistry registry;
  private final Supplier<Optional<T>> source;
  private final Tags common;
  private final List<Meter.Id> ids = new ArrayList<>();
  private volatile Optional<T> lastKnown = Optional.empty();
  private String description = "";

  Binding(MeterRegistry registry, Supplier<Optional<T>> source, Tags common) {
    this.registry = registry;
    this.source = source;
    this.common = common;
  }

  /** Describes the meters that follow. */
  Binding<T> about(String text) {
    description = text;
    return this;
  }

  /**
   * The tags of a meter that is about to be registered. One of its name and tags, which another
   * binding has left, goes first: a registry would keep that one and pass over the new one.
   */
  private Tags ofNew(String name, Tags own) {
    Tags tags = common.and(own);
    Meter.Id id = new Meter.Id(PREFIX + name, tags, null, null, Meter.Type.OTHER);
    registry.removeByPreFilterId(id);
    ids.add(id);
    return tags;
  }

  /** Removes the meters that this binding has registered. */
  void unbind() {
    ids.forEach(registry::removeByPreFilterId);
  }

  Binding<T> gauge(String name, ToDoubleFunction<T> value, String... tags) {
    Gauge.builder(PREFIX + name, this, any -> now(value))
        .description(description)
        .tags(ofNew(name, Tags.of(tags)))
        .register(registry);
    return this;
  }

  Binding<T> byteGauge(String name, ToDoubleFunction<T> value) {
    Gauge.builder(PREFIX + name, this, any -> now(value))
        .description(description)
        .tags(ofNew(name, Tags.empty()))
        .baseUnit(BaseUnits.BYTES)
        .register(registry);
    return this;
  }

  Binding<T> counter(String name, ToDoubleFunction<T> value, String... tags) {
    return count(name, null, value, tags);
  }

  Binding<T> byteCounter(String name, ToDoubleFunction<T> value, String... tags) {
    return count(name, BaseUnits.BYTES, value, tags);
  }

  private Binding<T> count(String name, String unit, ToDoubleFunction<T> value, String... tags) {
    FunctionCounter.builder(PREFIX + name, this, any -> known(value))
        .description(description)
        .tags(ofNew(name, Tags.of(tags)))
        .baseUnit(unit)
        .register(registry);
    return this;
  }

  Binding<T> timer(
      String name, ToLongFunction<T> count, ToDoubleFunction<T> totalNanos, String... tags) {
    FunctionTimer.builder(
            PREFIX + name,
            this,
            any -> (long) known(count::applyAsLong),
            any -> known(totalNanos),
            TimeUnit.NANOSECONDS)
        .description(description)
        .tags(ofNew(name, Tags.of(tags)))
        .register(registry);
    return this;
  }

  /** A timer, with the longest and the percentiles of the last minutes beside it. */
  Binding<T> latency(String name, Function<T, Latency> latency) {
    timer(name, m -> latency.apply(m).count(), m -> latency.apply(m).totalNanos());
    nanos(name + ".max", m -> latency.apply(m).maxNanos());
    nanos(name + ".percentile", m -> latency.apply(m).p50Nanos(), Tag.of("phi", "0.5"));
    nanos(name + ".percentile", m -> latency.apply(m).p99Nanos(), Tag.of("phi", "0.99"));
    nanos(name + ".percentile", m -> latency.apply(m).p999Nanos(), Tag.of("phi", "0.999"));
    return this;
  }

  void nanos(String name, ToDoubleFunction<T> value, Tag... tags) {
    TimeGauge.builder(PREFIX + name, this, TimeUnit.NANOSECONDS, any -> now(value))
        .description(description)
        .tags(ofNew(name, Tags.of(tags)))
        .register(registry);
  }

  private double now(ToDoubleFunction<T> value) {
    return source.get().map(value::applyAsDouble).orElse(Double.NaN);
  }

  private double known(ToDoubleFunction<T> value) {
    Optional<T> now = source.get();
    if (now.isPresent()) {
      lastKnown = now;
    }
    return lastKnown.map(value::applyAsDouble).orElse(0.0);
  }
}
