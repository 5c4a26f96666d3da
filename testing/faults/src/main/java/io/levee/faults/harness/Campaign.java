package io.levee.faults.harness;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;

/** A row of the table of campaigns. {@code T} is its topology. */
public final class Campaign<T extends Topology> {

  /** Creates the topology of a series. It starts nothing yet. */
  public interface TopologyFactory<T> {
    T create(Run run) throws Exception;
  }

  /** Creates a workload before its topology starts. */
  public interface WorkloadFactory<T> {
    Workload create(Run run, T topology) throws Exception;
  }

  /** Chooses the faults of a round among those that are selected and possible here. */
  public interface Plan<T> {
    List<? extends Fault<? super T>> draw(
        int round, List<Fault<? super T>> faults, SplittableRandom random);
  }

  /** Runs a series on another machine, with {@link Runner#runOnly}. */
  public interface Host {
    /** Copies the findings and counts to {@code run}. */
    void run(Run run) throws Exception;
  }

  /** A need that depends on the options. */
  public interface Precondition {
    void require(Options options) throws IOException;
  }

  private final String name;
  private final String summary;
  final int rounds;
  final TopologyFactory<T> topology;
  final List<WorkloadFactory<? super T>> workloads = new ArrayList<>();
  final List<Fault<? super T>> faults = new ArrayList<>();
  final List<Check<? super T>> checks = new ArrayList<>();
  final List<Option> options = new ArrayList<>();
  final Set<Need> needs = EnumSet.noneOf(Need.class);
  Plan<T> plan = (round, all, random) -> all.isEmpty() ? all : List.of(all.get(round % all.size()));
  Precondition precondition = given -> {};
  int seriesLength = Integer.MAX_VALUE;
  boolean shuffled;
  Optional<Host> host = Optional.empty();
  int variants = 1;
  int threadsPerJob = 1;

  /** By default all rounds are one series, and each has the next fault in turn. */
  public Campaign(String name, int rounds, String summary, TopologyFactory<T> topology) {
    this.name = name;
    this.rounds = rounds;
    this.summary = summary;
    this.topology = topology;
  }

  public Campaign<T> workload(WorkloadFactory<? super T> workload) {
    workloads.add(workload);
    return this;
  }

  @SafeVarargs
  public final Campaign<T> faults(Fault<? super T>... more) {
    for (Fault<? super T> fault : more) {
      faults.add(fault);
    }
    return this;
  }

  /** Lets the seed choose the order of the faults. A fault that is listed twice comes twice. */
  public Campaign<T> shuffled() {
    shuffled = true;
    return plan((round, all, random) -> List.of(deal(all, round)));
  }

  /** Returns the fault of a turn. Each pass has every fault once, in an order of its own. */
  public static <F> F deal(List<F> faults, int turn) {
    List<F> pass = new ArrayList<>(faults);
    Collections.shuffle(pass, new Random(turn / pass.size()));
    return pass.get(turn % pass.size());
  }

  public Campaign<T> plan(Plan<T> chosen) {
    plan = chosen;
    return this;
  }

  @SafeVarargs
  public final Campaign<T> checks(Check<? super T>... more) {
    for (Check<? super T> check : more) {
      checks.add(check);
    }
    return this;
  }

  /** Offers options beside the common ones, or replaces the default of a common one. */
  public Campaign<T> options(Option... more) {
    options.addAll(List.of(more));
    return this;
  }

  /** Names what it cannot run without, apart from the needs of its faults. */
  public Campaign<T> needs(Need... more) {
    needs.addAll(List.of(more));
    return this;
  }

  public Campaign<T> needs(Precondition chosen) {
    precondition = chosen;
    return this;
  }

  /**
   * Gives each {@code length} rounds a new topology.
   *
   * @param variants a short run shortens its series to have this many
   * @param threadsPerJob more than 1 for rounds that mostly wait
   */
  public Campaign<T> series(int length, int variants, int threadsPerJob) {
    this.seriesLength = length;
    this.variants = variants;
    this.threadsPerJob = threadsPerJob;
    return this;
  }

  public Campaign<T> hostedBy(Host chosen) {
    host = Optional.of(chosen);
    return this;
  }

  public String name() {
    return name;
  }

  /** Describes its faults and what they need. */
  public String describe() {
    Set<Need> all = EnumSet.noneOf(Need.class);
    all.addAll(needs);
    faults.forEach(fault -> all.addAll(fault.needs()));
    return "%s%nFaults: %s%nNeeds: %s"
        .formatted(summary, faults.stream().map(Fault::label).distinct().toList(), all);
  }

  @Override
  public String toString() {
    return "  %-22s %6d  %s".formatted(name, rounds, summary);
  }
}
