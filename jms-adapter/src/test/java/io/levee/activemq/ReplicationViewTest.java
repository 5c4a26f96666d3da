package io.levee.activemq;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.cluster.ReplicaHealth;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.management.JMException;
import javax.management.StandardMBean;
import org.junit.jupiter.api.Test;

final class ReplicationViewTest {

  @Test
  void theAttributesShowTheNodesHealth() throws JMException {
    StandardMBean view = view(Optional.of("bad log"), Optional.of(Instant.now().plusSeconds(3600)));

    assertThat(view.getAttribute("Version")).isEqualTo("1.0");
    assertThat(view.getAttribute("Format")).isEqualTo(2);
    assertThat(view.getAttribute("Damaged")).isEqualTo(true);
    assertThat(view.getAttribute("Damage")).isEqualTo("bad log");
    assertThat(view.getAttribute("OldestCommitAgeMillis")).isEqualTo(1500L);
    assertThat(view.getAttribute("DiskStallMillis")).isEqualTo(4000L);
    assertThat((long) view.getAttribute("CertificateExpirySeconds")).isBetween(3500L, 3600L);
  }

  @Test
  void aHealthyNodeWithoutTlsRaisesNoAlert() throws JMException {
    StandardMBean view = view(Optional.empty(), Optional.empty());

    assertThat(view.getAttribute("Damaged")).isEqualTo(false);
    assertThat(view.getAttribute("CertificateExpirySeconds")).isEqualTo(Long.MAX_VALUE);
  }

  private static StandardMBean view(Optional<String> damage, Optional<Instant> expiry)
      throws JMException {
    ReplicaHealth health =
        new ReplicaHealth(
            "1.0",
            2,
            Duration.ofMillis(1500),
            Duration.ofSeconds(4),
            damage,
            expiry,
            Optional.empty());
    ReplicaStatus status =
        new ReplicaStatus(
            "a",
            Optional.empty(),
            ReplicaRole.LEADER,
            1,
            Optional.empty(),
            0,
            0,
            List.of(),
            Map.of(),
            0,
            "",
            Optional.empty(),
            Optional.of(health));
    return new StandardMBean(
        new ReplicationView(() -> status, Optional::empty), ReplicationViewMBean.class);
  }
}
