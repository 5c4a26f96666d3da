package io.levee.faults.harness;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.levee.faults.harness.Run.Tally;
import io.levee.faults.history.Entry;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.system.Build;
import io.levee.faults.system.Child;
import io.levee.faults.system.ClassArchive;
import io.levee.faults.system.Directories;
import io.levee.faults.system.ScratchFileSystem;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Runs the series of one campaign in parallel. A series ends at its first bad round. */
public final class Runner<T extends Topology> {

  /** Creates something that all series share. */
  public interface SharedFactory<S> {
    S create(Path directory) throws Exception;
  }

  /**
   * The end of one series.
   *
   * @param findings the worst first; none if the series was good
   * @param directory exists only if it was kept
   */
  public record Result(int series, List<Entry> findings, Path directory) {}

  private static final int SHOWN_FINDINGS = 10;

  /** A run of several series prints about this many of its good rounds. */
  private static final int SHOWN_ROUNDS = 100;

  /** A shorter run starts too few JVMs to gain from a {@link ClassArchive}. */
  private static final int ROUNDS_TO_SHARE_CLASSES = 10;

  final Campaign<T> campaign;
  final Options options;
  final PrintStream out;
  final Tally tally = new Tally();
  Optional<ClassArchive> classes = Optional.empty();
  private final Path work;
  private final List<Fault<? super T>> faults = new ArrayList<>();
  private final Map<Class<?>, AutoCloseable> shared = new HashMap<>();
  private final int length;
  private final NavigableSet<Integer> unfinished = new ConcurrentSkipListSet<>();
  private Path scratch;
  private Path memory;
  private Build build;
  private boolean nested;

  /** The series have their directories in {@code work}. */
  public Runner(Campaign<T> campaign, Options options, Path work, PrintStream out) {
    this.campaign = campaign;
    this.options = options;
    this.work = work.toAbsolutePath();
    this.out = out;
    length = Math.max(1, Math.min(campaign.seriesLength, options.rounds() / campaign.variants));
  }

  /**
   * Prints the progress, each bad series and the counts, and returns whether all series were good.
   * It tells {@code listener} of each series when it has ended.
   *
   * @throws IOException if this machine cannot run the campaign
   */
  public boolean run(Consumer<Result> listener) throws Exception {
    long start = System.nanoTime();
    scratch = Files.createTempDirectory(work, "shared-");
    ExecutorService pool =
        Executors.newFixedThreadPool(options.number(Options.JOBS) * campaign.threadsPerJob);
    int bad = 0;
    try {
      selectFaults();
      memory = Directories.createInMemory(scratch);
      build =
          Build.prepare(
              options.optional(Options.CHECKOUT).map(Path::of),
              options.optional(Options.INDEX),
              scratch);
      if (options.rounds() >= ROUNDS_TO_SHARE_CLASSES) {
        classes = Optional.of(new ClassArchive(build, scratch));
      }
      List<Callable<Boolean>> all = new ArrayList<>();
      for (int number = options.number(Options.FROM) / length;
          (long) number * length < options.rounds();
          number++) {
        int series = number;
        unfinished.add(series);
        all.add(() -> conclude(runSeries(series), listener));
      }
      for (Future<Boolean> series : pool.invokeAll(all)) {
        bad += series.get() ? 0 : 1;
      }
    } finally {
      // Each series must get to end its processes and unmount its disks.
      pool.shutdownNow();
      pool.awaitTermination(Run.LIMIT.toSeconds(), TimeUnit.SECONDS);
      out.print(tally);
      if (!unfinished.isEmpty()) {
        out.printf("  kept:  %s%n", work);
        out.printf("  go on: %s%n", command(unfinished.first() * length, options.rounds()));
      }
      try {
        closeShared();
      } finally {
        ScratchFileSystem.unmountAndDelete(memory == null ? scratch : memory);
        ScratchFileSystem.unmountAndDelete(scratch);
      }
    }
    if (bad == 0 && !faults.isEmpty() && !tally.has("faults")) {
      throw new IllegalArgumentException("No round had a fault that applies");
    }
    out.printf(
        "%s: %d good rounds, %d bad series, %d s%n",
        campaign.name(),
        tally.get("rounds", "good"),
        bad,
        Duration.ofNanos(System.nanoTime() - start).toSeconds());
    return bad == 0;
  }

  /**
   * Runs one series on behalf of another runner: inside a {@link Campaign.Host}, or as a control.
   * It prints no summary, and keeps the directory.
   */
  public Result runOnly(int series, Build given) throws Exception {
    nested = true;
    scratch = work;
    memory = work;
    build = given;
    try {
      selectFaults();
      return runSeries(series);
    } finally {
      closeShared();
    }
  }

  private void closeShared() throws Exception {
    for (AutoCloseable each : shared.values()) {
      each.close();
    }
  }

  /** Returns the counts of all series so far. */
  public Tally tally() {
    return tally;
  }

  private void selectFaults() throws IOException {
    campaign.precondition.require(options);
    for (Need need : campaign.needs) {
      need.require(scratch);
    }
    List<Fault<? super T>> selected = new ArrayList<>();
    for (String name : options.text(Options.ONLY).split(",", -1)) {
      List<Fault<? super T>> named =
          campaign.faults.stream()
              .filter(fault -> name.isEmpty() || (Fault.label(fault) + "-").startsWith(name + "-"))
              .toList();
      if (named.isEmpty() && !name.isEmpty()) {
        throw new IllegalArgumentException(campaign.name() + " has no fault " + name);
      }
      selected.addAll(named);
    }
    if (campaign.shuffled) {
      Collections.shuffle(selected, new Random(options.seed()));
    }
    Set<Need> met = EnumSet.noneOf(Need.class);
    for (Fault<? super T> fault : selected) {
      try {
        for (Need need : fault.needs()) {
          if (!met.contains(need)) {
            need.require(scratch);
            met.add(need);
          }
        }
        faults.add(fault);
      } catch (IOException e) {
        out.println("  no " + Fault.label(fault) + ": " + e.getMessage());
        tally.add("left out", Fault.label(fault), 1);
      }
    }
    if (faults.isEmpty() && !selected.isEmpty()) {
      throw new IOException("this machine can inject none of its faults");
    }
  }

  private Result runSeries(int series) throws IOException, InterruptedException {
    int first = series * length;
    List<List<? extends Fault<? super T>>> plans = new ArrayList<>();
    for (int round = first; round < Math.min(options.rounds(), (long) first + length); round++) {
      plans.add(campaign.plan.draw(round, faults, random(round).split()));
    }
    Path directory = Files.createDirectory(work.resolve("series-" + series));
    try (History history = new History(directory.resolve("history.txt"))) {
      Run run =
          new Run(
              this,
              series,
              directory,
              history,
              plans.stream().<Fault<?>>flatMap(List::stream).toList());
      if (campaign.host.isPresent() && !nested) {
        attempt(run, () -> campaign.host.get().run(run));
      } else {
        attempt(run, () -> runRounds(run, first, plans));
      }
      attempt(run, () -> leaveMemory(run));
      return new Result(series, history.findings(), directory);
    }
  }

  private void leaveMemory(Run run) throws IOException {
    for (Path inMemory : run.memoryDirectories) {
      if (!run.history().findings().isEmpty() || options.flag(Options.KEEP)) {
        Directories.copy(inMemory, run.directory().resolve(inMemory.getFileName()));
      }
      Directories.delete(inMemory);
    }
  }

  private boolean conclude(Result result, Consumer<Result> listener) throws IOException {
    if (!result.findings().isEmpty()) {
      print(result.findings(), result.series() * length, result.directory());
    } else if (!options.flag(Options.KEEP)) {
      Directories.delete(result.directory());
    }
    listener.accept(result);
    unfinished.remove(result.series());
    return result.findings().isEmpty();
  }

  private void runRounds(Run run, int first, List<List<? extends Fault<? super T>>> plans)
      throws Exception {
    try (T topology = campaign.topology.create(run)) {
      Closeable clients = () -> close(run.workloads.iterator());
      Closeable children = run::endChildren;
      try (clients;
          children) {
        for (Campaign.WorkloadFactory<? super T> workload : campaign.workloads) {
          run.workloads.add(workload.create(run, topology));
        }
        topology.start();
        for (Workload workload : run.workloads) {
          workload.start();
        }
        boolean good = attempt(run, () -> settle(run, topology));
        for (int i = 0; i < plans.size() && good; i++) {
          good = runRound(run, topology, first + i, plans.get(i));
        }
        boolean finishes = good || run.workloads.stream().anyMatch(Workload::finishesAfterFailure);
        if (finishes && !attempt(run, () -> finish(run, topology)) && good) {
          tally.add("rounds", "good", -1); // the last round gets the blame
          tally.add("rounds", "bad", 1);
        }
      }
    }
  }

  private void finish(Run run, T topology) throws Exception {
    for (Workload workload : run.workloads) {
      workload.finish();
    }
    for (Check<? super T> check : campaign.checks) {
      check.atEnd(run, topology);
    }
  }

  private static void close(Iterator<Workload> workloads) throws IOException {
    if (workloads.hasNext()) {
      Workload workload = workloads.next();
      try (workload) {
        close(workloads);
      }
    }
  }

  private boolean runRound(Run run, T topology, int number, List<? extends Fault<? super T>> plan)
      throws Exception {
    long start = System.nanoTime();
    String title =
        "round " + number + ": " + plan.stream().map(Fault::label).collect(Collectors.joining(" "));
    run.history().write(History.CAMPAIGN, Entry.NONE, Event.FAULT, title);
    SplittableRandom random = random(number);
    random.split(); // the plan has used this one
    Round<T> round = new Round<>(run, topology, number, plan, random.split());
    boolean good =
        attempt(
            run,
            () -> {
              inject(round, plan.iterator());
              settle(run, topology);
            });
    tally.add("rounds", good ? "good" : "bad", 1);
    if (!good
        || length >= options.rounds()
        || number % (1 + options.rounds() / SHOWN_ROUNDS) == 0) {
      double seconds = (System.nanoTime() - start) / 1e9;
      out.printf(Locale.ROOT, "  %s, %.1f s%s%n", title, seconds, good ? "" : ", bad");
    }
    try {
      if (good && classes.isPresent()) {
        classes.get().update();
      }
    } catch (IOException e) {
      run.print("the JVMs start more slowly, without a new class archive: " + e.getMessage());
    }
    return good;
  }

  /** Also heals after a failure, because a process cannot end while it waits for a frozen disk. */
  @SuppressWarnings("try") // an interrupt ends the run
  private void inject(Round<T> round, Iterator<? extends Fault<? super T>> rest) throws Exception {
    if (!rest.hasNext()) {
      return;
    }
    Fault<? super T> fault = rest.next();
    boolean applies = fault.appliesTo(round.topology());
    tally.add(applies ? "faults" : "did not apply", Fault.label(fault), 1);
    if (applies) {
      round.run().history().write(History.CAMPAIGN, Entry.NONE, Event.FAULT, Fault.label(fault));
    }
    Fault.Heal heal = applies ? fault.inject(round) : Fault.Heal.NONE;
    try (AutoCloseable healing = heal::heal) {
      inject(round, rest);
    }
  }

  private void settle(Run run, T topology) throws Exception {
    topology.recover();
    for (Workload workload : run.workloads) {
      workload.resume();
    }
    for (Check<? super T> check : campaign.checks) {
      check.afterRound(run, topology);
    }
    run.requireAlive();
  }

  /** Reports a failure of {@code step}, and returns whether the series is still good. */
  private static boolean attempt(Run run, Child.Task step)
      throws IOException, InterruptedException {
    try {
      step.run();
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception | AssertionError | LinkageError e) {
      if (Thread.interrupted()) { // the end of the run has caused it
        throw new InterruptedException(History.describe(e));
      }
      report(run, e);
    }
    return run.history().findings().isEmpty();
  }

  private static void report(Run run, Throwable error) throws IOException {
    if (error instanceof Finding.Failure failure) {
      run.history().report(failure.finding(), failure.getMessage());
    } else {
      boolean late =
          error instanceof TimeoutException || error.getCause() instanceof TimeoutException;
      run.history().report(late ? Finding.STALLED : Finding.FAILED, History.describe(error));
    }
    Path file = run.directory().resolve("error.txt");
    try (PrintWriter trace = new PrintWriter(Files.newBufferedWriter(file, CREATE, APPEND))) {
      error.printStackTrace(trace);
    }
  }

  private synchronized void print(List<Entry> findings, int first, Path directory) {
    tally.add("bad series", findings.get(0).subject(), 1);
    out.printf("%s, series from round %d:%n", campaign.name(), first);
    findings.stream()
        .limit(SHOWN_FINDINGS)
        .forEach(each -> out.printf("  %s %s%n", each.subject(), each.detail()));
    long end = Math.min(options.rounds(), (long) first + length);
    // Fewer rounds would shorten the series of a short run.
    boolean shortens = length < campaign.seriesLength || end < (long) length * campaign.variants;
    out.printf(
        "  kept:  %s%n  rerun: %s%n", directory, command(first, shortens ? options.rounds() : end));
  }

  private String command(int from, long rounds) {
    List<String> words = new ArrayList<>(options.words());
    words.addAll(List.of("--from=" + from, "--rounds=" + rounds));
    return "scripts/campaign %s %s"
        .formatted(campaign.name(), String.join(" ", new Options(campaign, words).words()));
  }

  SplittableRandom random(int index) {
    long base = new SplittableRandom(options.seed() ^ campaign.name().hashCode()).nextLong();
    return new SplittableRandom(base + index).split();
  }

  Build build() {
    return build;
  }

  Path memory() {
    return memory;
  }

  <S extends AutoCloseable> S shared(Class<S> type, SharedFactory<S> factory) throws Exception {
    synchronized (shared) {
      if (!shared.containsKey(type)) {
        shared.put(type, factory.create(Files.createTempDirectory(memory, "shared-")));
      }
      return type.cast(shared.get(type));
    }
  }
}
