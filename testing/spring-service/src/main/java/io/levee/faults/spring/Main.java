package io.levee.faults.spring;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** Runs each part on a new server of each database. */
final class Main {

  private static final String COUNT = "\\d{1,4}";
  private static final Map<String, String> SYNTAX =
      Map.of(
          "--parts",
          "(campaign|backlog)(,(?!\\1)(campaign|backlog))?",
          "--databases",
          "(postgresql|mariadb)(,(?!\\1)(postgresql|mariadb))?",
          "--kills",
          COUNT,
          "--lost-disks",
          COUNT,
          "--copies",
          COUNT,
          "--pauses",
          COUNT,
          "--restarts",
          COUNT,
          "--seed",
          "\\d{1,18}",
          "--jobs",
          "[1-9]\\d{1,4}000",
          "--statistics",
          "automatic|stale");

  private Main() {}

  public static void main(String[] arguments) throws Exception {
    Map<String, String> options = parse(arguments);
    List<Database> databases =
        Stream.of(options.getOrDefault("--databases", "postgresql,mariadb").split(","))
            .map(name -> Database.valueOf(name.toUpperCase(Locale.ROOT)))
            .toList();
    databases.forEach(database -> database.missingPackage().ifPresent(Main::refuse));
    long seed =
        options.containsKey("--seed")
            ? Long.parseLong(options.get("--seed"))
            : new Random().nextInt(1_000_000);
    Round.Counts counts =
        new Round.Counts(
            Integer.parseInt(options.getOrDefault("--kills", "30")),
            Integer.parseInt(options.getOrDefault("--lost-disks", "10")),
            Integer.parseInt(options.getOrDefault("--copies", "5")),
            Integer.parseInt(options.getOrDefault("--pauses", "5")),
            Integer.parseInt(options.getOrDefault("--restarts", "20")));
    int jobs = Integer.parseInt(options.getOrDefault("--jobs", "1000000"));
    boolean stale = "stale".equals(options.get("--statistics"));

    Path run = Path.of(System.getProperty("levee.run"));
    boolean failed = false;
    for (String part : options.getOrDefault("--parts", "campaign").split(",", -1)) {
      for (Database database : databases) {
        Path directory = run.resolve(part + "-" + database);
        Findings findings = new Findings();
        long begin = System.nanoTime();
        if (part.equals("campaign")) {
          System.out.printf("%nThe campaign on %s, with seed %d%n", database, seed);
          Campaign.run(database, directory, seed, counts, findings);
        } else {
          System.out.printf("%nA backlog of %d delayed jobs on %s%n", jobs, database);
          Backlog.run(database, directory, jobs, stale, findings);
        }
        System.out.printf(
            "%s after %d s%n",
            findings.isEmpty() ? "Passed" : "Failed", Await.since(begin).toSeconds());
        failed |= !findings.isEmpty();
      }
    }
    System.exit(failed ? 1 : 0);
  }

  private static Map<String, String> parse(String[] arguments) {
    Map<String, String> options = new HashMap<>();
    for (int i = 0; i < arguments.length; i += 2) {
      String value = i + 1 < arguments.length ? arguments[i + 1] : "";
      if (!SYNTAX.containsKey(arguments[i]) || !value.matches(SYNTAX.get(arguments[i]))) {
        refuse("cannot use '%s %s'. See --help.".formatted(arguments[i], value));
      }
      options.put(arguments[i], value);
    }
    return options;
  }

  private static void refuse(String reason) {
    System.err.println("spring-service: " + reason);
    System.exit(3);
  }
}
