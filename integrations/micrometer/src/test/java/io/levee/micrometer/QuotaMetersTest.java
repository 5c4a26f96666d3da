package io.levee.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class QuotaMetersTest {

  private final MeterRegistry registry = new SimpleMeterRegistry();

  private double gauge(String name, String quota) {
    return registry.get(name).tags("broker", "one", "quota", quota).gauge().value();
  }

  @Test
  void quotaThatDropsHasACounterAndNoGauges() {
    Map<String, Long> drops = new HashMap<>(Map.of("queue://a", 0L));
    new QuotaMeters(Map.of(), Map::of, () -> drops, Tags.empty()).bindTo(registry);
    drops.put("queue://a", 7L);

    assertThat(registry.getMeters()).hasSize(1);
    assertThat(
            registry.get("levee.quota.dropped").tag("quota", "queue://a").functionCounter().count())
        .isEqualTo(7);
  }

  @Test
  void eachQuotaHasItsGaugesWhileTheBrokerReportsItsUse() {
    Map<String, Long> usage = new HashMap<>();
    new QuotaMeters(
            Map.of("queue://a", 10L, "topic://b", 20L), () -> usage, Tags.of("broker", "one"))
        .bindTo(registry);
    assertThat(gauge("levee.quota.used", "queue://a")).isNaN();
    assertThat(gauge("levee.quota.limit", "queue://a")).isNaN();

    usage.putAll(Map.of("queue://a", 3L, "topic://b", 21L));

    assertThat(gauge("levee.quota.used", "queue://a")).isEqualTo(3);
    assertThat(gauge("levee.quota.limit", "queue://a")).isEqualTo(10);
    assertThat(gauge("levee.quota.used", "topic://b")).isEqualTo(21);
    assertThat(gauge("levee.quota.limit", "topic://b")).isEqualTo(20);
  }
}
