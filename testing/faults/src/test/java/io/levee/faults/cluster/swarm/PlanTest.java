package io.levee.faults.cluster.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlanTest {

  @Test
  void theDeckHasEveryDiskFault() {
    assertThat(DiskFault.deck()).contains(DiskFault.values());
  }

  @Test
  void aDirectoryIsRolledBackOnlyWhileTheLeaderStaysUp() {
    SplittableRandom random = new SplittableRandom(7);
    assertThat(Stream.generate(() -> Plan.draw(DiskFault.ROLLED_BACK, random)).limit(100))
        .allMatch(plan -> !plan.onLeader() && !plan.lagging() && !plan.outage().hitsAll());
  }
}
