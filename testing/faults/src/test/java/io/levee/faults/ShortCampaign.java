package io.levee.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.util.Optional;

/** Runs a campaign through its script, which sets up the namespaces. */
public final class ShortCampaign {
  private ShortCampaign() {}

  /** Returns the output of a good run. {@code -Dlevee.faults.seed} replaces the seed. */
  public static String run(String commandLine, long seed) throws IOException, InterruptedException {
    assumeTrue(Platform.isLinux(), "needs Linux");
    Launcher script =
        Launcher.of("../../scripts/campaign")
            .arguments(commandLine.split(" ", -1))
            .arguments("--seed=" + Long.getLong("levee.faults.seed", seed))
            .environment("JAVA_HOME", System.getProperty("java.home"))
            .environment("LEVEE_FAULT_CLASSPATH", System.getProperty("java.class.path"));
    try (ChildProcess campaign = script.start()) {
      String output = String.join("\n", campaign.readLines());
      System.out.println(output);
      Optional<String> leftOut =
          output
              .lines()
              .filter(line -> line.matches("  no \\S+: .*|\\S+: cannot run: .*IOException.*"))
              .findFirst();
      int status = campaign.waitFor();
      if (status != Command.BAD && leftOut.isPresent()) {
        assumeTrue(Platform.isRoot(), "needs root: " + leftOut.get());
        // CI accepts only this reason, because it can install a missing program.
        abort(
            leftOut.get().matches(".*(namespace|mount ).*")
                ? "needs namespaces: " + leftOut.get()
                : leftOut.get());
      }
      assertThat(status).as("%s", output).isEqualTo(Command.GOOD);
      return output;
    }
  }
}
