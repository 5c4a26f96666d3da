package io.levee.faults.cluster.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.cluster.ClusterCampaign;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** One round of each fault that needs no root. {@code -Dlevee.faults.seed} varies them. */
@Tag("slow")
class ShortClusterCampaignTest {

  private static final long SEED = Long.getLong("levee.faults.seed", 1);

  @Test
  void confirmedWorkSurvivesKillsAndAPause(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
      throws IOException, InterruptedException, JMSException {
    List<Fault> faults = List.of(new AllKill(), new LeaderPause(), new LeaderKill());
    Fault inTurn = round -> faults.get(round.number() - 1).inject(round);

    String counts =
        new FaultCampaign("short", faults.size(), () -> inTurn)
            .run(new ClusterCampaign.Run(directory, faults.size(), SEED, System.out));

    assertThat(counts).contains("followers-first=1", "paused=1", "restarted-");
  }
}
