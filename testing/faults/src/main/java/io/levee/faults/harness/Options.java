package io.levee.faults.harness;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The command line of one campaign. Bad input causes an {@link IllegalArgumentException}. */
public final class Options {
  static final Option ROUNDS = Option.count("--rounds", 1, "rounds in all");
  static final Option SEED =
      new Option(
          "--seed",
          "N",
          "-?\\d{1,18}",
          "",
          "fixes workloads and faults, but not thread timing; default random");
  static final Option ONLY =
      Option.text(
          "--only", "LIST", "only these faults, or those whose names begin so, with commas");
  public static final Option JOBS = Option.count("--jobs", 2, "series that run at once");
  static final Option FROM =
      Option.number("--from", 0, "skips the series before the one with this round");
  static final Option CHECKOUT =
      Option.text("--checkout", "DIR", "runs the product from another checkout, after mvn package");
  static final Option KEEP = Option.flag("--keep", "keeps the logs and data of a good series too");

  /** Child JVMs do not inherit the system property, so topologies pass it on. */
  public static final Option INDEX =
      new Option(
          "--index",
          "leveldb|rocksdb",
          "leveldb|rocksdb",
          System.getProperty("levee.index", ""),
          "the index of new stores");

  private final Map<String, Option> known = new LinkedHashMap<>();
  private final Map<String, String> given = new LinkedHashMap<>();

  /** Accepts {@code --option VALUE}, {@code --option=VALUE} and flags. The last value counts. */
  public Options(Campaign<?> campaign, List<String> words) {
    Stream.concat(
            Stream.of(
                ROUNDS.withFallback(campaign.rounds),
                SEED,
                ONLY,
                JOBS,
                FROM,
                INDEX,
                CHECKOUT,
                KEEP),
            campaign.options.stream())
        .forEach(option -> known.put(option.name(), option));
    given.put(SEED.name(), Integer.toString(ThreadLocalRandom.current().nextInt(1_000_000_000)));
    for (Iterator<String> rest = words.iterator(); rest.hasNext(); ) {
      String[] parts = rest.next().split("=", 2);
      Option option = known.get(parts[0]);
      if (option == null) {
        throw new IllegalArgumentException(campaign.name() + " has no option " + parts[0]);
      }
      boolean flag = option.syntax().isEmpty();
      String value =
          parts.length > 1 ? parts[1] : flag ? "true" : rest.hasNext() ? rest.next() : "";
      if (!value.matches(option.pattern())) {
        throw new IllegalArgumentException(
            "%s needs %s, not '%s'"
                .formatted(option.name(), flag ? "no value" : option.syntax(), value));
      }
      given.put(option.name(), value);
    }
    if (number(FROM) >= number(ROUNDS)) {
      throw new IllegalArgumentException("--from must be below the " + number(ROUNDS) + " rounds");
    }
  }

  /** Returns an option's value. One that the campaign does not offer has its fallback. */
  public String text(Option option) {
    return given.getOrDefault(option.name(), known.getOrDefault(option.name(), option).fallback());
  }

  /** Returns the value of an option that has no fallback. */
  public Optional<String> optional(Option option) {
    return Optional.of(text(option)).filter(value -> !value.isEmpty());
  }

  public int number(Option option) {
    return Integer.parseInt(text(option));
  }

  public boolean flag(Option option) {
    return Boolean.parseBoolean(text(option));
  }

  public <E extends Enum<E>> E choice(Option option, Class<E> type) {
    return Enum.valueOf(type, text(option).toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  public long seed() {
    return Long.parseLong(text(SEED));
  }

  /** Returns the rounds of all series together. */
  public int rounds() {
    return number(ROUNDS);
  }

  /** Returns one line for each option. */
  public String help() {
    return known.values().stream().map(Option::toString).collect(Collectors.joining("\n"));
  }

  /** Returns the given options and the seed, as words that can be parsed again. */
  public List<String> words() {
    return given.entrySet().stream()
        .map(option -> option.getKey() + "=" + option.getValue())
        .toList();
  }
}
