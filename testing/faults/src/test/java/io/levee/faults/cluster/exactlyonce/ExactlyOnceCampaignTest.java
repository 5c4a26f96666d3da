package io.levee.faults.cluster.exactlyonce;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.cluster.exactlyonce.database.DatabaseType;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The short form of {@code scripts/exactly-once}. */
@Tag("slow")
@Tag("harnesses")
class ExactlyOnceCampaignTest {

  /** With three kills and one manager kill, some connections fail over three times. */
  @ParameterizedTest
  @CsvSource({"false, false", "true, true"})
  void eachOrderIsBookedOnceThroughKillsAndTimeouts(
      boolean delayed, boolean logins, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
      throws Exception {
    long seed = Long.getLong("levee.faults.seed", 1);
    String classPath = System.getProperty("java.class.path");
    Settings settings =
        new Settings(
            Topology.STANDBY,
            DatabaseType.H2,
            3,
            1,
            4,
            delayed,
            logins,
            seed,
            classPath,
            List.of());

    Result result = new ExactlyOnceCampaign(settings, directory).run(System.out);

    assertThat(result.violations()).as("seed %d, logs in %s", seed, directory).isEmpty();
    assertThat(result.counts().toString()).startsWith("kills=3 manager-kills=1 timeouts=4 ");
    assertThat(result.orders()).isPositive();
  }
}
