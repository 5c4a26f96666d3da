package io.levee.faults.cluster.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.fault.BrokerFault;
import io.levee.faults.harness.Fault;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlanTest {

  @Test
  void theDeckHasEveryDiskFault() {
    assertThat(DiskFault.deck()).contains(DiskFault.values());
  }

  @Test
  void eachFaultMeetsEachFaultOfTheArchiveAndAlsoComesAlone() {
    List<Fault<? super Brokers>> faults =
        List.of(BrokerFault.KILL, BrokerFault.RESTART, BrokerFault.POWER_CUT);
    assertThat(
            IntStream.range(0, 30)
                .mapToObj(round -> SharedArchive.plan(round, faults, new SplittableRandom(0)))
                .distinct())
        .hasSize(3 * 5 + 3);
  }

  @Test
  void aDirectoryIsRolledBackOnlyWhileTheLeaderStaysUp() {
    SplittableRandom random = new SplittableRandom(7);
    assertThat(Stream.generate(() -> Plan.draw(DiskFault.ROLLED_BACK, random)).limit(100))
        .allMatch(plan -> !plan.onLeader() && !plan.lagging() && !plan.outage().hitsAll());
  }
}
