package io.levee.store.cluster;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Optional;

/** The settings of one node of a replicated store. Immutable. */
public final class ReplicaOptions {

  private static final Duration MIN_ELECTION_TIMEOUT = Duration.ofMillis(100);
  private static final Duration MAX_ELECTION_TIMEOUT = Duration.ofMinutes(1);
  private static final long MIN_RETENTION_BYTES = 1 << 20;

  private final Peer self;
  private final ClusterOptions cluster;
  private final Optional<String> bindAddress;
  private final Duration electionTimeout;
  private final long logRetentionBytes;
  private final Healing healing;

  private record Healing(Duration stallTimeout, long copyBytesPerSecond, boolean rejoinEmpty) {
    static final Healing DEFAULT = new Healing(Duration.ofSeconds(10), 64L << 20, false);
  }

  private ReplicaOptions(
      Peer self,
      ClusterOptions cluster,
      Optional<String> bindAddress,
      Duration electionTimeout,
      long logRetentionBytes,
      Healing healing) {
    this.self = self;
    this.cluster = cluster;
    this.bindAddress = bindAddress;
    this.electionTimeout = electionTimeout;
    this.logRetentionBytes = logRetentionBytes;
    this.healing = healing;
  }

  /**
   * Creates the default options for the node {@code nodeId} of {@code cluster}.
   *
   * @throws IllegalArgumentException if the peer list has no such node
   */
  public static ReplicaOptions of(String nodeId, ClusterOptions cluster) {
    Peer self =
        cluster.peers().stream()
            .filter(peer -> peer.id().equals(nodeId))
            .findFirst()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "The node id %s is not in the peer list %s. List every node, this one too."
                        .formatted(Peer.quoted(nodeId), cluster.peers())));
    return new ReplicaOptions(
        self, cluster, Optional.empty(), Duration.ofSeconds(1), 256L << 20, Healing.DEFAULT);
  }

  /**
   * Returns a copy that listens on {@code host}, such as {@code 0.0.0.0} in a container. Default:
   * this node's host in the peer list.
   */
  public ReplicaOptions withBindAddress(String host) {
    String checked = new Peer(self.id(), host.strip(), self.port()).host();
    return new ReplicaOptions(
        self, cluster, Optional.of(checked), electionTimeout, logRetentionBytes, healing);
  }

  /**
   * Returns a copy with the given election timeout. A follower starts an election when it has not
   * heard from the leader for between one and three times {@code timeout}. Keep it above the
   * longest GC pause, and the same on all nodes. From 100 ms to 1 minute; default: 1 second.
   */
  public ReplicaOptions withElectionTimeout(Duration timeout) {
    requireNonNull(timeout, "timeout");
    if (timeout.compareTo(MIN_ELECTION_TIMEOUT) < 0
        || timeout.compareTo(MAX_ELECTION_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "Invalid election timeout of " + timeout.toMillis() + " ms. Use 100 to 60000 ms.");
    }
    return new ReplicaOptions(self, cluster, bindAddress, timeout, logRetentionBytes, healing);
  }

  /**
   * Returns a copy that keeps about {@code bytes} of applied Raft log, and at most about 200,000
   * entries. A node that falls further behind gets a snapshot. At least 1 MiB; default: 256 MiB.
   */
  public ReplicaOptions withLogRetentionBytes(long bytes) {
    if (bytes < MIN_RETENTION_BYTES) {
      throw new IllegalArgumentException(
          "Invalid log retention of " + bytes + " bytes. Use at least 1 MiB.");
    }
    return new ReplicaOptions(self, cluster, bindAddress, electionTimeout, bytes, healing);
  }

  /**
   * Returns a copy with the given stall timeout. A leader steps down when its disk or its commits
   * have made no progress for {@code timeout}. From 1 second to 1 hour; default: 10 seconds.
   */
  public ReplicaOptions withStallTimeout(Duration timeout) {
    requireNonNull(timeout, "timeout");
    if (timeout.compareTo(Duration.ofSeconds(1)) < 0
        || timeout.compareTo(Duration.ofHours(1)) > 0) {
      throw new IllegalArgumentException(
          "Invalid stall timeout of " + timeout.toMillis() + " ms. Use 1000 to 3600000 ms.");
    }
    return with(new Healing(timeout, healing.copyBytesPerSecond, healing.rejoinEmpty));
  }

  /**
   * Returns a copy that limits the rate at which this node copies the store from another node. At
   * least 1 MiB per second; default: 64 MiB per second.
   */
  public ReplicaOptions withCopyBytesPerSecond(long bytes) {
    if (bytes < 1 << 20) {
      throw new IllegalArgumentException(
          "Invalid copy rate of " + bytes + " bytes per second. Use at least 1 MiB.");
    }
    return with(new Healing(healing.stallTimeout, bytes, healing.rejoinEmpty));
  }

  /**
   * Returns a copy that sets whether a member that starts with an empty directory may copy the
   * store and rejoin. It does not vote until it has the copy. By default it is refused, because its
   * disk may only be unmounted.
   */
  public ReplicaOptions withRejoinEmpty(boolean rejoin) {
    return with(new Healing(healing.stallTimeout, healing.copyBytesPerSecond, rejoin));
  }

  private ReplicaOptions with(Healing next) {
    return new ReplicaOptions(self, cluster, bindAddress, electionTimeout, logRetentionBytes, next);
  }

  /** Returns this node's entry in the peer list. */
  public Peer self() {
    return self;
  }

  /** Returns the peer list and the security settings. */
  public ClusterOptions cluster() {
    return cluster;
  }

  /** Returns the host to listen on. */
  public String bindAddress() {
    return bindAddress.orElse(self.host());
  }

  /** Returns the setting of {@link #withElectionTimeout}. */
  public Duration electionTimeout() {
    return electionTimeout;
  }

  /** Returns the setting of {@link #withLogRetentionBytes}. */
  public long logRetentionBytes() {
    return logRetentionBytes;
  }

  /** Returns the setting of {@link #withStallTimeout}. */
  public Duration stallTimeout() {
    return healing.stallTimeout;
  }

  /** Returns the setting of {@link #withCopyBytesPerSecond}. */
  public long copyBytesPerSecond() {
    return healing.copyBytesPerSecond;
  }

  /** Returns the setting of {@link #withRejoinEmpty}. */
  public boolean rejoinEmpty() {
    return healing.rejoinEmpty;
  }

  @Override
  public String toString() {
    return ("ReplicaOptions[self=%s, %s, bindAddress=%s, electionTimeout=%s, logRetentionBytes=%d,"
            + " stallTimeout=%s, copyBytesPerSecond=%d, rejoinEmpty=%s]")
        .formatted(
            self,
            cluster,
            bindAddress(),
            electionTimeout,
            logRetentionBytes,
            stallTimeout(),
            copyBytesPerSecond(),
            rejoinEmpty());
  }
}
