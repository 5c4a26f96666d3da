package io.levee.faults.cluster.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.cluster.ClusterCampaign;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Two rounds of {@code scripts/cluster-campaign network-audit}, on groups of one node. */
class NetworkCampaignTest {

  @Test
  @Tag("slow")
  void eachMessageCrossesTheBridgeOnce(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
      throws Exception {
    NetworkCampaign campaign = NetworkCampaign.withAudit().onSingleNodes();

    assertThat(campaign.run(new ClusterCampaign.Run(directory, 2, 0, System.out)))
        .startsWith("kills=2 ")
        .contains(" lost=0 duplicated=0 ");
  }
}
