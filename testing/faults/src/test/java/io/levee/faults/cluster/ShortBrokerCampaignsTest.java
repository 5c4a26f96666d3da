package io.levee.faults.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.ShortCampaign;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ShortBrokerCampaignsTest {

  @Test
  void confirmedWorkSurvivesAPauseAndAKill() throws Exception {
    assertThat(ShortCampaign.run("failover --rounds 2 --only pause,kill", 1))
        .contains("kill=1 pause=1", "2 good rounds");
  }

  @Test
  @Tag("harnesses")
  void theClusterHealsAfterDiskFaults() throws Exception {
    assertThat(
            ShortCampaign.run(
                "cluster-swarm --rounds 4 --only hung-with-log,store-running,raft-meta-conf,raft-log-middle",
                1))
        .contains("4 good rounds", "  heals: ")
        .containsPattern("overlapped=[1-9]");
  }

  @Test
  @Tag("harnesses")
  void aStandbyContinuesTheArchive() throws Exception {
    assertThat(ShortCampaign.run("standby-archive --rounds 3", 1))
        .contains("3 good rounds", "newest-exact=4", "archive-full=1");
  }
}
