package io.levee.faults.cluster.swarm;

import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Need;
import io.levee.faults.harness.Round;
import java.util.Arrays;
import java.util.Collections;
import java.util.Set;

/** What happens to the victim's disk. A {@link Plan} adds the round's other faults. */
public enum DiskFault implements Fault<AgedCluster> {
  /** A closed segment of the Raft log. */
  RAFT_LOG_OLD(3),
  /** An entry of the newest segment, other than its last one. */
  RAFT_LOG_MIDDLE(3),
  RAFT_LOG_LAST(4),
  RAFT_META(3),
  RAFT_META_CONF(3),
  REPLICA_PROPERTIES(2),
  /** Any file below {@code raft} that no other constant covers. */
  RAFT_OTHER(3),
  STORE_STOPPED(4),
  STORE_RUNNING(3),
  /** Every node's Raft log ends in a part of an entry after a power cut. */
  TORN_TAILS(1),
  WIPED(2),
  ROLLED_BACK(2),
  /** The disk is full during an election. */
  FULL(2),
  HUNG(1),
  /** As {@link #HUNG}, with the broker's log file on that disk. */
  HUNG_WITH_LOG(1),
  TWO_NODES(1);

  private final int weight;

  DiskFault(int weight) {
    this.weight = weight;
  }

  /** Returns each fault as often as its weight says. */
  public static DiskFault[] deck() {
    return Arrays.stream(values())
        .flatMap(fault -> Collections.nCopies(fault.weight, fault).stream())
        .toArray(DiskFault[]::new);
  }

  @Override
  public Set<Need> needs() {
    return Set.of(Need.DISKS, Need.NETWORK);
  }

  @Override
  public Heal inject(Round<? extends AgedCluster> round) throws Exception {
    new SwarmRound(round, Plan.draw(this, round.random())).run();
    return Heal.NONE;
  }

  boolean hitsRunningNode() {
    return this == STORE_RUNNING || this == FULL || this == HUNG || this == HUNG_WITH_LOG;
  }
}
