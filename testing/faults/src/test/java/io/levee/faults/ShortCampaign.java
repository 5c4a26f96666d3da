package io.levee.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.faults.harness.Campaign;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Platform;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs a campaign from a test. {@code -Dlevee.faults.seed} replaces the seed. */
public final class ShortCampaign {
  private static final String SEED = "--seed=" + Long.getLong("levee.faults.seed", 1);

  private ShortCampaign() {}

  /** Runs it in this process, and returns its output. */
  public static String run(List<Campaign<?>> table, int status, String commandLine) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    List<String> words = seeded(commandLine);
    int exit = Command.run(table, words, new PrintStream(output, true, StandardCharsets.UTF_8));
    String text = output.toString(StandardCharsets.UTF_8);
    System.out.print(text);
    assertThat(exit).as("%s", text).isEqualTo(status);
    return text;
  }

  /** The command line's own seed comes later, and wins. */
  private static List<String> seeded(String commandLine) {
    List<String> words = new ArrayList<>(List.of(commandLine.split(" ", -1)));
    words.add(1, SEED);
    return words;
  }

  /** Returns the output of a good run in this process. */
  public static String run(String commandLine) {
    return run(Campaigns.all(), Command.GOOD, commandLine);
  }

  /** The same through the script, which sets up the namespaces. */
  public static String runScript(String commandLine) throws IOException, InterruptedException {
    assumeTrue(Platform.isLinux(), "needs Linux");
    Launcher script =
        Launcher.of("../../scripts/campaign")
            .arguments(seeded(commandLine).toArray(String[]::new))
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
