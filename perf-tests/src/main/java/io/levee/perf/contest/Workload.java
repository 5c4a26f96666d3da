package io.levee.perf.contest;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Verdict;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * What is measured, as its file says it.
 *
 * @param title what it is about, for people
 * @param about what somebody has to know to read its figures; may be missing
 * @param rounds how many turns each contestant has
 * @param seconds how long a turn is; work with an end of its own ends when it is done
 * @param warmUpSeconds how long each works before the first turn, for servers run for days; 0 for
 *     work on what is new
 * @param restSeconds without work before each turn, so that nobody pays for what another left
 * @param besideSeconds what starting and filling take beside all turns, about, on two cores
 * @param trials one after the other
 * @param reusedWarmUpSeconds if set, each peer keeps its JVM from one setting and trial to the
 *     next, with a new broker and directory. This is then the warm-up of a JVM that has run before,
 *     unless the trial has its own; neither is longer than {@code warmUpSeconds}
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
    Double reusedWarmUpSeconds) {

  private static final JsonMapper JSON =
      JsonMapper.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();

  /** The workloads that come with the program, one name a line. */
  private static final String INDEX = "index.txt";

  public Workload {
    about = about == null ? "" : about;
    trials = trials == null ? List.of() : List.copyOf(trials);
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
    for (int index = 0; index < trials.size(); index++) {
      Trial trial = trials.get(index);
      if (trial.peak() != null) {
        for (Setting setting : trial.settings()) {
          trial.peak().requireIn(trials.subList(0, index), setting);
        }
      }
    }
  }

  /** A workload that starts new JVMs for every setting. */
  public Workload(
      String title,
      String about,
      int rounds,
      double seconds,
      double warmUpSeconds,
      double restSeconds,
      double besideSeconds,
      List<Trial> trials) {
    this(title, about, rounds, seconds, warmUpSeconds, restSeconds, besideSeconds, trials, null);
  }

  /** The names of those that come with the program. */
  public static List<String> names() throws IOException {
    try (InputStream index = resource(INDEX).openStream()) {
      return new String(index.readAllBytes(), java.nio.charset.StandardCharsets.UTF_8)
          .lines()
          .toList();
    }
  }

  /**
   * The workload of that name, or in the file of that name.
   *
   * @throws IllegalArgumentException when there is neither
   * @throws IOException when it cannot be read, or is no workload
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

  /** The same with other lengths in every trial, for a quick look or a thorough one. */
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
        reusedWarmUpSeconds);
  }

  /** Whether a peer's JVM is kept after this trial, and may come from an earlier one. */
  boolean reusesJvms(Trial trial) {
    return reusedWarmUpSeconds != null && trial.between() == Trial.Between.NOTHING;
  }

  /** All lengths of a trial, for a peer in a new or a reused JVM. */
  Lengths lengths(Trial trial, boolean reused) {
    if (!reusesJvms(trial)) {
      return trial.lengths().or(new Lengths(rounds, seconds, warmUpSeconds));
    }
    Lengths own = trial.lengths().or(new Lengths(rounds, seconds, reusedWarmUpSeconds));
    double warmUp = reused ? Math.min(own.warmUpSeconds(), warmUpSeconds) : warmUpSeconds;
    return new Lengths(own.rounds(), own.seconds(), warmUp);
  }

  /** About how long it takes. */
  public Duration duration() {
    double all = besideSeconds;
    for (Lengths each : places()) {
      all += each.rounds() * (each.seconds() + restSeconds);
      all += each.warmUpSeconds() > 0 ? each.warmUpSeconds() + restSeconds : 0;
    }
    return Duration.ofSeconds((long) all);
  }

  /**
   * The run with what this workload says and asks by now; its figures stay. That of another
   * workload, which only has the same name, is left as it is.
   */
  public Run explain(Run run) {
    return Objects.equals(run.title(), title) ? run.explained(about, judge(run.results())) : run;
  }

  List<Verdict> judge(List<Result> results) {
    return trials.stream().flatMap(trial -> trial.judge(results).stream()).toList();
  }

  /** How many turns there are, those to warm up included. */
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
        List<String> peers = group.stream().flatMap(setting -> trial.present().stream()).toList();
        for (String peer : peers) {
          places.add(lengths(trial, reusesJvms(trial) && idleJvms.remove(peer)));
        }
        if (reusesJvms(trial)) {
          idleJvms.addAll(peers);
        }
      }
    }
    return places;
  }
}
