package io.levee.micrometer;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.FlowControlReason;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class FlowControlMetersTest {

  private static Map<String, Double> gauges(Optional<Set<FlowControlReason>> reasons) {
    MeterRegistry registry = new SimpleMeterRegistry();
    new FlowControlMeters(() -> reasons, Tags.of("broker", "one")).bindTo(registry);
    return registry.get("levee.producers.blocked").tag("broker", "one").gauges().stream()
        .collect(toMap(gauge -> gauge.getId().getTag("reason"), Gauge::value));
  }

  @Test
  void eachReasonHasAGauge() {
    assertThat(gauges(Optional.of(Set.of(FlowControlReason.TEMP_LIMIT))))
        .isEqualTo(
            Map.of(
                "disk_reserve",
                0.0,
                "store_limit",
                0.0,
                "temp_limit",
                1.0,
                "scheduler_limit",
                0.0,
                "memory_limit",
                0.0,
                "store_quota",
                0.0));
  }

  @Test
  void standbyHasNoValues() {
    assertThat(gauges(Optional.empty()).values()).hasSize(6).containsOnly(Double.NaN);
  }
}
