package io.levee.ratis.node;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The parts of the Raft log that nodes need which copy the store or catch up after a copy. */
final class LogHolds {
  /** How long a hold lasts after its last renewal. */
  private static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(60);

  private record Hold(long index, long renewedNanos) {}

  private final Map<String, Hold> holds = new ConcurrentHashMap<>();

  /** Keeps the entries after {@code index}, in place of the node's earlier hold. */
  void renew(String nodeId, long index) {
    holds.put(nodeId, new Hold(index, System.nanoTime()));
  }

  /** The last log index that no node needs. */
  long purgeLimit() {
    holds.values().removeIf(hold -> System.nanoTime() - hold.renewedNanos() > LEASE_NANOS);
    return holds.values().stream().mapToLong(Hold::index).min().orElse(Long.MAX_VALUE);
  }
}
