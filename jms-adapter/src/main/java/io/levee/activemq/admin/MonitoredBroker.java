package io.levee.activemq.admin;

import io.levee.store.FlowControlReason;
import io.levee.store.MessageStore;
import io.levee.store.StoreMetrics;
import io.levee.store.cluster.ReplicaStatus;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * What the endpoint reads of a broker. Thread-safe; {@link #phase}, {@link #isReplicated} and
 * {@link #firstFailure} never block.
 */
public interface MonitoredBroker {

  /** Where a broker is in its life cycle. */
  enum Phase {
    /** Opens its store or starts its connectors. */
    STARTING,
    /** Waits for the store's lock or for the leadership. */
    STANDBY,
    /** Serves clients. */
    ACTIVE,
    /** Has lost the lock or the leadership, and will come back as a standby. */
    RESTARTING,
    /** Stops for good. */
    STOPPING
  }

  /** The disk of the adapter's directory, also on a standby. Producers block below the limit. */
  record Disk(long freeBytes, long limitBytes) {}

  Phase phase();

  boolean isReplicated();

  /** Why a store without replication has failed in this start. It outlasts the store's close. */
  Optional<String> firstFailure();

  /** Empty while the directory does not exist or cannot be read. */
  Optional<Disk> disk();

  /** The open store. Its exceptions are not reported to the broker. */
  Optional<MessageStore> store();

  /** The metrics of the open store, also after it has failed. */
  Optional<StoreMetrics> metrics();

  /** Empty without replication. */
  Optional<ReplicaStatus> replicaStatus();

  /** The leader's commit index, if this node has heard it. */
  OptionalLong leaderCommitIndex();

  /** The most destinations that get their own series. */
  int maxDestinations();

  /** Empty without a broker. Never blocks. */
  Optional<String> brokerName();

  /** The limit of each store quota by its name, once the store has been opened. Never blocks. */
  Map<String, Long> quotaLimits();

  /** The highest use of each of those; empty while the store is closed. Reads no disk. */
  Map<String, Long> quotaUsage();

  /** How many messages each quota that drops has dropped. Never blocks. */
  Map<String, Long> quotaDrops();

  /** What damaged messages have paused; no set while the store is closed. Never blocks. */
  Optional<Set<String>> pausedDestinations();

  /** Why producers are blocked; no set while the store is closed. Never blocks. */
  Optional<Set<FlowControlReason>> flowControlReasons();
}
