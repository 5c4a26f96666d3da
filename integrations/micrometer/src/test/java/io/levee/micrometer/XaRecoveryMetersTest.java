package io.levee.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.XaRecoveryStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class XaRecoveryMetersTest {

  @Test
  void theGaugesFollowTheStatus() {
    var status = new AtomicReference<>(new XaRecoveryStatus(List.of(), 0, List.of()));
    MeterRegistry registry = new SimpleMeterRegistry();
    new XaRecoveryMeters(status::get).bindTo(registry);

    status.set(new XaRecoveryStatus(List.of("down"), 3, List.of("first", "second")));

    assertThat(registry.get("levee.xa.databases.unavailable").gauge().value()).isEqualTo(1);
    assertThat(registry.get("levee.xa.branches.pending").gauge().value()).isEqualTo(3);
    assertThat(registry.get("levee.xa.branches.blocked").gauge().value()).isEqualTo(2);
  }
}
