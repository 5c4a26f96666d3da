package io.levee.faults.cluster;

import static io.levee.faults.ShortCampaign.runScript;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.ShortCampaign;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ShortBrokerCampaignsTest {

  @Test
  void confirmedWorkSurvivesAPauseAndAKill() throws Exception {
    assertThat(runScript("failover --rounds 2 --only pause,kill"))
        .contains("kill=1 pause=1", "2 good rounds");
  }

  @Test
  void eachMessageCrossesTheBridgeOnce() {
    assertThat(ShortCampaign.run("network-audit --single-nodes --rounds=2"))
        .contains("kill-east=1 kill-west=1", "stored-twice=0");
  }

  @Test
  @Tag("harnesses")
  void nothingIsLostWhileABrokerIsStoppedAndStarted() {
    assertThat(ShortCampaign.run("broker-restarts --rounds=3 --clients=4"))
        .contains("3 good rounds");
  }

  @Test
  @Tag("harnesses")
  void eachCopyHasOneFate() throws Exception {
    assertThat(runScript("dead-letters --rounds 2 --only jmx-retry,park-dispatched"))
        .contains("2 good rounds", "interrupted: jmx-retry=1 park-dispatched=1")
        .containsPattern("in queues: .* parked-from-consumer=[1-9].* retried=[1-9]");
  }

  @Test
  @Tag("harnesses")
  void theClusterHealsAfterDiskFaults() throws Exception {
    String faults = "hung-with-log,store-running,raft-meta-conf,raft-log-middle";
    // This seed draws raft-log-middle, the only one of them that always needs a heal.
    assertThat(runScript("cluster-swarm --seed 2 --rounds 4 --only " + faults))
        .contains("4 good rounds", "  heals: ")
        .containsPattern("overlapped=[1-9]");
  }

  @Test
  @Tag("harnesses")
  void aStandbyContinuesTheArchive() throws Exception {
    assertThat(runScript("standby-archive --rounds 3"))
        .contains("3 good rounds", "newest-exact=4", "archive-full=1");
  }
}
