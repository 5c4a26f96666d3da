package io.levee.perf.contest;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Setting;
import io.levee.perf.result.SyncDelay;
import io.levee.perf.result.Verdict;
import io.levee.perf.work.Works;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The contents of a workload file.
 *
 * @param title its heading in reports
 * @param about notes on how to read its results; optional
 * @param rounds the rounds per peer
 * @param seconds the length of a round, unless the work has a fixed amount
 * @param warmUpSeconds the load before the first round; 0 to measure a cold peer
 * @param restSeconds the pause before each round, so that no peer pays for another's background
 *     work
 * @param besideSeconds the estimated time for starts, fills and extra rounds, on two cores
 * @param trials run in order
 * @param reusedWarmUpSeconds if set, each peer keeps its JVM from one setting and trial to the
 *     next, with a new broker and directory. This is then the warm-up of a JVM that has run before,
 *     unless the trial has its own; neither is longer than {@code warmUpSeconds}
 * @param stockBrokers whether each broker has its JVM to itself, with the settings of an installed
 *     broker. The clients then run in the driver
 * @param syncDelays the workload runs once with each; by default once, without a delay
 * @param caps how far rounds and warm-ups may be extended; by default not at all
 * @param coldStarts how many new JVMs each peer gets in a cold trial; by default one
 */
public record Workload(
    String title,
    String about,
    int rounds,
    double seconds,
    double warmUpSeconds,
    double restSeconds,
    double besideSeconds,
    List<Trial> trials,
    Double reusedWarmUpSeconds,
    boolean stockBrokers,
    List<SyncDelay> syncDelays,
    Caps caps,
    Integer coldStarts) {

  /** The heap options of ActiveMQ's start script. */
  public static final List<String> STOCK_JVM = List.of("-Xms64M", "-Xmx1G");

  /** With the whole heap resident, the rest of the process is its native memory. */
  private static final List<String> FIXED_HEAP_JVM =
      List.of("-Xms1g", "-Xmx1g", "-XX:+AlwaysPreTouch");

  /** The plain file has little code to compile, and would write gigabytes in a long warm-up. */
  private static final double DISK_LIMIT_WARM_UP_SECONDS = 1;

  static final JsonMapper JSON =
      JsonMapper.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();

  /** Lists the bundled workloads, one name per line. */
  private static final String INDEX = "index.txt";

  public Workload {
    about = about == null ? "" : about;
    trials = trials == null ? List.of() : List.copyOf(trials);
    syncDelays =
        syncDelays == null || syncDelays.isEmpty()
            ? List.of(SyncDelay.NONE)
            : syncDelays.stream().distinct().toList();
    caps = caps == null ? Caps.NONE : caps;
    coldStarts = coldStarts == null ? 1 : coldStarts;
    if (coldStarts < 1) {
      throw new IllegalArgumentException(
          "a workload needs at least one cold start, not " + coldStarts);
    }
    List<String> names = trials.stream().map(Trial::name).toList();
    if (names.stream().distinct().count() < names.size()) {
      throw new IllegalArgumentException("trial names must be unique, but are " + names);
    }
    if (rounds < 1 || seconds <= 0 || trials.isEmpty()) {
      throw new IllegalArgumentException(
          ("a workload needs at least one trial and one round longer than 0 s; found %d trials"
                  + " and %d rounds of %s s")
              .formatted(trials.size(), rounds, seconds));
    }
    if (reusedWarmUpSeconds != null && reusedWarmUpSeconds < 0) {
      throw new IllegalArgumentException(
          "'reusedWarmUpSeconds' must not be negative, but is " + reusedWarmUpSeconds);
    }
    for (Trial trial : trials) {
      requireSupported(trial, stockBrokers);
    }
  }

  private static void requireSupported(Trial trial, boolean stockBrokers) {
    if (stockBrokers && !Works.REMOTE.contains(trial.work())) {
      throw new IllegalArgumentException(
          "work '%s' does not support 'stockBrokers'; only %s do"
              .formatted(trial.work(), Works.REMOTE));
    }
    if (trial.cold() && !stockBrokers) {
      throw new IllegalArgumentException(
          "trial '%s' is 'cold', which needs 'stockBrokers' in its workload"
              .formatted(trial.name()));
    }
  }

  /** Returns the names of the bundled workloads. */
  public static List<String> names() throws IOException {
    try (InputStream index = resource(INDEX).openStream()) {
      return new String(index.readAllBytes(), java.nio.charset.StandardCharsets.UTF_8)
          .lines()
          .toList();
    }
  }

  /**
   * Returns the bundled workload with that name, or reads the file with that name.
   *
   * @throws IllegalArgumentException if there is neither
   * @throws IOException if it cannot be read, or is not a workload
   */
  public static Workload named(String name) throws IOException {
    if (names().contains(name)) {
      try (InputStream file = resource(name + ".json").openStream()) {
        return JSON.readValue(file, Workload.class);
      }
    }
    if (Files.isRegularFile(Path.of(name))) {
      try {
        return JSON.readValue(Path.of(name).toFile(), Workload.class);
      } catch (JsonMappingException e) {
        throw new IOException(WorkloadErrors.describe(name, e), e);
      }
    }
    throw new IllegalArgumentException(
        "no workload or file named '%s'; available: %s"
            .formatted(name, String.join(", ", names())));
  }

  private static URL resource(String name) {
    URL found = Workload.class.getResource("/workloads/" + name);
    if (found == null) {
      throw new IllegalStateException("missing workload resource: " + name);
    }
    return found;
  }

  /** Returns it with other lengths in every trial. */
  public Workload withLengths(Lengths overrides) {
    Lengths all = overrides.or(new Lengths(rounds, seconds, warmUpSeconds));
    // With reused JVMs, the new warm-up caps those of the trials and does not replace them.
    boolean keepsWarmUps = reusedWarmUpSeconds != null;
    Lengths replaced =
        keepsWarmUps ? new Lengths(overrides.rounds(), overrides.seconds(), null) : overrides;
    return new Workload(
        title,
        about,
        all.rounds(),
        all.seconds(),
        all.warmUpSeconds(),
        restSeconds,
        besideSeconds,
        trials.stream().map(trial -> trial.withLengths(trial.lengths().without(replaced))).toList(),
        reusedWarmUpSeconds,
        stockBrokers,
        syncDelays,
        caps.replacedBy(overrides),
        coldStarts);
  }

  /**
   * Returns it with the caps that {@code overrides} sets, and with these cold starts unless null.
   */
  public Workload withCaps(Caps overrides, Integer starts) {
    return with(trials, syncDelays, overrides.or(caps), starts == null ? coldStarts : starts);
  }

  /** Returns it with other sync delays. */
  public Workload withSyncDelays(List<SyncDelay> delays) {
    return with(trials, delays);
  }

  /** Adds {@link Trial#BASELINE} or {@link Trial#VARIANT} to each trial that has Levee. */
  public Workload withOtherLevee(String peer) {
    return with(trials.stream().map(trial -> trial.withOtherLevee(peer)).toList(), syncDelays);
  }

  /** Returns it with only the matching trials and peers; empty if nothing is left to measure. */
  public Optional<Workload> select(Predicate<String> trialNames, Predicate<String> peers) {
    List<Trial> selected =
        trials.stream()
            .filter(trial -> trialNames.test(trial.name()))
            .map(trial -> trial.withPeers(trial.contestants().stream().filter(peers).toList()))
            .filter(trial -> !trial.contestants().isEmpty())
            .toList();
    return selected.isEmpty() ? Optional.empty() : Optional.of(with(selected, syncDelays));
  }

  private Workload with(List<Trial> others, List<SyncDelay> delays) {
    return with(others, delays, caps, coldStarts);
  }

  private Workload with(List<Trial> others, List<SyncDelay> delays, Caps otherCaps, int starts) {
    // The overhead is mostly per peer and trial.
    double overhead = besideSeconds * peerCount(others) / Math.max(1, peerCount(trials));
    return new Workload(
        title,
        about,
        rounds,
        seconds,
        warmUpSeconds,
        restSeconds,
        overhead,
        others,
        reusedWarmUpSeconds,
        stockBrokers,
        delays,
        otherCaps,
        starts);
  }

  private static int peerCount(List<Trial> trials) {
    return trials.stream()
        .mapToInt(trial -> trial.contestants().size() * trial.settings().size())
        .sum();
  }

  /** Returns the options of the peers' JVMs, unless the command line replaces them. */
  public List<String> jvmOptions() {
    return stockBrokers ? STOCK_JVM : FIXED_HEAP_JVM;
  }

  /** Returns the stock brokers, one per client library, that warm up the clients for a trial. */
  static List<String> clientWarmUpPeers(Trial trial) {
    return trial.contestants().stream()
        .filter(peer -> trial.cold() && !peer.equals(Works.DISK_LIMIT))
        .map(peer -> peer.equals("artemis") ? peer : "memory")
        .distinct()
        .toList();
  }

  double clientWarmUpSeconds(Trial trial) {
    double own = Objects.requireNonNullElse(trial.lengths().warmUpSeconds(), warmUpSeconds);
    return caps.limit(new Lengths(rounds, seconds, Math.min(warmUpSeconds, own))).warmUpSeconds();
  }

  /** Whether a peer's JVM is kept after this trial, and may come from an earlier one. */
  boolean reusesJvms(Trial trial) {
    return reusedWarmUpSeconds != null && trial.between() == Trial.Between.NOTHING;
  }

  /** All lengths of a trial, for a peer in a new or a reused JVM. */
  Lengths lengths(Trial trial, String peer, boolean reused) {
    Lengths all = caps.limit(lengths(trial, reused));
    if (trial.cold()) {
      return new Lengths(coldStarts, all.seconds(), 0.0);
    }
    return stockBrokers && caps.warmUpSeconds() == null && peer.equals(Works.DISK_LIMIT)
        ? new Lengths(
            all.rounds(), all.seconds(), Math.min(all.warmUpSeconds(), DISK_LIMIT_WARM_UP_SECONDS))
        : all;
  }

  private Lengths lengths(Trial trial, boolean reused) {
    if (!reusesJvms(trial)) {
      return trial.lengths().or(new Lengths(rounds, seconds, warmUpSeconds));
    }
    Lengths own = trial.lengths().or(new Lengths(rounds, seconds, reusedWarmUpSeconds));
    double warmUp = reused ? Math.min(own.warmUpSeconds(), warmUpSeconds) : warmUpSeconds;
    return new Lengths(own.rounds(), own.seconds(), warmUp);
  }

  /** Estimates its duration with all of its sync delays. */
  public Duration duration() {
    double all = besideSeconds;
    for (Trial trial : trials) {
      all += trial.groups().size() * clientWarmUpPeers(trial).size() * clientWarmUpSeconds(trial);
    }
    for (Lengths each : places()) {
      all += each.rounds() * (each.seconds() + restSeconds);
      all += each.warmUpSeconds() > 0 ? each.warmUpSeconds() + restSeconds : 0;
    }
    return Duration.ofSeconds((long) (all * syncDelays.size()));
  }

  /**
   * Returns the run with this workload's current description and goals; the measurements stay. A
   * run of a different workload with the same name is returned unchanged.
   */
  public Run explain(Run run) {
    return Objects.equals(run.title(), title)
        ? run.explained(about, judge(run.results(), run.syncDelay()))
        : run;
  }

  List<Verdict> judge(List<Result> results, SyncDelay delay) {
    return trials.stream().flatMap(trial -> trial.judge(results, delay).stream()).toList();
  }

  /** The minimum number of rounds per sync delay, including warm-ups. */
  public int turns() {
    return places().stream()
        .mapToInt(each -> each.rounds() + (each.warmUpSeconds() > 0 ? 1 : 0))
        .sum();
  }

  /** The lengths of each peer in each setting of each trial. */
  private List<Lengths> places() {
    List<Lengths> places = new ArrayList<>();
    List<String> idleJvms = new ArrayList<>();
    for (Trial trial : trials) {
      for (List<Setting> group : trial.groups()) {
        List<String> peers =
            group.stream().flatMap(setting -> trial.contestants().stream()).toList();
        if (trial.cold()) {
          idleJvms.removeAll(peers); // only the older JVM of a peer is kept
        }
        for (String peer : peers) {
          places.add(lengths(trial, peer, reusesJvms(trial) && idleJvms.remove(peer)));
        }
        if (reusesJvms(trial)) {
          idleJvms.addAll(peers);
        }
      }
    }
    return places;
  }
}
