package io.levee.micrometer;

import io.levee.store.cluster.ReplicaHealth;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The status of a node of a replicated store, as meters called {@code levee.replica.…}. Unlike
 * {@link StoreMeters}, they have values on followers too.
 *
 * <pre>{@code
 * new ReplicaMeters(replica::status).bindTo(registry);
 * new ReplicaMeters(adapter::replicaStatus, Tags.empty()).bindTo(registry); // of a broker
 * }</pre>
 */
public final class ReplicaMeters implements MeterBinder {

  private final Supplier<Optional<ReplicaStatus>> source;
  private final Tags tags;

  /** Creates the meters of one node, without additional tags. */
  public ReplicaMeters(Supplier<ReplicaStatus> node) {
    this(() -> Optional.of(node.get()), Tags.empty());
  }

  /**
   * Creates meters that get the node's status from {@code source} each time they are read.
   *
   * @param source supplies the status; while it is empty, the gauges are {@code NaN}
   * @param tags distinguish this node from others in the same registry
   */
  public ReplicaMeters(Supplier<Optional<ReplicaStatus>> source, Iterable<Tag> tags) {
    this.source = source;
    this.tags = Tags.of(tags);
  }

  /** Registers the meters, replacing any with the same names and tags. */
  @Override
  public void bindTo(MeterRegistry registry) {
    Binding<ReplicaStatus> levee = new Binding<>(registry, source, tags);
    levee.about("1 for the node's current role, otherwise 0");
    for (ReplicaRole role : ReplicaRole.values()) {
      String name = role.name().toLowerCase(Locale.ROOT);
      levee.gauge("replica.role", status -> status.role() == role ? 1 : 0, "role", name);
    }
    levee
        .about("The Raft term, which rises with every election")
        .gauge("replica.term", ReplicaStatus::term);
    levee
        .about("1 if the node knows a leader")
        .gauge("replica.leader.known", status -> status.leaderId().isPresent() ? 1 : 0);
    levee
        .about("Log entries that the slowest follower lacks, or that this follower has not applied")
        .gauge("replica.lag", ReplicaStatus::lag);
    levee
        .about("The last log entry known to be on a majority")
        .gauge("replica.commit.index", ReplicaStatus::commitIndex);
    levee
        .about("The last log entry in the node's store")
        .gauge("replica.applied.index", ReplicaStatus::appliedIndex);
    levee.about("Voting nodes").gauge("replica.members", status -> status.members().size());
    levee.about("Size of the Raft log").byteGauge("replica.log.size", ReplicaStatus::logBytes);
    StoreMeters.bindScrub(
        new Binding<>(registry, () -> source.get().flatMap(ReplicaStatus::scrub), tags),
        "replica.scrub.");
    bindHealth(registry);
  }

  private void bindHealth(MeterRegistry registry) {
    Supplier<Optional<ReplicaHealth>> health = () -> source.get().flatMap(ReplicaStatus::health);
    Binding<ReplicaHealth> levee = new Binding<>(registry, health, tags);
    levee
        .about("1 if the node has found damage that it has not healed yet")
        .gauge("replica.damaged", node -> node.damage().isPresent() ? 1 : 0);
    levee
        .about("The newest replication format that the node understands")
        .gauge("replica.format", ReplicaHealth::format);
    levee
        .about("On the leader, how long the oldest unconfirmed commit has waited")
        .nanos("replica.commit.oldest.age", node -> nanos(node.oldestCommitAge()));
    levee
        .about("How long the node has waited for its disk without progress")
        .nanos("replica.disk.stall", node -> nanos(node.diskStall()));
    new Binding<>(registry, () -> health.get().flatMap(ReplicaHealth::certificateExpiry), tags)
        .about("Time until the node's certificate expires; negative once it has")
        .nanos("replica.certificate.expiry", end -> nanos(Duration.between(Instant.now(), end)));
  }

  /** {@link Duration#toNanos} overflows for a certificate that is valid until the year 9999. */
  private static double nanos(Duration duration) {
    return duration.getSeconds() * 1e9 + duration.getNano();
  }
}
