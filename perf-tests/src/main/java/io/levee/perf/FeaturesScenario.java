package io.levee.perf;

import io.levee.perf.Feature.Side;
import io.levee.perf.Feature.Work;
import io.levee.perf.ReplicationScenario.SyncDelayConverter;
import io.levee.perf.contest.SyncDelayLibrary;
import io.levee.perf.report.FeatureTable;
import io.levee.perf.report.FeatureTable.Row;
import io.levee.perf.report.FeatureTable.Times;
import io.levee.perf.result.Spread;
import io.levee.perf.result.SyncDelay;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Times each {@link Feature} and its peers on two inputs, in interleaved rounds. */
@Command(
    name = "features",
    description =
        "Times every feature through every interface, on a small input and on one ten times as"
            + " large, and prints the worst ratio first.")
final class FeaturesScenario extends Scenario {

  @Option(
      names = "--only",
      paramLabel = "ROW",
      split = ",",
      description =
          "Runs only these rows, or those of an interface: jms, amqp, stomp, mqtt, jmx, levee,"
              + " library, spring or cluster.",
      showDefaultValue = Visibility.NEVER)
  private List<String> only = new ArrayList<>();

  @Option(names = "--rounds", description = "Rounds for each input.", defaultValue = "3")
  private int rounds;

  @Option(names = "--scale", description = "Multiplies all inputs.", defaultValue = "1")
  private double scale;

  @Option(
      names = "--sync-delay",
      paramLabel = "DELAY",
      description = "Added to each sync, as in overlap-2ms. Needs a C compiler.",
      converter = SyncDelayConverter.class,
      defaultValue = "none")
  private SyncDelay syncDelay;

  @Option(names = "--here", hidden = true)
  private boolean here;

  @Mixin private BrokerOptions brokers;

  /** A sync delay needs a new JVM, from which brokers and commands inherit it. */
  @Override
  public Integer call() throws Exception {
    if (here || syncDelay.equals(SyncDelay.NONE)) {
      return super.call();
    }
    try (Workplace workplace = Workplace.below(directory())) {
      Launcher java =
          Launcher.java(List.of("--enable-native-access=ALL-UNNAMED"), Main.class)
              .arguments(commandLine());
      try (ChildProcess child =
          SyncDelayLibrary.preload(syncDelay, workplace.fresh("sync-delay"))
              .apply(java.arguments("--here").inheritIo())
              .start()) {
        return child.waitFor();
      }
    }
  }

  @Override
  void measure(Workplace workplace) throws Exception {
    require(rounds >= 1 && scale > 0, "--rounds and --scale must be positive.");
    List<Feature> features = selected();
    List<Row> rows = new ArrayList<>();
    List<String> failed = new ArrayList<>();
    try (FeatureBench bench = new FeatureBench(workplace, brokers)) {
      for (Feature feature : features) {
        long begin = System.nanoTime();
        try {
          rows.add(measure(feature, bench));
        } catch (Exception e) { // the other rows still run
          failed.add(feature.name());
          e.printStackTrace();
        }
        System.err.printf("%s took %.1f s%n", feature.name(), (System.nanoTime() - begin) / 1e9);
      }
      print("%s", FeatureTable.of(rows));
    }
    for (Row row : rows) {
      add(row.name() + "_ratio", row.worstRatio(), "times", ">= 1", !row.isBehind());
      add(row.name() + "_growth", row.growth(), "times", "<= 12", !row.scalesBadly());
    }
    if (!failed.isEmpty()) {
      throw new IOException("these rows failed: " + String.join(", ", failed));
    }
  }

  private List<Feature> selected() {
    List<Feature> all =
        Stream.of(
                BrokerFeatures.ALL,
                ProtocolFeatures.ALL,
                CommandFeatures.ALL,
                LibraryFeatures.ALL,
                SpringFeatures.ALL,
                BrokerFeatures.CLUSTER)
            .flatMap(List::stream)
            .toList();
    for (String name : only) {
      require(
          all.stream().anyMatch(each -> matches(each, name)),
          "No row '%s'; available: %s".formatted(name, all.stream().map(Feature::name).toList()));
    }
    return all.stream()
        .filter(each -> only.isEmpty() || only.stream().anyMatch(name -> matches(each, name)))
        .toList();
  }

  private static boolean matches(Feature feature, String name) {
    return feature.name().equals(name) || feature.name().split("-", 2)[0].equals(name);
  }

  private Row measure(Feature feature, FeatureBench bench) throws Exception {
    int small = (int) Math.ceil(feature.size() * scale);
    List<Work> sides =
        Stream.concat(Stream.of(feature.levee()), feature.peers().stream().map(Side::work))
            .toList();
    double[][] onSmall = new double[sides.size()][rounds];
    double[][] onLarge = new double[sides.size()][rounds];
    // The first round also warms the JIT, and the median drops it.
    for (int round = 0; round < rounds; round++) {
      for (int turn = 0; turn < sides.size(); turn++) {
        int side = (round + turn) % sides.size();
        onSmall[side][round] = bench.seconds(sides.get(side), small);
        onLarge[side][round] = bench.seconds(sides.get(side), 10 * small);
      }
    }
    List<Times> times =
        IntStream.range(0, sides.size())
            .mapToObj(side -> new Times(median(onSmall[side]), median(onLarge[side])))
            .toList();
    Side peer = feature.peers().getFirst();
    Times best = times.stream().skip(1).reduce(Times::faster).orElseThrow();
    return new Row(feature.name(), small, times.getFirst(), peer.name(), peer.bound(), best);
  }

  private static double median(double[] seconds) {
    return Spread.of(seconds).orElseThrow().median();
  }
}
