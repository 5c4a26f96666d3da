package io.levee.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class ReplicaMetersTest {

  private final MeterRegistry registry = new SimpleMeterRegistry();

  private static ReplicaStatus status(ReplicaRole role, String leader, Map<String, Long> lag) {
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
        "");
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
  void theManualListsEveryMeter() throws IOException {
    new ReplicaMeters(() -> status(ReplicaRole.FOLLOWER, "b", Map.of())).bindTo(registry);
    String manual = Files.readString(Path.of("../docs/monitor.md"));

    assertThat(registry.getMeters())
        .isNotEmpty()
        .allSatisfy(meter -> assertThat(manual).contains("`" + meter.getId().getName() + "`"));
  }
}
