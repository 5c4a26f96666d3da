package io.levee.faults.cluster.xa;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.cluster.ClusterCampaign;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The first round of {@code scripts/cluster-campaign xa}. */
class XaCampaignTest {

  @Test
  @Tag("slow")
  @Tag("harnesses")
  void bothResourcesAgreeAtEveryStepOfATwoPhaseCommit(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    assertThat(new XaCampaign().run(new ClusterCampaign.Run(directory, 1, 0, System.out)))
        .startsWith("kills=1 transactions=72 ");
  }
}
