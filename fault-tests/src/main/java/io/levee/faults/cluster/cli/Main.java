package io.levee.faults.cluster.cli;

import io.levee.faults.Directories;
import io.levee.faults.cluster.ClusterCampaign;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs one cluster campaign. */
final class Main {

  private static final int FAILED = 1;
  private static final int CANNOT_RUN = 3;

  private Main() {}

  public static void main(String[] words) throws IOException {
    System.exit(run(List.of(words), System.out, System.err));
  }

  static int run(List<String> words, PrintStream out, PrintStream err) throws IOException {
    Arguments arguments;
    try {
      arguments = Arguments.parse(words);
      arguments.campaign().checkPrerequisites();
    } catch (IllegalArgumentException | IOException e) {
      err.println("cluster-campaign: " + e.getMessage());
      err.println("Usage: scripts/cluster-campaign NAME [--rounds N] [--seed N]");
      return CANNOT_RUN;
    }
    ClusterCampaign campaign = arguments.campaign();
    Path directory = Files.createTempDirectory("levee-" + campaign.name() + "-");
    out.println(arguments.command() + " in " + directory);
    try {
      String counts =
          campaign.run(
              new ClusterCampaign.Run(directory, arguments.rounds(), arguments.seed(), out));
      out.println(campaign.name() + ": " + counts);
    } catch (Exception | AssertionError e) {
      e.printStackTrace(err);
      out.println(campaign.name() + ": FAILED. The logs and data are in " + directory);
      return FAILED;
    }
    Directories.delete(directory);
    return 0;
  }
}
