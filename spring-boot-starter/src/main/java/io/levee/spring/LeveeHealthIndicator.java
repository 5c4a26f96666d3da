package io.levee.spring;

import io.levee.store.StoreMetrics;
import io.levee.store.StoreStatus;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/** Reports whether the store accepts messages. */
final class LeveeHealthIndicator implements HealthIndicator {

  private final Supplier<Optional<StoreMetrics>> source;

  LeveeHealthIndicator(Supplier<Optional<StoreMetrics>> source) {
    this.source = source;
  }

  @Override
  public Health health() {
    return source
        .get()
        .map(LeveeHealthIndicator::health)
        .orElseGet(() -> down("The store is not open."));
  }

  private static Health health(StoreMetrics metrics) {
    StoreStatus status = metrics.status();
    if (!status.failure().isEmpty()) {
      return down(status.failure());
    }
    Health.Builder health =
        status.usableDiskBytes() > status.reserveBytes()
            ? Health.up()
            : Health.outOfService()
                .withDetail(
                    "reason", "Free disk space is down to the reserve, so producers are blocked.");
    return health
        .withDetail("diskBytes", status.diskBytes())
        .withDetail("usableDiskBytes", status.usableDiskBytes())
        .withDetail("reserveBytes", status.reserveBytes())
        .withDetail("branchesInDoubt", metrics.branchesInDoubt())
        .build();
  }

  private static Health down(String reason) {
    return Health.down().withDetail("reason", reason).build();
  }
}
