package io.levee.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaHealth;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class ReplicaMetersTest {

  private final MeterRegistry registry = new SimpleMeterRegistry();

  private static ReplicaStatus status(ReplicaRole role, String leader, Map<String, Long> lag) {
    return status(role, leader, lag, Optional.empty());
  }

  private static ReplicaStatus status(
      ReplicaRole role, String leader, Map<String, Long> lag, Optional<ReplicaHealth> health) {
    return new ReplicaStatus(
        "a",
        Optional.of("cluster"),
        role,
        7,
        Optional.ofNullable(leader),
        100,
        96,
        Peer.parseList("a=mq1:1,b=mq2:1,c=mq3:1"),
        lag,
        4096,
        "",
        Optional.empty(),
        health);
  }

  private double gauge(String name, String... tags) {
    return registry.get("levee.replica." + name).tags(tags).gauge().value();
  }

  @Test
  void theGaugesFollowTheNode() {
    AtomicReference<ReplicaStatus> node = new AtomicReference<>();
    new ReplicaMeters(() -> Optional.ofNullable(node.get()), Tags.of("node", "a")).bindTo(registry);
    assertThat(gauge("term", "node", "a")).isNaN();

    node.set(status(ReplicaRole.LEADER, "a", Map.of("b", 0L, "c", 30L)));
    assertThat(gauge("role", "role", "leader")).isOne();
    assertThat(gauge("role", "role", "candidate")).isZero();
    assertThat(gauge("term")).isEqualTo(7);
    assertThat(gauge("leader.known")).isOne();
    assertThat(gauge("lag")).isEqualTo(30);
    assertThat(gauge("commit.index")).isEqualTo(100);
    assertThat(gauge("applied.index")).isEqualTo(96);
    assertThat(gauge("members")).isEqualTo(3);
    assertThat(gauge("log.size")).isEqualTo(4096);

    node.set(status(ReplicaRole.CANDIDATE, null, Map.of()));
    assertThat(gauge("role", "role", "leader")).isZero();
    assertThat(gauge("role", "role", "candidate")).isOne();
    assertThat(gauge("leader.known")).isZero();
    assertThat(gauge("lag")).isEqualTo(4);
  }

  @Test
  void theHealthGaugesHaveValuesOnlyForWhatTheNodeReports() {
    AtomicReference<ReplicaStatus> node =
        new AtomicReference<>(status(ReplicaRole.FOLLOWER, "b", Map.of()));
    new ReplicaMeters(node::get).bindTo(registry);
    assertThat(gauge("damaged")).isNaN();

    node.set(withHealth(Optional.empty(), Optional.empty()));
    assertThat(gauge("damaged")).isZero();
    assertThat(gauge("format")).isEqualTo(2);
    assertThat(gauge("commit.oldest.age")).isEqualTo(1.5);
    assertThat(gauge("disk.stall")).isEqualTo(4);
    assertThat(gauge("certificate.expiry")).isNaN();

    for (long seconds : new long[] {3600, -3600, 250_000_000_000L}) {
      node.set(withHealth(Optional.of("bad log"), Optional.of(Instant.now().plusSeconds(seconds))));
      assertThat(gauge("certificate.expiry")).isCloseTo((double) seconds, within(60.0));
    }
    assertThat(gauge("damaged")).isOne();
  }

  private static ReplicaStatus withHealth(Optional<String> damage, Optional<Instant> expiry) {
    ReplicaHealth health =
        new ReplicaHealth(
            "1.0",
            2,
            Duration.ofMillis(1500),
            Duration.ofSeconds(4),
            damage,
            expiry,
            Optional.empty());
    return status(ReplicaRole.LEADER, null, Map.of(), Optional.of(health));
  }

  @Test
  void theManualListsEveryMeter() throws IOException {
    new ReplicaMeters(() -> status(ReplicaRole.FOLLOWER, "b", Map.of())).bindTo(registry);
    String manual = Files.readString(Path.of("../monitor/metrics.md"));

    assertThat(registry.getMeters())
        .isNotEmpty()
        .allSatisfy(meter -> assertThat(manual).contains("`" + meter.getId().getName() + "`"));
  }
}
