package io.levee.faults;

import io.levee.engine.IndexType;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ThreadLocalRandom;

/** The command line. The header of {@code scripts/fault-campaign} explains it. */
public record Arguments(
    long seed,
    int jobs,
    Optional<IndexType> index,
    OptionalInt round,
    Optional<Path> baseline,
    Optional<Path> fixtures,
    Path keep,
    List<Selection> selections,
    int from,
    Optional<Path> checkout) {

  /** Runs all rounds on this build. */
  public Arguments(
      long seed,
      int jobs,
      Optional<IndexType> index,
      OptionalInt round,
      Optional<Path> baseline,
      Optional<Path> fixtures,
      Path keep,
      List<Selection> selections) {
    this(seed, jobs, index, round, baseline, fixtures, keep, selections, 0, Optional.empty());
  }

  /** A campaign and its number of rounds. */
  public record Selection(Campaign campaign, int rounds) {}

  /** Throws {@link IllegalArgumentException} with a message for the user. */
  public static Arguments parse(List<String> words) {
    long seed = ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);
    int jobs = 2;
    int from = 0;
    Optional<Path> checkout = Optional.empty();
    Optional<IndexType> index = defaultIndex();
    OptionalInt round = OptionalInt.empty();
    Optional<Path> baseline = Optional.empty();
    Optional<Path> fixtures = Optional.empty();
    Path keep = Path.of(System.getProperty("java.io.tmpdir"), "levee-bad-rounds");
    List<Selection> selections = new ArrayList<>();
    Deque<String> rest = new ArrayDeque<>(words);
    while (!rest.isEmpty()) {
      String word = rest.pop();
      if (word.startsWith("--") && rest.isEmpty()) {
        throw new IllegalArgumentException(word + " needs a value");
      }
      switch (word) {
        case "--seed" -> seed = Long.parseLong(rest.pop());
        case "--jobs" -> jobs = atLeast(1, word, rest.pop());
        case "--index" -> index = Optional.of(IndexType.parse(rest.pop()));
        case "--round" -> round = OptionalInt.of(atLeast(0, word, rest.pop()));
        case "--baseline" -> baseline = Optional.of(Path.of(rest.pop()).toAbsolutePath());
        case "--fixtures" -> fixtures = Optional.of(Path.of(rest.pop()));
        case "--from" -> from = atLeast(0, word, rest.pop());
        case "--checkout" -> checkout = Optional.of(Path.of(rest.pop()).toAbsolutePath());
        case "--keep" -> keep = Path.of(rest.pop());
        default -> selections.addAll(select(word));
      }
    }
    if (selections.isEmpty()) {
      throw new IllegalArgumentException("Name at least one campaign");
    }
    return new Arguments(
        seed,
        jobs,
        index,
        round,
        baseline,
        fixtures,
        keep,
        List.copyOf(selections),
        from,
        checkout);
  }

  /** Child JVMs do not inherit the system property. */
  public static Optional<IndexType> defaultIndex() {
    return Optional.ofNullable(System.getProperty("levee.index")).map(IndexType::parse);
  }

  private static List<Selection> select(String word) {
    List<Campaign> all =
        List.of(
            new KillCampaign(),
            new WorkerKillCampaign(),
            new PowerCutCampaign(),
            new IoErrorCampaign(),
            new DamageCampaign(),
            new RepairCampaign(),
            new DiskFullCampaign(),
            new BackupCampaign());
    if (word.equals("all")) {
      return all.stream().map(campaign -> new Selection(campaign, campaign.fullRounds())).toList();
    }
    String[] parts = word.split("=", 2);
    for (Campaign campaign : parts[0].equals("swarm") ? List.of(swarm()) : all) {
      if (campaign.name().equals(parts[0])) {
        int rounds = parts.length == 1 ? campaign.fullRounds() : atLeast(1, parts[0], parts[1]);
        return List.of(new Selection(campaign, rounds));
      }
    }
    throw new IllegalArgumentException("Unknown campaign or option: " + word);
  }

  /** Loads it by name, because it needs the broker's jars and the other campaigns do not. */
  private static Campaign swarm() {
    try {
      return Class.forName("io.levee.faults.swarm.SwarmCampaign")
          .asSubclass(Campaign.class)
          .getConstructor()
          .newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("Cannot load the swarm campaign: " + e, e);
    }
  }

  private static int atLeast(int minimum, String name, String text) {
    if (!text.matches("\\d{1,9}") || Integer.parseInt(text) < minimum) {
      throw new IllegalArgumentException(
          name + " needs a number from " + minimum + ", not " + text);
    }
    return Integer.parseInt(text);
  }

  String rerunCommand(Campaign campaign, int rounds, int badRound) {
    return "scripts/fault-campaign --seed %d%s%s%s --round %d %s=%d"
        .formatted(
            seed,
            index.map(type -> " --index " + type.id()).orElse(""),
            baseline.map(directory -> " --baseline " + directory).orElse(""),
            checkout.map(directory -> " --checkout " + directory).orElse(""),
            badRound,
            campaign.name(),
            rounds);
  }
}
