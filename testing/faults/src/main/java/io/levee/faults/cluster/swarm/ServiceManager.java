package io.levee.faults.cluster.swarm;

import io.levee.system.ClusterFailure;
import io.levee.system.TestBroker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

/** Starts a node again after it has exited, as systemd would. */
final class ServiceManager {

  /** A node that exits this often in one round does not heal. */
  private static final int MAX_EXITS = 5;

  private final Map<String, Integer> exits = new HashMap<>();

  void restart(TestBroker node) {
    node.note("exited by itself");
    if (exits.merge(node.id(), 1, Integer::sum) == MAX_EXITS) {
      throw new ClusterFailure(
          "Node %s exited %d times in one round. See %s".formatted(node, MAX_EXITS, node.log()));
    }
    node.kill();
    try {
      node.launch();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot restart node " + node, e);
    }
  }

  /** Returns the number of restarts since the last call. */
  int endRound() {
    int restarts = exits.values().stream().mapToInt(Integer::intValue).sum();
    exits.clear();
    return restarts;
  }
}
