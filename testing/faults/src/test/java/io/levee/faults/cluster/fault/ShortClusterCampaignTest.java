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

/** One pause and one kill of the leader. {@code -Dlevee.faults.seed} varies them. */
@Tag("slow")
class ShortClusterCampaignTest {

  private static final long SEED = Long.getLong("levee.faults.seed", 1);

  @Test
  void confirmedWorkSurvivesAPauseAndAKill(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
      throws IOException, InterruptedException, JMSException {
    List<Fault> faults = List.of(new LeaderPause(), new LeaderKill());
    Fault inTurn = round -> faults.get(round.number() - 1).inject(round);

    String counts =
        new FaultCampaign("short", faults.size(), () -> inTurn)
            .run(new ClusterCampaign.Run(directory, faults.size(), SEED, System.out));

    assertThat(counts).contains("paused=1", "restarted-");
  }
}
