package io.levee.faults.cluster.cli;

import io.levee.faults.cluster.ClusterCampaign;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** The command line. The header of {@code scripts/cluster-campaign} explains it. */
record Arguments(ClusterCampaign campaign, int rounds, long seed) {

  /** Throws {@link IllegalArgumentException} with a message for the user. */
  static Arguments parse(List<String> words) {
    if (words.isEmpty()) {
      throw new IllegalArgumentException("Name a campaign: " + Campaigns.names());
    }
    ClusterCampaign campaign = Campaigns.named(words.get(0));
    int rounds = campaign.fullRounds();
    long seed = ThreadLocalRandom.current().nextInt(1_000_000_000);
    for (int at = 1; at < words.size(); at += 2) {
      String option = words.get(at);
      String value = at + 1 < words.size() ? words.get(at + 1) : "";
      switch (option) {
        case "--rounds" -> rounds = atLeast(1, option, value);
        case "--seed" -> seed = atLeast(0, option, value);
        default -> throw new IllegalArgumentException("Unknown option " + option);
      }
    }
    return new Arguments(campaign, rounds, seed);
  }

  private static int atLeast(int minimum, String option, String text) {
    if (!text.matches("\\d{1,9}") || Integer.parseInt(text) < minimum) {
      throw new IllegalArgumentException(
          "%s needs a number from %d to 999999999, not '%s'".formatted(option, minimum, text));
    }
    return Integer.parseInt(text);
  }

  String command() {
    return "scripts/cluster-campaign %s --rounds %d --seed %d"
        .formatted(campaign.name(), rounds, seed);
  }
}
