package io.levee.activemq;

import io.levee.store.ScrubStatus;
import io.levee.store.Scrubber;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaHealth;
import io.levee.store.cluster.ReplicaStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/** The management view of the broker's node. */
final class ReplicationView implements ReplicationViewMBean, ScrubView {

  private final Supplier<ReplicaStatus> status;
  private final Supplier<Optional<Scrubber>> scrubber;

  ReplicationView(Supplier<ReplicaStatus> status, Supplier<Optional<Scrubber>> scrubber) {
    this.scrubber = scrubber;
    this.status = status;
  }

  @Override
  public String getNodeId() {
    return status.get().nodeId();
  }

  @Override
  public String getClusterId() {
    return status.get().clusterId().orElse("");
  }

  @Override
  public String getRole() {
    return status.get().role().name();
  }

  @Override
  public long getTerm() {
    return status.get().term();
  }

  @Override
  public String getLeader() {
    return status.get().leaderId().orElse("");
  }

  @Override
  public long getCommitIndex() {
    return status.get().commitIndex();
  }

  @Override
  public long getAppliedIndex() {
    return status.get().appliedIndex();
  }

  @Override
  public long getLag() {
    return status.get().lag();
  }

  @Override
  public String[] getFollowerLag() {
    return status.get().followerLag().entrySet().stream()
        .map(each -> each.getKey() + "=" + each.getValue())
        .sorted()
        .toArray(String[]::new);
  }

  @Override
  public String[] getMembers() {
    return status.get().members().stream().map(Peer::toString).sorted().toArray(String[]::new);
  }

  @Override
  public long getLogBytes() {
    return status.get().logBytes();
  }

  @Override
  public String getDetail() {
    return status.get().detail();
  }

  @Override
  public String getVersion() {
    return status.get().health().map(ReplicaHealth::version).orElse("");
  }

  @Override
  public int getFormat() {
    return status.get().health().map(ReplicaHealth::format).orElse(0);
  }

  @Override
  public boolean isDamaged() {
    return status.get().health().flatMap(ReplicaHealth::damage).isPresent();
  }

  @Override
  public String getDamage() {
    return status.get().health().flatMap(ReplicaHealth::damage).orElse("");
  }

  @Override
  public long getOldestCommitAgeMillis() {
    return status.get().health().map(health -> health.oldestCommitAge().toMillis()).orElse(0L);
  }

  @Override
  public long getDiskStallMillis() {
    return status.get().health().map(health -> health.diskStall().toMillis()).orElse(0L);
  }

  @Override
  public long getCertificateExpirySeconds() {
    return status
        .get()
        .health()
        .flatMap(ReplicaHealth::certificateExpiry)
        .map(end -> Duration.between(Instant.now(), end).toSeconds())
        .orElse(Long.MAX_VALUE);
  }

  @Override
  public Optional<Scrubber> scrubber() {
    return scrubber.get();
  }

  @Override
  public ScrubStatus scrubStatus() {
    return status.get().scrub().orElse(ScrubStatus.NONE);
  }
}
