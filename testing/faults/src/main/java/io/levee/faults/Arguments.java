package io.levee.faults;

import io.levee.engine.IndexType;
import io.levee.faults.store.Campaign;
import io.levee.faults.store.backup.BackupCampaign;
import io.levee.faults.store.crash.KillCampaign;
import io.levee.faults.store.crash.PowerCutCampaign;
import io.levee.faults.store.damage.DamageCampaign;
import io.levee.faults.store.disk.DiskFullCampaign;
import io.levee.faults.store.disk.IoErrorCampaign;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** The options of the store campaigns. The header of {@code scripts/fault-campaign} has them. */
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
    CommandLine line = new CommandLine(words, Set.of());
    Arguments arguments =
        new Arguments(
            line.seed(),
            line.number("--jobs", 1).orElse(2),
            line.value("--index").map(IndexType::parse).or(Arguments::defaultIndex),
            line.number("--round", 0).map(OptionalInt::of).orElse(OptionalInt.empty()),
            line.value("--baseline").map(Path::of).map(Path::toAbsolutePath),
            line.value("--fixtures").map(Path::of),
            line.value("--keep")
                .map(Path::of)
                .orElse(Path.of(System.getProperty("java.io.tmpdir"), "levee-bad-rounds")),
            line.operands().stream().flatMap(word -> select(word).stream()).toList(),
            line.number("--from", 0).orElse(0),
            line.value("--checkout").map(Path::of).map(Path::toAbsolutePath));
    line.requireNoMore(Integer.MAX_VALUE);
    if (arguments.selections.isEmpty()) {
      throw new IllegalArgumentException("Name at least one campaign");
    }
    for (Selection selection : arguments.selections) {
      if (arguments.from >= selection.rounds) {
        throw new IllegalArgumentException(
            "--from must be below the %d rounds of %s"
                .formatted(selection.rounds, selection.campaign.name()));
      }
    }
    return arguments;
  }

  /** Child JVMs do not inherit the system property. */
  public static Optional<IndexType> defaultIndex() {
    return Optional.ofNullable(System.getProperty("levee.index")).map(IndexType::parse);
  }

  private static List<Selection> select(String word) {
    List<Campaign> all =
        List.of(
            new KillCampaign(),
            new PowerCutCampaign(),
            new IoErrorCampaign(),
            new DamageCampaign(),
            new DiskFullCampaign(),
            new BackupCampaign());
    if (word.equals("all")) {
      return all.stream().map(campaign -> new Selection(campaign, campaign.fullRounds())).toList();
    }
    String[] parts = word.split("=", 2);
    for (Campaign campaign : all) {
      if (campaign.name().equals(parts[0])) {
        int rounds =
            parts.length == 1 ? campaign.fullRounds() : CommandLine.number(parts[0], 1, parts[1]);
        return List.of(new Selection(campaign, rounds));
      }
    }
    throw new IllegalArgumentException("Unknown campaign or option: " + word);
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
