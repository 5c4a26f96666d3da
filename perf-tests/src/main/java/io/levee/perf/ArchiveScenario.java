package io.levee.perf;

import io.levee.perf.contest.ArchivingBroker;
import io.levee.perf.contest.PeerJvms;
import io.levee.perf.contest.Workload;
import io.levee.perf.result.Spread;
import io.levee.perf.work.ArchiveListing;
import io.levee.perf.work.Done;
import io.levee.perf.work.RemoteLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** Measures a stock broker's archive. The workload {@code archive} measures what it costs. */
@Command(
    name = "archive",
    description = {
      "Measures an archive's lag, its files while the broker is idle, and restores from it.",
      "'run archive' compares the rates with and without an archive."
    })
final class ArchiveScenario extends Scenario {

  enum Part {
    LAG,
    IDLE,
    RESTORE
  }

  /** Commits that a broker wrote at its peak rate, after the archive's first base. */
  private record Written(String load, Path archive, long after, long last, Done done) {}

  /** Few of its messages are left for a restore to write. */
  private static final RemoteLoad.Shape STORED = new RemoteLoad.Shape("stored", 16, 16, 1, 1024);

  /** A restore has to write all of its messages. */
  private static final RemoteLoad.Shape FILL = new RemoteLoad.Shape("fill", 4, 0, 100, 1024);

  /** Well below the 1 GiB of commits after which an archive gets a new base. */
  private static final long MOST_MESSAGES = 400_000;

  private static final double SHARE_OF_PEAK = 0.7;
  private static final double MOST_LAG_SECONDS = 2;
  private static final int SIZE_FACTOR = 10;
  private static final double MOST_TIME_FACTOR = 12;
  private static final long SAMPLE_MILLIS = 25;

  @Option(
      names = "--only",
      paramLabel = "PART",
      split = ",",
      description = "The parts to measure.",
      defaultValue = "lag,idle,restore")
  private List<Part> parts;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "Load on another store before, for the broker's JIT.",
      defaultValue = "25")
  private double warmUpSeconds;

  @Option(
      names = "--seconds",
      description =
          "Length of the peak load, of the paced load and of the idle time. A backlog is filled"
              + " for half as long.",
      defaultValue = "15")
  private double seconds;

  @Option(names = "--rounds", description = "Restores of each size.", defaultValue = "3")
  private int rounds;

  @Option(
      names = "--jvm",
      paramLabel = "OPTION",
      description = "A JVM option for the broker, after -Xms64M -Xmx1G. Repeatable.",
      showDefaultValue = Visibility.NEVER)
  private List<String> jvmOptions = new ArrayList<>();

  @Override
  void measure(Workplace workplace) throws Exception {
    require(
        seconds > 0 && rounds >= 1 && warmUpSeconds >= 0,
        "--seconds and --rounds must be positive, and --warm-up at least 0.");
    List<String> options = new ArrayList<>(Workload.STOCK_JVM);
    options.addAll(jvmOptions);
    Path place = Files.createDirectories(workplace.fresh("archive")).toAbsolutePath();
    try (ArchivingBroker broker = new ArchivingBroker(place, PeerJvms.withOptions(options))) {
      warmUp(broker);
      List<Written> restorable = new ArrayList<>();
      if (parts.contains(Part.RESTORE)) {
        try (RemoteLoad load = new RemoteLoad(broker.restart(), FILL)) {
          restorable.add(write(broker, FILL.queue(), load, seconds / 2));
        }
      }
      try (RemoteLoad load = new RemoteLoad(broker.restart(), STORED)) {
        Written peak = write(broker, STORED.queue(), load, seconds);
        if (parts.contains(Part.RESTORE)) {
          restorable.add(peak);
        }
        if (parts.contains(Part.LAG)) {
          lag(broker, load, rate(peak.done()));
        }
        restoreWhileIdle(broker, restorable, workplace);
      }
    }
  }

  private void warmUp(ArchivingBroker broker) throws Exception {
    if (warmUpSeconds > 0) {
      String url = broker.restart();
      try (RemoteLoad stored = new RemoteLoad(url, STORED);
          RemoteLoad fill = new RemoteLoad(url, FILL)) {
        fill.runUpTo(0.15 * warmUpSeconds, MOST_MESSAGES);
        stored.run(0.85 * warmUpSeconds);
      }
    }
  }

  private Written write(ArchivingBroker broker, String name, RemoteLoad load, double length)
      throws Exception {
    load.runUpTo(0, 1); // connects the clients
    long after = broker.commitNumber();
    Done done = load.runUpTo(length, MOST_MESSAGES);
    long last = broker.awaitArchived();
    metric(name + "_peak_rate", rate(done), "messages/s");
    return new Written(name, broker.archive(), after, last, done);
  }

  private static double rate(Done done) {
    return done.operations() / done.seconds();
  }

  private void lag(ArchivingBroker broker, RemoteLoad load, double peak) throws Exception {
    ArchiveLag lag = new ArchiveLag();
    lag.confirmed(System.nanoTime(), broker.commitNumber());
    FutureTask<Done> paced = new FutureTask<>(() -> load.runAtRate(seconds, SHARE_OF_PEAK * peak));
    new Thread(paced, "perf-paced").start();
    for (long runningAt = System.nanoTime(); ; Thread.sleep(SAMPLE_MILLIS)) {
      boolean ended = paced.isDone();
      lag.confirmed(System.nanoTime(), broker.commitNumber());
      long archived = ArchiveListing.of(broker.archive()).lastCommit();
      lag.archived(System.nanoTime(), archived);
      if (!ended) {
        runningAt = System.nanoTime();
      } else if (lag.hasCaughtUp()) {
        break;
      } else {
        broker.requirePatience(runningAt);
      }
    }
    metric("lag_share_of_peak", rate(paced.get()) / peak, "times");
    metric("lag_commits", (double) lag.commits(), "commits");
    metric("lag_p50", lag.secondsAt(50), "s");
    atMost("lag_p99", lag.secondsAt(99), MOST_LAG_SECONDS, "s");
    metric("lag_max", lag.secondsAt(100), "s");
    atMost("lag_gaps", ArchiveListing.of(broker.archive()).gaps(), 0, "gaps");
  }

  /** The restores only read, and an idle broker does not slow them. Its clients stay connected. */
  private void restoreWhileIdle(
      ArchivingBroker broker, List<Written> restorable, Workplace workplace)
      throws IOException, InterruptedException {
    broker.awaitArchived();
    Set<Path> before = ArchiveListing.of(broker.archive()).files();
    long begin = System.nanoTime();
    for (Written each : restorable) {
      restore(each, workplace);
    }
    if (parts.contains(Part.IDLE)) {
      TimeUnit.NANOSECONDS.sleep(begin + (long) (seconds * 1e9) - System.nanoTime());
      Set<Path> added = new HashSet<>(ArchiveListing.of(broker.archive()).files());
      added.removeAll(before);
      metric("idle_time", (System.nanoTime() - begin) / 1e9, "s");
      atMost("idle_new_files", added.size(), 0, "files");
    }
  }

  private void restore(Written written, Workplace workplace) throws IOException {
    Path archive = written.archive();
    List<Long> bases = ArchiveListing.of(archive).bases();
    if (bases.stream().anyMatch(base -> base > written.after() && base <= written.last())) {
      throw new IOException(
          "a restore would skip commits, because the archive has bases at %s; lower --seconds"
              .formatted(bases));
    }
    long commits = written.last() - written.after();
    long tenth = written.after() + commits / SIZE_FACTOR;
    List<Double> few = new ArrayList<>();
    List<Double> all = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      few.add(TimedRestore.seconds(archive, tenth, workplace.fresh("restored")));
      all.add(TimedRestore.seconds(archive, written.last(), workplace.fresh("restored")));
    }
    String name = "restore_" + written.load();
    double fewSeconds = Spread.over(few).median();
    double allSeconds = Spread.over(all).median();
    metric(name + "_commits", (double) commits, "commits");
    metric(name + "_messages", (double) written.done().operations(), "messages");
    metric(name + "_tenth", fewSeconds, "s");
    metric(name + "_all", allSeconds, "s");
    atMost(name + "_all_to_tenth", allSeconds / fewSeconds, MOST_TIME_FACTOR, "times");
    metric(name + "_speed_to_broker", written.done().seconds() / allSeconds, "times; goal 10");
    // The difference leaves out what every restore pays for loading classes and creating a store.
    double furtherSeconds = written.done().seconds() * (SIZE_FACTOR - 1) / SIZE_FACTOR;
    metric(
        name + "_further_speed_to_broker",
        allSeconds > fewSeconds ? furtherSeconds / (allSeconds - fewSeconds) : Double.NaN,
        "times");
  }
}
