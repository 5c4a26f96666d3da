package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.Directories;
import io.levee.faults.cluster.exactlyonce.database.DatabaseType;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The command line. The header of {@code scripts/exactly-once} explains it. */
@Command(name = "scripts/exactly-once")
final class Main {

  private static final int FAILED = 1;
  private static final int CANNOT_RUN = 3;
  private static final int PRINTED_VIOLATIONS = 20;
  private static final String OWN_CLASS_PATH = System.getProperty("java.class.path");

  @Option(names = "--topology", split = ",", defaultValue = "single,standby,cluster")
  List<Topology> topologies;

  @Option(names = "--database")
  DatabaseType database = DatabaseType.POSTGRESQL;

  @Option(names = "--kills")
  int kills = 100;

  @Option(names = "--manager-kills")
  int managerKills = 30;

  @Option(names = "--timeouts")
  int timeouts = 200;

  @Option(names = "--seed")
  long seed = ThreadLocalRandom.current().nextInt(1_000_000_000);

  @Option(names = "--checkout")
  Path checkout;

  @Option(names = "--broker-classpath")
  String brokerClassPath;

  @Option(names = "--worker-jvm-option")
  List<String> workerJvmOptions = new ArrayList<>();

  @Option(names = "--keep")
  boolean keep;

  private Main() {}

  public static void main(String[] words) throws IOException {
    System.exit(run(List.of(words), System.out, System.err));
  }

  static int run(List<String> words, PrintStream out, PrintStream err) throws IOException {
    Main main = new Main();
    try {
      new CommandLine(main)
          .setCaseInsensitiveEnumValuesAllowed(true)
          .parseArgs(words.toArray(String[]::new));
      main.check();
    } catch (ParameterException | IllegalArgumentException | IOException e) {
      err.println("exactly-once: " + e.getMessage());
      err.println("See scripts/exactly-once --help.");
      return CANNOT_RUN;
    }
    boolean passed = true;
    for (Topology topology : main.topologies) {
      passed &= main.runOn(topology, out, err);
    }
    return passed ? 0 : FAILED;
  }

  private void check() throws IOException {
    if (kills < 0 || managerKills < 0 || timeouts < 0) {
      throw new IllegalArgumentException("The numbers of kills and timeouts cannot be negative");
    }
    if (checkout != null) {
      for (String built : List.of("fault-tests/target/lib", "narayana/target/classes")) {
        if (!Files.isDirectory(checkout.resolve(built))) {
          throw new IOException(checkout + " has no " + built + ". Build it with mvn package.");
        }
      }
    }
    database.checkInstalled();
  }

  private Settings settings(Topology topology) {
    String brokers = OWN_CLASS_PATH;
    List<String> workers = new ArrayList<>(workerJvmOptions);
    if (checkout != null) {
      brokers = inCheckout("fault-tests/target/classes") + inCheckout("fault-tests/target/lib/*");
      // The workers' own classes and libraries follow, because an older checkout lacks them.
      String product = inCheckout("narayana/target/classes") + inCheckout("dtx/target/classes");
      workers.addAll(List.of("-cp", product + OWN_CLASS_PATH));
    }
    if (brokerClassPath != null) {
      brokers = brokerClassPath;
    }
    return new Settings(topology, database, kills, managerKills, timeouts, seed, brokers, workers);
  }

  private String inCheckout(String entry) {
    return checkout.toAbsolutePath() + File.separator + entry + File.pathSeparator;
  }

  private boolean runOn(Topology topology, PrintStream out, PrintStream err) throws IOException {
    String name = topology.name().toLowerCase(Locale.ROOT);
    Path directory = Files.createTempDirectory("levee-exactly-once-" + name + "-");
    out.printf("%s: on %s with --seed %d in %s%n", name, database, seed, directory);
    long start = System.nanoTime();
    Result result;
    try {
      result = new ExactlyOnceCampaign(settings(topology), directory).run(out);
    } catch (Exception | AssertionError e) {
      e.printStackTrace(err);
      out.println(name + ": FAILED. The logs and data are in " + directory);
      return false;
    }
    result.violations().stream().limit(PRINTED_VIOLATIONS).forEach(out::println);
    long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
    out.println(name + ": " + result.counts() + " seconds=" + seconds);
    out.println(name + ": " + result.counts().perKill());
    out.println(name + ": " + result.verdict());
    if (!result.violations().isEmpty()) {
      out.println(name + ": FAILED. See " + directory.resolve(ExactlyOnceCampaign.FINDINGS));
      return false;
    }
    if (!keep) {
      Directories.delete(directory);
    }
    return true;
  }
}
