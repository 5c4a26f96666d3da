package io.levee.perf;

import io.levee.perf.contest.Caps;
import io.levee.perf.contest.Contest;
import io.levee.perf.contest.Lengths;
import io.levee.perf.contest.PeerJvms;
import io.levee.perf.contest.Suites;
import io.levee.perf.contest.Trial;
import io.levee.perf.contest.WorkerPool;
import io.levee.perf.contest.Workload;
import io.levee.perf.process.Build;
import io.levee.perf.report.Tables;
import io.levee.perf.result.Run;
import io.levee.perf.result.SyncDelay;
import io.levee.perf.result.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs workloads in order, and prints their results. */
@Command(
    name = "run",
    description = {
      "Runs workloads on their peers in interleaved rounds, and compares the peers.",
      "Exits with status 1 if a required figure is missed; a missed goal is only reported.",
      "Saves one result file per workload and sync delay after each trial, for 'report'."
    },
    mixinStandardHelpOptions = true)
final class RunCommand implements Callable<Integer> {

  @Parameters(
      arity = "1..*",
      paramLabel = "WORKLOAD",
      description = "Workload or suite names (see 'list'), or workload files.")
  private List<String> names;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Directory for temporary stores, on the disk to measure.",
      defaultValue = "target/levee-perf",
      showDefaultValue = Visibility.ALWAYS)
  private Path directory;

  @Option(
      names = "--results",
      paramLabel = "DIR",
      description = "Directory for the result files, which are named after their workloads.",
      defaultValue = "target/levee-perf/results",
      showDefaultValue = Visibility.ALWAYS)
  private Path results;

  @Option(
      names = "--resume",
      description =
          "Skips workloads that already have a result file, and reports that file. Continues an"
              + " unfinished one if its environment is the same.")
  private boolean resume;

  @Option(
      names = "--rounds",
      description = "Rounds per peer, whatever the standard error. Default: set by the workload.")
  private Optional<Integer> rounds = Optional.empty();

  @Option(names = "--seconds", description = "Length of a round. Default: set by the workload.")
  private Optional<Double> seconds = Optional.empty();

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "Length of the warm-up, and its cap. Default: set by the workload.")
  private Optional<Double> warmUp = Optional.empty();

  @Option(
      names = "--max-rounds",
      paramLabel = "N",
      description =
          "Adds rounds up to this number, until each ratio has a standard error below 5 %%."
              + " Default: set by the workload.")
  private Optional<Integer> maxRounds = Optional.empty();

  @Option(
      names = "--max-warm-up",
      paramLabel = "SECONDS",
      description =
          "Extends a warm-up up to this length, until the JIT is quiet. Needs Linux."
              + " Default: set by the workload.")
  private Optional<Double> maxWarmUp = Optional.empty();

  @Option(
      names = "--cold-starts",
      paramLabel = "N",
      description = "New JVMs per peer for the cold trials. Default: set by the workload.")
  private Optional<Integer> coldStarts = Optional.empty();

  @Option(
      names = "--variant",
      paramLabel = "OPTION",
      split = " ",
      description = "Adds the peer 'variant', which is Levee with these further JVM options.")
  private List<String> variantOptions = new ArrayList<>();

  @Option(
      names = "--jvm",
      paramLabel = "OPTION",
      split = " ",
      description =
          "JVM options for each peer. Default: a stock heap for stock brokers, otherwise a"
              + " fixed heap.")
  private List<String> jvmOptions = new ArrayList<>();

  @Option(
      names = "--sync-delay",
      paramLabel = "DELAY",
      split = ",",
      description = {
        "Runs once with each of these delays added to every sync: none, overlap-2ms (syncs"
            + " overlap, as on a network volume) or queue-2ms (one sync at a time, as on one"
            + " spindle), with any time in ms. Needs Linux and a C compiler.",
        "Default: set by the workload."
      })
  private List<String> syncDelays = new ArrayList<>();

  @Option(
      names = "--only",
      paramLabel = "TRIAL",
      split = ",",
      description = "Runs only these trials (see 'list').")
  private List<String> onlyTrials = new ArrayList<>();

  @Option(
      names = "--peers",
      paramLabel = "PEER",
      split = ",",
      description = "Measures only these peers, and the baseline and the variant if there are any.")
  private List<String> onlyPeers = new ArrayList<>();

  @Option(
      names = "--baseline",
      paramLabel = "DIR",
      description = "Adds the Levee of this built checkout as the peer 'baseline'.")
  private Optional<Path> baselineCheckout = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<Job> jobs = jobs();
    Optional<Build> baseline =
        baselineCheckout.isPresent()
            ? Optional.of(Build.ofCheckout(baselineCheckout.get()))
            : Optional.empty();
    Files.createDirectories(results); // fails before any result can be lost
    announce(jobs);
    requireSyncDelays(jobs);
    List<Verdict> verdicts = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (List<Job> same : byWorkload(jobs)) {
      try {
        runSharingJvms(same, baseline, verdicts, failures);
      } catch (IOException e) {
        failures.add(same.get(0).workloadName() + ": " + e.getMessage());
      }
    }
    System.out.println(Tables.verdicts(verdicts));
    System.out.println(lastLine(verdicts));
    if (!failures.isEmpty()) {
      throw new IOException(String.join(System.lineSeparator(), failures));
    }
    return verdicts.stream().allMatch(Verdict::held) ? 0 : Scenario.NOT_HELD;
  }

  /** One workload with one sync delay, which gives one result file. */
  private record Job(String source, Workload workload, SyncDelay delay) {

    String workloadName() {
      return shortName(source);
    }

    String name() {
      return delay.qualifyName(workloadName());
    }
  }

  private List<Job> jobs() throws IOException {
    Map<String, Workload> workloads = new LinkedHashMap<>();
    for (String name : Suites.expand(names)) {
      Workload workload =
          Workload.named(name)
              .withLengths(
                  new Lengths(rounds.orElse(null), seconds.orElse(null), warmUp.orElse(null)))
              .withCaps(
                  new Caps(maxRounds.orElse(null), maxWarmUp.orElse(null)),
                  coldStarts.orElse(null));
      for (String other : otherLevees().keySet()) {
        workload = workload.withOtherLevee(other);
      }
      workloads.put(name, workload);
    }
    requireKnownNames(workloads.values());
    List<SyncDelay> delays = syncDelays.stream().map(SyncDelay::parse).distinct().toList();
    List<Job> jobs = new ArrayList<>();
    for (Map.Entry<String, Workload> each : workloads.entrySet()) {
      Optional<Workload> selected = each.getValue().select(this::wantsTrial, this::wantsPeer);
      if (selected.isPresent()) {
        for (SyncDelay delay : delays.isEmpty() ? selected.get().syncDelays() : delays) {
          jobs.add(new Job(each.getKey(), selected.get().withSyncDelays(List.of(delay)), delay));
        }
      }
    }
    if (jobs.isEmpty()) {
      throw new IllegalArgumentException(
          "none of the trials %s has one of the peers %s; see 'levee perf list'"
              .formatted(onlyTrials, onlyPeers));
    }
    return jobs;
  }

  private boolean wantsTrial(String trial) {
    return onlyTrials.isEmpty() || onlyTrials.contains(trial);
  }

  private boolean wantsPeer(String peer) {
    return onlyPeers.isEmpty()
        || onlyPeers.contains(peer)
        || peer.equals(Trial.BASELINE)
        || otherLevees().containsKey(peer);
  }

  /** Returns the peers that options add, each with its option. */
  private Map<String, String> otherLevees() {
    Map<String, String> peers = new LinkedHashMap<>();
    if (!variantOptions.isEmpty()) {
      peers.put(Trial.VARIANT, "--variant");
    }
    baselineCheckout.ifPresent(_ -> peers.put(Trial.BASELINE, "--baseline"));
    return peers;
  }

  private void requireKnownNames(Collection<Workload> workloads) {
    List<Trial> trials = workloads.stream().flatMap(each -> each.trials().stream()).toList();
    requireKnown("trial", onlyTrials, trials.stream().map(Trial::name));
    List<String> peers = trials.stream().flatMap(trial -> trial.contestants().stream()).toList();
    requireKnown("peer", onlyPeers, peers.stream());
    for (Map.Entry<String, String> other : otherLevees().entrySet()) {
      if (!peers.contains(other.getKey())) {
        throw new IllegalArgumentException(
            "%s needs a workload with the peer 'levee', which %s lacks; see 'levee perf list'"
                .formatted(other.getValue(), names));
      }
    }
  }

  private void requireKnown(String kind, List<String> wanted, Stream<String> available) {
    List<String> known = available.distinct().toList();
    for (String name : wanted) {
      if (!known.contains(name)) {
        throw new IllegalArgumentException(
            "no %s '%s' in %s; available: %s"
                .formatted(kind, name, names, String.join(", ", known)));
      }
    }
  }

  /** Reports a missing compiler at once, not after the workloads that need none. */
  private void requireSyncDelays(List<Job> jobs) throws IOException {
    for (Job job : jobs) {
      if (!job.delay().equals(SyncDelay.NONE) && !isThere(job.name())) {
        try (Workplace workplace = Workplace.below(directory)) {
          Path place = Files.createDirectories(workplace.fresh("check"));
          PeerJvms.withOptions(List.of()).withSyncDelay(job.delay(), place);
        }
        return;
      }
    }
  }

  private void announce(List<Job> jobs) throws IOException {
    Duration all = Duration.ZERO;
    for (Job job : jobs) {
      if (!isThere(job.name())) {
        System.out.printf("%-20s about %s%n", job.name(), told(job.workload().duration()));
        all = all.plus(job.workload().duration());
      }
    }
    System.out.printf("%-20s about %s%n", "total", told(all));
  }

  static String told(Duration duration) {
    return "%d min %02d s".formatted(duration.toMinutes(), duration.toSecondsPart());
  }

  private boolean isThere(String name) throws IOException {
    return earlier(name).filter(run -> !run.unfinished()).isPresent();
  }

  private Optional<Run> earlier(String name) throws IOException {
    return resume && Files.exists(file(name))
        ? Optional.of(Run.read(file(name)))
        : Optional.empty();
  }

  private Path file(String name) {
    return results.resolve(name + ".json");
  }

  private static Collection<List<Job>> byWorkload(List<Job> jobs) {
    return jobs.stream()
        .collect(Collectors.groupingBy(Job::source, LinkedHashMap::new, Collectors.toList()))
        .values();
  }

  /** Runs the sync delays of one workload. Warm JVMs switch from one delay to the next. */
  private void runSharingJvms(
      List<Job> jobs, Optional<Build> baseline, List<Verdict> verdicts, List<String> failures)
      throws IOException, InterruptedException {
    SyncDelay anyDelay = SyncDelay.NONE;
    for (Job job : jobs) {
      anyDelay = job.delay().equals(SyncDelay.NONE) || isThere(job.name()) ? anyDelay : job.delay();
    }
    try (Workplace workplace = Workplace.below(directory);
        WorkerPool pool = new WorkerPool()) {
      PeerJvms jvms =
          PeerJvms.withOptions(
                  jvmOptions.isEmpty() ? jobs.get(0).workload().jvmOptions() : jvmOptions)
              .withBaseline(baseline)
              .withVariant(variantOptions)
              .withSyncDelay(anyDelay, Files.createDirectories(workplace.fresh("delay")));
      for (Job job : jobs) {
        try {
          if (isThere(job.name())) {
            verdicts.addAll(job.workload().explain(Run.read(file(job.name()))).verdicts());
          } else {
            jvms = jvms.switchSyncDelay(job.delay());
            verdicts.addAll(run(job, jvms, pool, workplace.fresh("contest")).verdicts());
          }
        } catch (IOException | IllegalArgumentException e) {
          failures.add(job.name() + ": " + e.getMessage()); // the other workloads still run
          pool.clear();
        }
      }
    }
  }

  private Run run(Job job, PeerJvms jvms, WorkerPool pool, Path place)
      throws IOException, InterruptedException {
    String name = job.name();
    long begin = System.nanoTime();
    Run run;
    try (Progress progress = new Progress(job.workload().turns())) {
      run =
          new Contest(job.workload(), Files.createDirectories(place), jvms, progress)
              .run(
                  job.workloadName(),
                  Versions.measured(),
                  pool,
                  earlier(name),
                  unfinished -> unfinished.write(file(name)));
    }
    run.write(file(name));
    Duration took = Duration.ofNanos(System.nanoTime() - begin);
    System.out.printf("%s took %s; results are in %s%n", name, told(took), file(name));
    return run;
  }

  /** Removes the directory and the extension from a file name. */
  private static String shortName(String name) {
    return Path.of(name).getFileName().toString().replaceFirst("\\.json$", "");
  }

  /** A machine-readable line with the median for each goal. */
  private static String lastLine(List<Verdict> verdicts) {
    return verdicts.stream()
        .map(verdict ->
            String.format(Locale.ROOT, "%s=%.2f", verdict.name(), verdict.value().median()))
        .collect(Collectors.joining(" "));
  }
}
