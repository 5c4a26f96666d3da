package io.levee.faults.cluster.xa;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.cluster.ClusterCampaign;
import io.levee.faults.cluster.xa.KillPoint.Ending;
import io.levee.faults.cluster.xa.Moment.Call;
import io.levee.faults.cluster.xa.Moment.Timing;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** One round of {@code scripts/cluster-campaign xa}. */
class XaCampaignTest {

  @Test
  @Tag("slow")
  void bothResourcesCommitWhenTheLeaderDiesBeforeItsReplyArrives(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    Moment moment = new Moment(Call.COMMIT, Timing.UNANSWERED);
    int seed = KillPoint.all().indexOf(new KillPoint(Ending.COMMIT, moment, Reconnect.FAILOVER));

    assertThat(new XaCampaign().run(new ClusterCampaign.Run(directory, 1, seed, System.out)))
        .startsWith("kills=1 transactions=6 committed=6 ");
  }
}
