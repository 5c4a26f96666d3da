package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.CampaignCommand;
import io.levee.faults.CommandLine;
import io.levee.faults.Main;
import io.levee.faults.OtherCheckout;
import io.levee.faults.cluster.exactlyonce.database.DatabaseType;
import io.levee.faults.cluster.exactlyonce.worker.ConsumerMain.Mode;
import io.levee.faults.cluster.exactlyonce.worker.ConsumerProcess;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** {@code scripts/exactly-once}, whose header explains the options. */
public final class ExactlyOnceCommand implements CampaignCommand {

  private static final int PRINTED_VIOLATIONS = 20;
  private static final long MAX_RUN_MILLIS = 10_000;
  private static final int ATTEMPTS = 3;
  private static final String OWN_CLASS_PATH = System.getProperty("java.class.path");

  private final List<Settings> runs = new ArrayList<>();
  private ConsumerCampaign.Options consumer; // null unless --consumer replaces the runs
  private boolean keep;

  @Override
  public void parse(List<String> words) throws IOException {
    CommandLine line = new CommandLine(words, Set.of("--keep", "--delayed", "--logins"));
    DatabaseType database =
        constant(
            "--database", DatabaseType.values(), line.value("--database").orElse("postgresql"));
    long seed = line.seed();
    keep = line.flag("--keep");
    Optional<String> mode = line.value("--consumer");
    if (mode.isPresent()) {
      consumer =
          parseConsumer(line, constant("--consumer", Mode.values(), mode.get()), database, seed);
    } else {
      parseBrokerRuns(line, database, seed);
    }
    database.checkInstalled();
  }

  private static ConsumerCampaign.Options parseConsumer(
      CommandLine line, Mode mode, DatabaseType database, long seed) throws IOException {
    List<ConsumerFault> events = parseEvents(line);
    boolean h2 = database == DatabaseType.H2;
    int kills = line.number("--kills", 0).orElse(events.isEmpty() ? 100 : events.size() / 4);
    int databaseKills = line.number("--database-kills", 0).orElse(h2 || !events.isEmpty() ? 0 : 10);
    Optional<OtherCheckout> checkout =
        line.value("--checkout").map(Path::of).map(OtherCheckout::new);
    line.requireNoMore(0);
    if (h2 && (databaseKills > 0 || !events.isEmpty())) {
      throw new IllegalArgumentException(
          "--database-kills and --database-events need --database postgresql or mariadb");
    }
    if (mode != Mode.XA && !events.isEmpty()) {
      throw new IllegalArgumentException("--database-events needs --consumer xa");
    }
    String classPath = OWN_CLASS_PATH;
    if (checkout.isPresent()) {
      String libraries = checkout.get().faults() + "/target/lib/*" + File.pathSeparator;
      classPath = xaClasses(checkout.get()) + libraries + OWN_CLASS_PATH;
    }
    var setup = new ConsumerProcess.Setup(classPath, mode, MAX_RUN_MILLIS, ATTEMPTS);
    return new ConsumerCampaign.Options(setup, database, kills, databaseKills, events, seed);
  }

  private static List<ConsumerFault> parseEvents(CommandLine line) {
    ConsumerFault[] all = ConsumerFault.databaseEvents().toArray(ConsumerFault[]::new);
    List<ConsumerFault> kinds = new ArrayList<>();
    for (String names : line.values("--only")) {
      for (String name : names.split(",", -1)) {
        kinds.add(constant("--only", all, name));
      }
    }
    int count = line.number("--database-events", 0).orElse(kinds.size());
    List<ConsumerFault> chosen = kinds.isEmpty() ? List.of(all) : kinds;
    return IntStream.range(0, count).mapToObj(i -> chosen.get(i % chosen.size())).toList();
  }

  /** Returns the class path entries of a checkout's levee-narayana and levee-dtx. */
  private static String xaClasses(OtherCheckout checkout) throws IOException {
    Path narayana = checkout.narayana().resolve("target/classes");
    for (Path built : List.of(checkout.faults().resolve("target/lib"), narayana)) {
      if (!Files.isDirectory(built)) {
        throw new IOException("The checkout has no " + built + ". Build it with mvn package.");
      }
    }
    return entries(narayana, checkout.root().toAbsolutePath() + "/dtx/target/classes");
  }

  private void parseBrokerRuns(CommandLine line, DatabaseType database, long seed)
      throws IOException {
    int kills = line.number("--kills", 0).orElse(100);
    String topologies = String.join(",", line.values("--topology"));
    int managerKills = line.number("--manager-kills", 0).orElse(30);
    int timeouts = line.number("--timeouts", 0).orElse(200);
    boolean delayed = line.flag("--delayed");
    boolean logins = line.flag("--logins");
    OtherCheckout checkout =
        line.value("--checkout").map(Path::of).map(OtherCheckout::new).orElse(null);
    String brokers =
        line.value("--broker-classpath")
            .orElse(
                checkout == null
                    ? OWN_CLASS_PATH
                    : entries(
                        checkout.faults().resolve("target/classes"),
                        checkout.faults() + "/target/lib/*"));
    List<String> workers = new ArrayList<>(line.values("--worker-jvm-option"));
    line.requireNoMore(0);
    if (checkout != null) {
      brokers += OWN_CLASS_PATH.split(File.pathSeparator, 2)[0]; // this module, for its customizers
      // The workers' own classes and libraries follow, because an older checkout lacks them.
      workers.addAll(List.of("-cp", xaClasses(checkout) + OWN_CLASS_PATH));
    }
    for (String name :
        (topologies.isEmpty() ? "single,standby,cluster" : topologies).split(",", -1)) {
      Topology topology = constant("--topology", Topology.values(), name);
      runs.add(
          new Settings(
              topology,
              database,
              kills,
              managerKills,
              timeouts,
              delayed,
              logins,
              seed,
              brokers,
              workers));
    }
  }

  private static <E extends Enum<E>> E constant(String option, E[] constants, String name) {
    for (E constant : constants) {
      if (constant.name().replace('_', '-').equalsIgnoreCase(name)) {
        return constant;
      }
    }
    String names = List.of(constants).toString().toLowerCase(Locale.ROOT).replace('_', '-');
    throw new IllegalArgumentException(
        "%s needs one of %s, not '%s'".formatted(option, names, name));
  }

  private static String entries(Path first, String second) {
    return first + File.pathSeparator + second + File.pathSeparator;
  }

  @Override
  public void printUsage(String problem, PrintStream out, PrintStream err) {
    err.println("exactly-once: " + problem);
    err.println("See scripts/exactly-once --help.");
  }

  @Override
  public int run(PrintStream out, PrintStream err) throws IOException {
    boolean good =
        consumer == null
            || CampaignCommand.runInDirectory(
                "levee-exactly-once-", "consumer", keep, out, err, dir -> runConsumerIn(dir, out));
    for (Settings settings : runs) {
      String name = settings.topology().name().toLowerCase(Locale.ROOT);
      good &=
          CampaignCommand.runInDirectory(
              "levee-exactly-once-",
              name,
              keep,
              out,
              err,
              directory -> runIn(directory, name, settings, out));
    }
    return good ? Main.GOOD : Main.BAD;
  }

  private boolean runConsumerIn(Path directory, PrintStream out) throws Exception {
    out.printf(
        "consumer: on %s with --seed %d in %s%n", consumer.database(), consumer.seed(), directory);
    List<String> violations = new ConsumerCampaign(consumer, directory).run(out);
    violations.stream().limit(PRINTED_VIOLATIONS).forEach(out::println);
    if (!violations.isEmpty()) {
      Path findings = Files.write(directory.resolve(ExactlyOnceCampaign.FINDINGS), violations);
      out.println("consumer: FAILED. See " + findings);
    }
    return violations.isEmpty();
  }

  private static boolean runIn(Path directory, String name, Settings settings, PrintStream out)
      throws Exception {
    out.printf(
        "%s: on %s with --seed %d in %s%n", name, settings.database(), settings.seed(), directory);
    long start = System.nanoTime();
    Result result = new ExactlyOnceCampaign(settings, directory).run(out);
    result.violations().stream().limit(PRINTED_VIOLATIONS).forEach(out::println);
    long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
    out.println(name + ": " + result.counts() + " seconds=" + seconds);
    out.println(name + ": " + result.counts().perKill());
    out.println(name + ": " + result.verdict());
    if (!result.violations().isEmpty()) {
      out.println(name + ": FAILED. See " + directory.resolve(ExactlyOnceCampaign.FINDINGS));
    }
    return result.violations().isEmpty();
  }
}
