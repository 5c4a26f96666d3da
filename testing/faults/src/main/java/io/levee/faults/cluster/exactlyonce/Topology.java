package io.levee.faults.cluster.exactlyonce;

import io.levee.system.ClusterBuilder;

/** The ways to run a broker that survives a kill. */
public enum Topology {
  /** One broker, which is restarted. */
  SINGLE,
  /** An active and a standby broker on a shared directory. */
  STANDBY,
  /** Three brokers on a replicated store. */
  CLUSTER;

  /** The timers are half their defaults or less, to keep rounds short. */
  public ClusterBuilder configure(ClusterBuilder brokers) {
    return switch (this) {
      case SINGLE -> brokers.unreplicated();
      case STANDBY -> brokers.sharedDirectory().adapter("databaseLockedWaitDelay", 100);
      case CLUSTER -> brokers.adapter("electionTimeoutMillis", 500);
    };
  }
}
