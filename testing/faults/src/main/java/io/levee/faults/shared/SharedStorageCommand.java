package io.levee.faults.shared;

import io.levee.faults.CampaignCommand;
import io.levee.faults.CommandLine;
import io.levee.faults.Main;
import io.levee.faults.system.Directories;
import io.levee.faults.system.Prerequisites;
import io.levee.testkit.process.ChildProcess;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code scripts/shared-storage}, whose header explains the options. */
public final class SharedStorageCommand implements CampaignCommand {

  private static final int AGING_SENDS = 10_000;

  private Settings settings;
  private Path checkout;
  private long seed;
  private boolean keep;
  private boolean rate;
  private int rounds;
  private int senders;
  private int jobs;
  private List<Fault> schedule;

  /** {@link Main} calls this. */
  public SharedStorageCommand() {}

  @Override
  public void parse(List<String> words) throws IOException {
    CommandLine line = new CommandLine(words, Set.of("--rate", "--keep"));
    settings = Settings.parse(line);
    checkout = Path.of(line.value("--checkout").orElse("")).toAbsolutePath();
    seed = line.seed();
    keep = line.flag("--keep");
    rate = line.flag("--rate");
    if (rate) {
      if (settings.isEmbedded() || !settings.isLevee()) {
        throw new IllegalArgumentException("--rate runs a broker on each store");
      }
      rounds = line.number("--rounds", 1).orElse(5);
      senders = line.number("--senders", 1).orElse(1);
    } else {
      List<Fault> kinds =
          line.value("--only")
              .map(names -> Stream.of(names.split(",", -1)))
              .map(names -> names.flatMap(name -> Fault.select(name).stream()).toList())
              .orElse(List.of(Fault.values()));
      int takeovers = line.number("--takeovers", 1).orElse(kinds.size());
      schedule = Fault.schedule(kinds, takeovers, new Random(seed));
      jobs = Math.min(takeovers, line.number("--jobs", 1).orElse(1));
    }
    line.requireNoMore(0);
    Prerequisites.requireRoot("linux.uml", "mkfs.ext4", "setpriv", "unshare");
  }

  @Override
  public void printUsage(String problem, PrintStream out, PrintStream err) {
    err.println("shared-storage: " + problem);
    err.println("See scripts/shared-storage --help.");
  }

  @Override
  public int run(PrintStream out, PrintStream err) throws IOException, InterruptedException {
    Path work = Files.createTempDirectory("levee-shared-").toRealPath();
    out.printf("seed %d, %s, in %s%n", seed, String.join(" ", settings.words()), work);
    Product product = Product.copy(checkout, work.resolve("product"));
    boolean good = true;
    if (rate) {
      measureRate(product, work, out);
    } else {
      age(product, work);
      Tally tally = runLabs(product, work, out);
      out.println(tally);
      good = tally.isGood();
      out.println(good ? "shared-storage: good" : "shared-storage: FAILED. See " + work);
    }
    Directories.delete(good && !keep ? work : product.directory());
    return good ? Main.GOOD : Main.BAD;
  }

  private void measureRate(Product product, Path work, PrintStream out)
      throws IOException, InterruptedException {
    List<String> command = Product.java(Lab.MOUNTS + "/tmp");
    command.addAll(List.of("-Xmx512m", "-cp", product.classPath(), RateMain.class.getName()));
    command.addAll(List.of(Lab.MOUNTS + "/a", settings.index(), "" + rounds, "" + senders));
    Lab.run(work.resolve("lab"), settings, command, out::println);
  }

  /** Runs the load on the local disk, where it is cheap, and leaves a store that needs recovery. */
  private void age(Product product, Path work) throws IOException, InterruptedException {
    try (OwnerProcess owner =
        new OwnerProcess(product.firstOwner(), settings, "0", work.resolve("aged"), work)) {
      owner.pace(0);
      if (!owner.await(Report.SENT, AGING_SENDS)) {
        throw new IOException("Cannot age the store. See " + work.resolve(owner + ".log"));
      }
      owner.halt();
    }
  }

  private Tally runLabs(Product product, Path work, PrintStream out)
      throws IOException, InterruptedException {
    List<Callable<Tally>> labs = new ArrayList<>();
    for (int job = 0; job < jobs; job++) {
      int number = job;
      labs.add(() -> runLab(product, work, number, out));
    }
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      Tally total = new Tally();
      for (Future<Tally> lab : threads.invokeAll(labs)) {
        total.addAll(lab.get());
      }
      return total;
    } catch (ExecutionException e) {
      throw new IOException(e.getCause().getMessage(), e);
    } finally {
      threads.shutdown();
    }
  }

  private Tally runLab(Product product, Path work, int job, PrintStream out)
      throws IOException, InterruptedException {
    String name = "lab-" + (job + 1);
    Path directory = work.resolve(name);
    List<Fault> faults =
        schedule.subList(job * schedule.size() / jobs, (job + 1) * schedule.size() / jobs);
    String classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .map(Path::of)
            .map(entry -> entry.toAbsolutePath().toString())
            .collect(Collectors.joining(File.pathSeparator));
    List<String> command = Product.java(Lab.MOUNTS + "/tmp");
    command.addAll(0, List.of("nice", "-n", "-" + TakeoverSeries.PRIORITY));
    command.addAll(List.of("-cp", classPath, TakeoverSeries.class.getName()));
    command.addAll(settings.words());
    command.addAll(List.of("--seed=" + (seed * 1_000 + job), "--product=" + product.directory()));
    faults.forEach(fault -> command.add(fault.name()));
    Lab.run(directory, settings, command, line -> out.println(name + ": " + line));

    Tally tally = Tally.read(directory);
    if (settings.isLevee()) {
      Path log = directory.resolve("check.log");
      try (ChildProcess check = product.check(directory.resolve("store")).outputTo(log).start()) {
        int status = check.waitFor();
        out.println(name + ": levee check exits with " + status);
        if (status != 0) {
          tally.add(new Finding(Finding.Kind.CHECK_FAILED, 1, log.toString()));
        }
      }
    }
    return tally;
  }
}
