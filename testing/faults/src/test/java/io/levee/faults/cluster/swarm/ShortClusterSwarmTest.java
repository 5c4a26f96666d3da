package io.levee.faults.cluster.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.faults.system.Prerequisites;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Platform;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A few rounds of {@code scripts/cluster-campaign swarm}, which sets up the namespaces. */
@Tag("slow")
@Tag("harnesses")
class ShortClusterSwarmTest {

  /** {@link PlanTest} lists the faults of these rounds. */
  static final int SEED = 99714;

  static final int ROUNDS = 4;

  @Test
  void theClusterHealsAfterDiskFaults() throws IOException, InterruptedException {
    Launcher script =
        Launcher.of("../../scripts/cluster-campaign", "swarm", "--rounds", Integer.toString(ROUNDS))
            .arguments("--seed", Long.toString(Long.getLong("levee.faults.seed", SEED)))
            .environment("JAVA_HOME", System.getProperty("java.home"))
            .environment("LEVEE_FAULT_CLASSPATH", System.getProperty("java.class.path"));
    requireMachine();
    try (ChildProcess campaign = script.start()) {
      String output = String.join("\n", campaign.readLines());
      System.out.println(output);
      assertThat(campaign.waitFor()).as("%s", output).isZero();
      assertThat(output).contains("swarm: rounds=" + ROUNDS).containsPattern("heals=[1-9]");
      assertThat(output).contains("overlapped=true");
    }
  }

  private static void requireMachine() {
    assumeTrue(Platform.isLinux(), "needs Linux");
    assumeTrue(Platform.isRoot(), "needs root");
    try {
      Machines.requirePrograms();
      Prerequisites.requireRoot("losetup");
    } catch (IOException e) {
      abort(e.getMessage());
    }
    try {
      Launcher.of("unshare", "--net", "--mount", "ip", "link", "add", "type", "veth").run();
      Launcher.of("losetup", "--find").run();
    } catch (IOException e) {
      abort("needs namespaces and loop devices: " + e.getMessage());
    }
  }
}
