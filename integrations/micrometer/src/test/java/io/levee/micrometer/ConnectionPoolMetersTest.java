package io.levee.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.ConnectionPoolStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ConnectionPoolMetersTest {

  @Test
  void eachDatabaseHasItsOwnMeters() {
    MeterRegistry registry = new SimpleMeterRegistry();

    new ConnectionPoolMeters("shop", () -> new ConnectionPoolStatus(9, 8, 6, 4, 2))
        .bindTo(registry);
    new ConnectionPoolMeters("other", () -> new ConnectionPoolStatus(3, 0, 0, 0, 0))
        .bindTo(registry);

    assertThat(List.of("limit", "open", "active", "waiting", "timeouts"))
        .map(name -> registry.get("levee.xa.connections." + name).tag("database", "shop").meter())
        .map(meter -> meter.measure().iterator().next().getValue())
        .containsExactly(9.0, 8.0, 6.0, 4.0, 2.0);
  }
}
