package io.levee.faults.cluster.exactlyonce;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.cluster.exactlyonce.database.DatabaseType;
import io.levee.faults.cluster.exactlyonce.worker.ConsumerMain.Mode;
import io.levee.faults.cluster.exactlyonce.worker.ConsumerProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The short form of {@code scripts/exactly-once --consumer}. */
@Tag("slow")
@Tag("harnesses")
class ConsumerCampaignTest {

  private final long seed = Long.getLong("levee.faults.seed", 1);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void eachOrderIsBookedOnceThroughKills() throws Exception {
    assertThat(run(Mode.XA)).as("seed %d, logs in %s", seed, directory).isEmpty();
  }

  @Test
  void aRowThatIsCommittedOutsideXaIsFoundTwice() throws Exception {
    assertThat(run(Mode.OUTSIDE_XA)).anyMatch(violation -> violation.contains(" duplicated: "));
  }

  private List<String> run(Mode mode) throws Exception {
    // A short maximum run time, because the run waits for an order that exceeds it.
    var consumer = new ConsumerProcess.Setup(System.getProperty("java.class.path"), mode, 1_000, 6);
    var options = new ConsumerCampaign.Options(consumer, DatabaseType.H2, 2, 0, List.of(), seed);
    return new ConsumerCampaign(options, directory).run(System.out);
  }
}
