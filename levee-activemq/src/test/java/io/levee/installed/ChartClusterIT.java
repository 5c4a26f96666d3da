package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link RollingRestart} in namespaces of its own. Run by {@code scripts/chart-cluster}. */
final class ChartClusterIT {

  @Test
  void aClientLosesNothingInARollingRestart(@TempDir Path directory) throws Exception {
    Path output = directory.resolve("output");
    List<String> options =
        List.of(
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-Djdk.net.hosts.file=" + directory.resolve("services"),
            "-Dlevee.zip=" + System.getProperty("levee.zip"),
            "-Dlevee.installation=" + System.getProperty("levee.installation"));
    // The pods end with the first process of the PID namespace, and the network with them.
    try (ChildProcess rig =
        Launcher.java(options, RollingRestart.class)
            .arguments(directory.toString())
            .wrapper(
                List.of("unshare", "--net", "--mount", "--pid", "--mount-proc", "--kill-child"))
            .outputTo(output)
            .start()) {
      assertThat(rig.endsWithin(Duration.ofMinutes(20))).isTrue();
      assertThat(rig.waitFor()).isZero();
    } finally {
      System.out.println(Files.readString(output));
    }
  }
}
