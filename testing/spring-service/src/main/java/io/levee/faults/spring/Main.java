package io.levee.faults.spring;

import io.levee.testkit.process.database.SqlServer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** Runs each part on a new server of each database. */
final class Main {

  private static final Map<String, String> SYNTAX =
      Map.of(
          "--parts",
          "campaign",
          "--databases",
          "(postgresql|mariadb)(,(?!\\1)(postgresql|mariadb))?",
          "--kills",
          "\\d{1,6}",
          "--restarts",
          "\\d{1,6}",
          "--seed",
          "\\d{1,18}");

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
    List<Round> plan =
        Round.plan(
            seed,
            Integer.parseInt(options.getOrDefault("--kills", "30")),
            Integer.parseInt(options.getOrDefault("--restarts", "20")));
    System.out.println("Seed " + seed);

    Path run = Path.of(System.getProperty("levee.run"));
    boolean failed = false;
    for (String part : options.getOrDefault("--parts", "campaign").split(",", -1)) {
      for (Database database : databases) {
        System.out.printf("%nThe %s on %s%n", part, database);
        Path directory = run.resolve(part + "-" + database);
        try (SqlServer server = database.create(directory.resolve("database"))) {
          List<String> findings =
              Campaign.run(database, server, run.resolve("service"), directory, plan);
          findings.forEach(finding -> System.out.println("FINDING " + finding));
          System.out.println(findings.isEmpty() ? "Passed" : "Failed");
          failed |= !findings.isEmpty();
        }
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
