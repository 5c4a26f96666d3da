package io.levee.faults.harness;

import io.levee.faults.history.Entry;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.system.Build;
import io.levee.faults.system.Child;
import io.levee.faults.system.ClassArchive;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What the topology, workloads, faults and checks of one series share. */
public final class Run {
  /** The limit of a wait for something that must happen. It allows for an overloaded machine. */
  public static final Duration LIMIT = Child.LIMIT;

  private static final long POLL_MILLIS = 20;

  private final Runner<?> runner;
  private final int number;
  private final Path directory;
  private final History history;
  private final List<Fault<?>> faults;
  private final SplittableRandom random;
  private final List<Runnable> watches = new CopyOnWriteArrayList<>();
  private final List<Child> children = new ArrayList<>();
  final List<Workload> workloads = new ArrayList<>();
  final List<Path> memoryDirectories = new ArrayList<>();

  Run(Runner<?> runner, int number, Path directory, History history, List<Fault<?>> faults) {
    this.runner = runner;
    this.number = number;
    this.directory = directory;
    this.history = history;
    this.faults = faults;
    this.random = runner.random(-1 - number);
  }

  /** Returns the number of the series, from 0. It can select among variants. */
  public int number() {
    return number;
  }

  /** Returns the variant that an option names. If that is {@code all}, the series take turns. */
  public <E extends Enum<E>> E variant(Option option, List<E> all) {
    return options().text(option).equals("all")
        ? all.get(number % all.size())
        : options().choice(option, all.getFirst().getDeclaringClass());
  }

  /** Returns the place for logs and data. It is kept if the series is bad. */
  public Path directory() {
    return directory;
  }

  /** Creates a directory on a tmpfs, if there is one. A bad series keeps a copy of it. */
  public Path newMemoryDirectory() throws IOException {
    Path created = Files.createTempDirectory(runner.memory(), "memory-");
    memoryDirectories.add(created);
    return created;
  }

  public History history() {
    return history;
  }

  public Options options() {
    return runner.options;
  }

  /** Returns a new generator that depends only on the seed, the series and the earlier calls. */
  public SplittableRandom random() {
    return random.split();
  }

  /** Returns the faults of all rounds of the series, in order. */
  public List<Fault<?>> faults() {
    return faults;
  }

  /** Returns whether the campaign or a fault of this series has a need. */
  public boolean needs(Need need) {
    return runner.campaign.needs.contains(need)
        || faults.stream().anyMatch(fault -> fault.needs().contains(need));
  }

  /** Returns the build that child processes must run. */
  public Build build() {
    return runner.build();
  }

  /**
   * Returns the one instance of {@code type} for all series, such as a pool of processes. The
   * factory gets a directory that lasts as long. The instance is closed after the last series.
   */
  public <S extends AutoCloseable> S shared(Class<S> type, Runner.SharedFactory<S> factory)
      throws Exception {
    return runner.shared(type, factory);
  }

  /** Returns the options that shorten the start of a JVM on {@link #build}. */
  public List<String> classOptions() {
    return runner.classes.map(ClassArchive::jvmOption).stream().toList();
  }

  /** Starts a JVM that ends with the series. Its first argument is the history's file. */
  public Child launch(
      String log,
      List<String> jvmOptions,
      Predicate<String> listener,
      Class<?> main,
      Object... arguments)
      throws IOException {
    Launcher launcher =
        build().with(classOptions()).launcher(jvmOptions, main, history.file().toString());
    launcher.arguments(Stream.of(arguments).map(Object::toString).toList());
    children.removeIf(Child::hasEnded);
    children.add(new Child(launcher, directory.resolve(log), listener));
    return children.getLast();
  }

  /** A child that still runs usually belongs to a bad series, so it first logs its threads. */
  void endChildren() throws IOException {
    try {
      for (Child child : children) {
        child.logThreads();
      }
    } finally {
      children.forEach(Child::close);
    }
  }

  public List<Workload> workloads() {
    return List.copyOf(workloads);
  }

  /** Returns the campaign's workload of a type, for a fault that is aimed at it. */
  public <W> W workload(Class<W> type) {
    return workloads.stream()
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst()
        .orElseThrow(
            () -> new IllegalStateException("Add the workload " + type + " to the campaign"));
  }

  /** Returns the campaign's check of a type. */
  public <C> Optional<C> check(Class<C> type) {
    return runner.campaign.checks.stream().filter(type::isInstance).map(type::cast).findFirst();
  }

  public void setPace(Workload.Pace pace) {
    workloads.forEach(workload -> workload.setPace(pace));
  }

  /** Returns the counts of all series. */
  public Tally tally() {
    return runner.tally;
  }

  /** Counts an event for the summary, and notes it in the history. */
  public void count(String group, Object what) {
    history.note(group + ": " + what);
    tally().add(group, what, 1);
  }

  /** Prints a line of progress, and notes it in the history. */
  public void print(String text) {
    history.note(text);
    runner.out.println("    " + text);
  }

  /**
   * Runs the rounds of this series again as the row {@code control}, below the directory {@code
   * name}, and returns its findings.
   */
  public List<Entry> repeatAs(Campaign<?> control, String name) throws Exception {
    Path work = Files.createDirectory(directory.resolve(name));
    return new Runner<>(control, options(), work, runner.out).runOnly(number, build()).findings();
  }

  /** Has each {@link #await} and the end of each round call {@code watch}, which may throw. */
  public void watch(Runnable watch) {
    watches.add(watch);
  }

  /** Throws if a client has failed or a process has ended by itself. */
  public void requireAlive() {
    watches.forEach(Runnable::run);
  }

  /** Waits up to {@link #LIMIT}. {@code what} completes the sentence "Waited for ...". */
  public void await(String what, Callable<Boolean> condition) throws Exception {
    Finding.STALLED.unless(
        reaches(LIMIT, condition), "Waited " + LIMIT.toSeconds() + " s for " + what);
  }

  /**
   * Returns whether {@code done} comes true before {@code count} stops rising for {@code limit}.
   */
  public boolean progressesTo(Duration limit, LongSupplier count, Callable<Boolean> done)
      throws Exception {
    while (!done.call()) {
      long before = count.getAsLong();
      if (!reaches(limit, () -> count.getAsLong() > before || done.call())) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether {@code condition} comes true in time. */
  public boolean reaches(Duration limit, Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.call()) {
      requireAlive();
      if (System.nanoTime() - start > limit.toNanos()) {
        return false;
      }
      Thread.sleep(POLL_MILLIS);
    }
    return true;
  }

  /** Counts what the rounds really did, so that a campaign cannot pass by testing nothing. */
  public static final class Tally {
    private final Map<String, Map<String, Long>> groups = new TreeMap<>();

    public synchronized void add(String group, Object what, long count) {
      groups
          .computeIfAbsent(group, name -> new TreeMap<>())
          .merge(what.toString(), count, Long::sum);
    }

    /** Keeps the highest value instead of the sum. */
    public synchronized void max(String group, Object what, long value) {
      groups
          .computeIfAbsent(group, name -> new TreeMap<>())
          .merge(what.toString(), value, Math::max);
    }

    public synchronized long get(String group, Object what) {
      return groups.getOrDefault(group, Map.of()).getOrDefault(what.toString(), 0L);
    }

    synchronized boolean has(String group) {
      return groups.containsKey(group);
    }

    /** Writes the counts for {@link #addAll} in another process. */
    public synchronized void write(Path file) throws IOException {
      List<String> lines = new ArrayList<>();
      groups.forEach((group, counts) ->
          counts.forEach((what, count) -> lines.add(group + "\t" + what + "\t" + count)));
      Files.write(file, lines);
    }

    public void addAll(Path file) throws IOException {
      for (String line : Files.readAllLines(file)) {
        String[] fields = line.split("\t", 3);
        add(fields[0], fields[1], Long.parseLong(fields[2]));
      }
    }

    /** Returns a line for each group. */
    @Override
    public synchronized String toString() {
      StringBuilder text = new StringBuilder();
      groups.forEach((group, counts) ->
          text.append("  " + group + ": " + counts.toString().replaceAll("[{},]", "") + "\n"));
      return text.toString();
    }
  }
}
