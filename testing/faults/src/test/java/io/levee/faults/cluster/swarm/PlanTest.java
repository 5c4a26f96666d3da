package io.levee.faults.cluster.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PlanTest {

  @Test
  void oneDeckHasEveryDiskFault() {
    assertThat(Plan.draw(7, DiskFault.deck().size()))
        .extracting(Plan::disk)
        .contains(DiskFault.values());
  }

  @Test
  void aShorterRunRepeatsTheFirstRounds() {
    assertThat(Plan.draw(7, 100)).startsWith(Plan.draw(7, 10).toArray(Plan[]::new));
  }

  @Test
  void aDirectoryIsRolledBackOnlyWhileTheLeaderStaysUp() {
    assertThat(Plan.draw(7, 1_000))
        .filteredOn(plan -> plan.disk() == DiskFault.ROLLED_BACK)
        .isNotEmpty()
        .allMatch(plan -> !plan.onLeader() && !plan.lagging() && !plan.outage().hitsAll());
  }

  @Test
  void theShortRunCoversSeveralFaults() {
    assertThat(Plan.draw(ShortClusterSwarmTest.SEED, ShortClusterSwarmTest.ROUNDS))
        .extracting(plan -> String.join(" ", plan.labels()))
        .containsExactly(
            "hung-with-log on-leader",
            "store-running on-leader lagging",
            "raft-meta-conf on-follower lagging kill-one",
            "raft-log-middle on-follower lagging power-cut-all");
  }
}
