package io.levee.faults.cluster.cli;

import io.levee.faults.CampaignCommand;
import io.levee.faults.CommandLine;
import io.levee.faults.Main;
import io.levee.faults.cluster.ClusterCampaign;
import io.levee.faults.cluster.edit.OnlineEditCampaign;
import io.levee.faults.cluster.network.NetworkCampaign;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** {@code scripts/cluster-campaign}, whose header explains the options. */
public final class ClusterCommand implements CampaignCommand {

  private ClusterCampaign campaign;
  private int rounds;
  private long seed;
  private boolean archive;

  private static List<ClusterCampaign> campaigns() {
    List<ClusterCampaign> all = new ArrayList<>();
    all.add(NetworkCampaign.withDefaults());
    all.add(NetworkCampaign.withAudit());
    all.add(new OnlineEditCampaign(true));
    all.add(new OnlineEditCampaign(false));
    return all;
  }

  static List<String> names() {
    return campaigns().stream().map(ClusterCampaign::name).toList();
  }

  @Override
  public void parse(List<String> words) throws IOException {
    if (words.isEmpty()) {
      throw new IllegalArgumentException("Name a campaign: " + names());
    }
    // The name must come first: the script reads it to set up a network namespace.
    int index = names().indexOf(words.get(0));
    if (index < 0) {
      throw new IllegalArgumentException("Unknown campaign " + words.get(0) + ". Use " + names());
    }
    campaign = campaigns().get(index);
    CommandLine line = new CommandLine(words, Set.of("--archive"));
    rounds = line.number("--rounds", 1).orElse(campaign.fullRounds());
    seed = line.number("--seed", 0).orElseGet(CommandLine::randomSeed);
    line.requireNoMore(1);
    campaign.checkPrerequisites();
  }

  @Override
  public void printUsage(String problem, PrintStream out, PrintStream err) {
    err.println("cluster-campaign: " + problem);
    err.println("Usage: scripts/cluster-campaign NAME [--rounds N] [--seed N] [--archive]");
  }

  @Override
  public int run(PrintStream out, PrintStream err) throws IOException {
    boolean good =
        CampaignCommand.runInDirectory(
            "levee-", campaign.name(), false, out, err, directory -> runIn(directory, out));
    return good ? Main.GOOD : Main.BAD;
  }

  private boolean runIn(Path directory, PrintStream out) throws Exception {
    String name = campaign.name();
    out.printf(
        "scripts/cluster-campaign %s --rounds %d --seed %d%s in %s%n",
        name, rounds, seed, archive ? " --archive" : "", directory);
    out.println(name + ": " + campaign.run(new ClusterCampaign.Run(directory, rounds, seed, out)));
    return true;
  }
}
