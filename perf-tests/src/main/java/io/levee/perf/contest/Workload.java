package io.levee.perf.contest;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Verdict;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
 */
public record Workload(
    String title,
    String about,
    int rounds,
    double seconds,
    double warmUpSeconds,
    double restSeconds,
    double besideSeconds,
    List<Trial> trials) {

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
      return JSON.readValue(Path.of(name).toFile(), Workload.class);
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

  /** The same with other lengths, for a quick look or a thorough one. */
  public Workload withLengths(int newRounds, double newSeconds, double newWarmUpSeconds) {
    return new Workload(
        title, about, newRounds, newSeconds, newWarmUpSeconds, restSeconds, besideSeconds, trials);
  }

  /** About how long it takes. */
  public Duration duration() {
    double ofEach =
        rounds * (seconds + restSeconds) + (warmsUp() ? warmUpSeconds + restSeconds : 0);
    return Duration.ofSeconds((long) (places() * ofEach + besideSeconds));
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
    return places() * (rounds + (warmsUp() ? 1 : 0));
  }

  private int places() {
    return trials.stream()
        .mapToInt(trial -> trial.settings().size() * trial.present().size())
        .sum();
  }

  boolean warmsUp() {
    return warmUpSeconds > 0;
  }
}
